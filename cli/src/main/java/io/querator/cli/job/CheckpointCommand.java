package io.querator.cli.job;

import static java.util.Objects.requireNonNull;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.shell.Arguments;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Format;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.cli.text.UsageException;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.client.Text;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator checkpoint`, which a program under `querator work` calls for its own item.
@Command(
    name = "checkpoint",
    addMethodSubcommands = false,
    description = {
      "save and read checkpoints from a program that querator work runs",
      "%nThe commands use the worker's item and connection. The queue needs --keep."
    },
    footer = {
      "%nExamples:",
      "  receipt=$(querator checkpoint once charge -- ./charge.sh)",
      "  epoch=$(querator checkpoint get epoch --default 0)",
      "  querator checkpoint save epoch $((epoch + 1))"
    })
public final class CheckpointCommand extends NodeCommand {
  private static final int NAME_BYTES_MAX = 256;
  private static final int JOB_STEPS_MAX = 10_000;
  private static final int JOB_BYTES_MAX = 16 << 20;

  @CommandLine.Spec private @Nullable CommandSpec spec;

  public CheckpointCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected boolean waitsForNodes() {
    return true;
  }

  @Override
  public Integer call() {
    throw new UsageException(
        "say once, save or get; querator checkpoints lists the checkpoints of any job");
  }

  @Command(description = "store a value, such as a cursor, and replace the previous one")
  void save(
      @Parameters(paramLabel = "NAME") String name,
      @Parameters(paramLabel = "VALUE", description = "up to 64 KiB of text; - reads stdin")
          String value)
      throws IOException {
    QueueCheckpointRequest.Builder step = step(name).setReplace(true);
    Checkpoint stored =
        client().checkpoint(step.setValue(CheckpointValue.of(value, shell)).build());
    if (output().isJson()) {
      output().json(Json.of(stored));
    }
  }

  @Command(description = "print a stored value")
  void get(
      @Parameters(paramLabel = "NAME") String name,
      @Option(
              names = "--default",
              paramLabel = "VALUE",
              description = "print this if nothing is stored, instead of exiting with status 1")
          @Nullable String fallback,
      @Option(names = "--signal", description = "read the signal of that name") boolean signal) {
    Optional<Checkpoint> stored =
        find(checkpoints(step(name)), name, signal).filter(found -> !found.getTimedOut());
    if (stored.isPresent()) {
      print(stored.get());
    } else if (fallback != null) {
      print(Checkpoint.newBuilder().setName(name).setSignal(signal).setValue(fallback).build());
    } else {
      throw new CommandFailure(
          ExitStatus.FAILED,
          "the job has no " + (signal ? "signal" : "checkpoint") + " '" + name + "'");
    }
  }

  @Command(
      customSynopsis = "querator checkpoint once NAME -- COMMAND...",
      description = {
        "run a step unless an earlier attempt has finished it, and print its stored stdout",
        "%nThe exit status is that of the step. Status 65 is stored too, and is repeated in later"
            + " attempts. After any other failure, nothing is stored."
      })
  int once(
      @Parameters(index = "0", paramLabel = "NAME") String name,
      @Parameters(index = "1..*", arity = "1..*", paramLabel = "COMMAND") List<String> command)
      throws IOException, InterruptedException {
    Arguments.checkProgram(requireNonNull(spec), command, "querator checkpoint once NAME");
    QueueCheckpointRequest.Builder step = step(name);
    List<Checkpoint> written =
        checkpoints(step).filter(one -> !one.getSignal() || one.getTimedOut()).toList();
    Optional<Checkpoint> stored = find(written.stream(), name, false);
    if (stored.isEmpty()) {
      requireRoom(written, name);
      int status = run(command, step);
      if (status != ExitStatus.OK && !step.getRejected()) {
        return status;
      }
    }
    print(stored.orElseGet(() -> store(step.build())));
    return ExitStatus.OK;
  }

  private static void requireRoom(List<Checkpoint> written, String name) {
    long bytes = written.stream().mapToLong(one -> Text.utf8Bytes(one.getValue())).sum();
    if (written.size() >= JOB_STEPS_MAX || bytes >= JOB_BYTES_MAX) {
      throw new CommandFailure(
          ExitStatus.REJECTED,
          "the step '"
              + name
              + "' cannot start, because an item's checkpoints cannot exceed 10,000 or 16 MiB");
    }
  }

  /// Rejects the job if its checkpoints have reached a limit or its queue has no `keep`, because a
  /// retry would repeat the step.
  private Checkpoint store(QueueCheckpointRequest step) {
    try {
      return client().checkpoint(step);
    } catch (QueratorException e) {
      boolean isLimit =
          e.isFromNode()
              && e.code() == ReplyCode.BAD_REQUEST.code()
              && !e.details().containsKey("ids")
              && !e.details().containsKey(RefusalCode.DETAIL);
      boolean isFinal = isLimit || e.is(RefusalCode.NO_KEEP);
      throw isFinal ? CommandFailure.of(e).withStatus(ExitStatus.REJECTED) : e;
    }
  }

  /// Runs a program, puts its outcome into `step`, and returns its exit status.
  private static int run(List<String> command, QueueCheckpointRequest.Builder step)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command)
            .inheritIO()
            .redirectOutput(ProcessBuilder.Redirect.PIPE)
            .start();
    byte[] printed;
    try (InputStream stdout = process.getInputStream()) {
      printed = CheckpointValue.read(stdout);
      stdout.transferTo(OutputStream.nullOutputStream());
    }
    int status = process.waitFor();
    if (status == ExitStatus.REJECTED) {
      step.setRejected(true).setValue("exit status " + status);
    } else if (status == ExitStatus.OK) {
      try {
        step.setValue(CheckpointValue.decode(printed));
      } catch (UsageException e) {
        // The step has had its effect, so it must not run again in every attempt.
        step.setRejected(true).setValue("its output cannot be stored: " + e.getMessage());
      }
    }
    return status;
  }

  /// Selects the worker's connection, and returns a request for a step of the worker's item.
  private QueueCheckpointRequest.Builder step(String name) {
    if (name.isEmpty() || Text.utf8Bytes(name) > NAME_BYTES_MAX) {
      throw new UsageException("the name of a checkpoint has 1 to " + NAME_BYTES_MAX + " bytes");
    }
    useWorkerConnection();
    return QueueCheckpointRequest.newBuilder()
        .setQueueName(variable("QUERATOR_ITEM_QUEUE"))
        .setId(variable("QUERATOR_ITEM_ID"))
        .setReleases(releases())
        .setName(name);
  }

  private int releases() {
    try {
      return Integer.parseInt(variable("QUERATOR_ITEM_RELEASES"));
    } catch (NumberFormatException _) {
      throw new UsageException(
          "QUERATOR_ITEM_RELEASES must be the number that querator work has set");
    }
  }

  private String variable(String name) {
    return shell
        .variable(name)
        .orElseThrow(() ->
            new UsageException(
                name + " is not set; call this command from a program that querator work runs"));
  }

  private Stream<Checkpoint> checkpoints(QueueCheckpointRequest.Builder step) {
    return new JobPages(client(), step.getQueueName(), step.getId())
        .checkpoints()
        .flatMap(List::stream);
  }

  private static Optional<Checkpoint> find(Stream<Checkpoint> all, String name, boolean signal) {
    return all.filter(stored -> stored.getName().equals(name) && stored.getSignal() == signal)
        .findFirst();
  }

  private void print(Checkpoint stored) {
    if (stored.getRejected()) {
      throw new CommandFailure(
          ExitStatus.REJECTED,
          "the step '" + stored.getName() + "' has rejected the job: " + stored.getValue());
    }
    if (output().format() != Format.TSV) {
      output().report(stored.getValue(), Json.of(stored));
    } else if (!stored.getValue().isEmpty()) {
      // A script must get back exactly what it has saved, so nothing is escaped in a pipe.
      output().write(stored.getValue() + "\n");
    }
  }
}
