package io.querator.cli.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Output;
import io.querator.cli.shell.Shell;
import io.querator.cli.spawn.Spawner;
import io.querator.cli.spawn.Streams;
import io.querator.cli.text.UsageException;
import io.querator.client.Limits;
import io.querator.client.work.Item;
import io.querator.webhook.ItemFacts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Runs a process for each item.
final class Program implements Job {
  /// As in sysexits.h.
  private static final int EX_TEMPFAIL = 75;

  /// The exit statuses after SIGHUP, SIGINT and SIGTERM.
  private static final Set<Integer> SIGNALLED = Set.of(129, 130, 143);

  /// How much later than the program this JVM may notice a signal to the whole process group.
  private static final Duration SIGNAL_LAG = Duration.ofSeconds(1);

  private static final int STDERR_BYTES = Limits.ITEM_ERROR_BYTES_MAX - 100;
  private static final int STDOUT_BYTES = 64 * 1024;

  /// Output that becomes items must fit into one request.
  private static final int ANSWER_BYTES_MAX = 5_000_000;

  /// Linux refuses to start a process if an environment variable reaches 128 KiB.
  private static final int VARIABLE_CHARS_MAX = 16 * 1024;

  private final List<String> command;
  private final Map<String, String> connection;
  private final StdoutOptions stdout;
  private final Output output;
  private final Future<Void> stopped;
  private final Spawner spawner = new Spawner();

  /// @param connection the variables with which `querator checkpoint` reaches the worker's nodes
  /// @throws UsageException if there is no such program
  Program(
      List<String> command,
      Map<String, String> connection,
      StdoutOptions stdout,
      Output output,
      Future<Void> stopped) {
    this.command = new ArrayList<>(command);
    this.command.set(0, find(command.getFirst()).toString());
    this.connection = Map.copyOf(connection);
    this.stdout = stdout;
    this.output = output;
    this.stopped = stopped;
  }

  private static Path find(String name) {
    Stream<Path> places =
        name.contains("/")
            ? Stream.of(Path.of(name))
            : Arrays.stream(System.getenv().getOrDefault("PATH", "/usr/bin:/bin").split(":", -1))
                .map(folder -> Path.of(folder, name));
    String advice =
        Files.isRegularFile(Path.of(name))
            ? "a script needs chmod +x, and a path such as ./job.sh"
            : "there is no such program; for a shell command write sh -c '...'";
    return places
        .filter(Files::isRegularFile)
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new UsageException("cannot run '" + name + "': " + advice));
  }

  @Override
  public Verdict run(Item<byte[]> item, Consumer<String> printed) throws InterruptedException {
    Optional<String> refusal = stdout.refusal(item);
    if (refusal.isPresent()) {
      return new Verdict.Dead(refusal.get());
    }
    Map<String, String> environment = environment(item);
    for (Map.Entry<String, String> variable : environment.entrySet()) {
      // A shell would take a missing variable for an empty one.
      if (!fitsVariable(variable.getValue())) {
        return new Verdict.Failed(
            "%s cannot be set; it must be text in the locale's encoding %s, of up to %d characters"
                .formatted(variable.getKey(), Spawner.LOCALE, VARIABLE_CHARS_MAX));
      }
    }
    return spawn(item, environment, printed);
  }

  private Verdict spawn(
      Item<byte[]> item, Map<String, String> environment, Consumer<String> printed)
      throws InterruptedException {
    StreamEnd errors = new StreamEnd(STDERR_BYTES);
    StreamEnd results = new StreamEnd(STDOUT_BYTES);
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    Consumer<byte[]> collector =
        chunk -> {
          if (answer.size() <= ANSWER_BYTES_MAX) {
            answer.writeBytes(chunk);
          }
        };
    Streams streams =
        new Streams(
            item.payload(),
            stdout.reads(item) ? collector : output.isJson() ? results : null,
            errors.andThen(output::relay).andThen(new ProgressLines(item::progress)));
    try {
      int status = spawner.run(command, environment, streams);
      printed.accept(results.text());
      return status == 0
          ? success(answer, item)
          : failure(status, errors.text().replace("\0", "").strip());
    } catch (IOException e) {
      return Shell.endsWithin(stopped, SIGNAL_LAG)
          ? new Verdict.Untried()
          : new Verdict.Broken(
              ExitStatus.FAILED,
              e.getMessage()
                  + "; if it is a script, check its #! line, which must not end with CRLF");
    }
  }

  private Verdict success(ByteArrayOutputStream answer, Item<?> item) {
    if (answer.size() > ANSWER_BYTES_MAX) {
      return new Verdict.Failed(
          "the program's output is larger than 5 MB; store large files elsewhere and print their address");
    }
    try {
      if (stdout.reads(item)) {
        ByteBuffer bytes = ByteBuffer.wrap(answer.toByteArray());
        stdout.apply(UTF_8.newDecoder().decode(bytes).toString(), item);
      }
      return new Verdict.Done();
    } catch (CharacterCodingException _) {
      return new Verdict.Failed(
          "the program's output is not UTF-8 text; convert it, or use base64");
    } catch (UsageException | IllegalArgumentException e) {
      return new Verdict.Failed("the program's output is invalid: " + e.getMessage());
    }
  }

  private static Map<String, String> workflowFacts(Item<?> item) {
    return Map.of(
        "item-alias",
        item.alias(),
        "item-releases",
        Integer.toString(item.releases()),
        "item-step",
        Integer.toString(item.step()),
        "item-memo",
        item.memoText(),
        "item-parent",
        item.parent(),
        "item-part",
        item.part().isPresent() ? Integer.toString(item.part().getAsInt()) : "",
        "item-parts-ok",
        Boolean.toString(item.parts().ok()));
  }

  private Map<String, String> environment(Item<?> item) {
    Map<String, String> facts = new HashMap<>(ItemFacts.of(item));
    item.headers().forEach((name, value) -> facts.put("header-" + name, value));
    facts.putAll(workflowFacts(item));
    Map<String, String> environment = new HashMap<>(connection);
    facts.forEach((name, value) ->
        environment.put("QUERATOR_" + name.toUpperCase(Locale.ROOT).replace('-', '_'), value));
    return environment;
  }

  private static boolean fitsVariable(String value) {
    return value.length() <= VARIABLE_CHARS_MAX
        && value.indexOf(0) < 0
        && Spawner.LOCALE.newEncoder().canEncode(value);
  }

  private Verdict failure(int status, String stderr) throws InterruptedException {
    if (!output.isJson() && Spawner.isStdoutClosed()) {
      // as after `| head`: every further program would fail, too
      return new Verdict.Broken(ExitStatus.PIPE_CLOSED, "nobody reads stdout any more");
    }
    String error = "exit status " + status + (stderr.isEmpty() ? "" : ": " + stderr);
    return switch (status) {
      case ExitStatus.REJECTED -> new Verdict.Dead(error);
      case EX_TEMPFAIL -> new Verdict.Later(error, null);
      // Ctrl-C and systemd also signal the programs, which is not the item's fault.
      default ->
          SIGNALLED.contains(status) && Shell.endsWithin(stopped, SIGNAL_LAG)
              ? new Verdict.Untried()
              : new Verdict.Failed(error);
    };
  }

  @Override
  public void close() {
    spawner.close();
  }
}
