package io.querator.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.cli.Tools;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Somebody who types commands, which run in this JVM.
record User(Map<String, String> environment) {
  static final Duration PATIENCE = Duration.ofMinutes(1);

  record Ended(int status, String out, String err) {
    /// Its stdout, which must be JSON and nothing else.
    JsonNode json() {
      return Json.document(out).orElseThrow(() -> new AssertionError(this));
    }

    List<String> each(String field) {
      return json().findValuesAsText(field);
    }

    Ended with(int expected) {
      assertThat(status).as("%s", this).isEqualTo(expected);
      return this;
    }
  }

  /// A command that runs. Closing it is a SIGTERM.
  static final class Running implements AutoCloseable {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final CompletableFuture<Void> signal = new CompletableFuture<>();
    private final CompletableFuture<Integer> status = new CompletableFuture<>();

    void awaitOutput(String text) {
      await()
          .atMost(PATIENCE)
          .untilAsserted(
              () -> assertThat(out.toString(UTF_8) + err.toString(UTF_8)).contains(text));
    }

    Ended end() {
      return new Ended(
          status.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join(),
          out.toString(UTF_8),
          err.toString(UTF_8));
    }

    void signal() {
      signal.complete(null);
    }

    Ended stop() {
      signal();
      return end();
    }

    @Override
    public void close() {
      stop();
    }
  }

  static User of(URI node, Path home) {
    return new User(Map.of("QUERATOR_ENDPOINT", node.toString(), "HOME", home.toString()));
  }

  User with(String variable, String value) {
    Map<String, String> changed = new HashMap<>(environment);
    changed.put(variable, value);
    return new User(changed);
  }

  /// @param line arguments with blanks between them
  /// @param more further ones, as they are
  Running start(InputStream in, String line, Object... more) {
    return start(false, in, line, more);
  }

  private Running start(boolean terminal, InputStream in, String line, Object... more) {
    List<String> arguments =
        Stream.concat(Stream.of(line.split(" ", -1)), Stream.of(more).map(Object::toString))
            .toList();
    Running running = new Running();
    Shell shell =
        new Shell(
            environment, in, running.out, running.err, terminal, () -> running.signal, _ -> {});
    running.status.completeAsync(
        () -> new Tools(shell, () -> "1.2.3").run(arguments), Thread.ofPlatform().daemon()::start);
    return running;
  }

  Running start(String line, Object... more) {
    return start(InputStream.nullInputStream(), line, more);
  }

  Ended pipe(byte[] input, String line, Object... more) {
    try (Running running = start(new ByteArrayInputStream(input), line, more)) {
      return running.end();
    }
  }

  Ended run(String line, Object... more) {
    return pipe(new byte[0], line, more);
  }

  /// Runs a command in a terminal. Each answer is computed while its question is open.
  Ended answering(String line, List<Supplier<String>> answers) {
    Iterator<Supplier<String>> next = answers.iterator();
    InputStream typed =
        new InputStream() {
          @Override
          public int read() {
            throw new UnsupportedOperationException("a terminal delivers whole lines");
          }

          @Override
          public int read(byte[] buffer, int offset, int length) {
            return next.hasNext()
                ? new ByteArrayInputStream((next.next().get() + "\n").getBytes(UTF_8))
                    .read(buffer, offset, length)
                : -1;
          }
        };
    try (Running running = start(true, typed, line)) {
      return running.end();
    }
  }

  /// Runs a command that must succeed.
  Ended ok(String line, Object... more) {
    return run(line, more).with(0);
  }

  /// Repeats a command until its stdout contains a text, and returns that stdout.
  String awaitOut(String text, String line) {
    return await().atMost(PATIENCE).until(() -> ok(line).out(), out -> out.contains(text));
  }

  /// A field of each item of a queue.
  List<String> items(String queue, String field) {
    return ok("export -o json --without-joins --without-outgoing", queue).each(field);
  }
}
