package io.querator.cli.work;

import static java.util.Objects.requireNonNull;

import io.querator.cli.shell.Arguments;
import io.querator.cli.shell.Shell;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/// `querator work`.
@Command(
    name = "work",
    customSynopsis = "querator work QUEUE [OPTIONS] -- COMMAND...",
    description = {
      "run a program for each item, with the payload on its stdin",
      "%nThe lease is extended while the program runs. Its exit status decides:",
      "  0      complete the item",
      "  65     move it to the dead-letter queue",
      "  75     retry it later, see --retry-after",
      "  other  retry it with back-off",
      "The end of its stderr becomes the item's error. The program gets the variables QUERATOR_ITEM_ID, _ORIGIN, _ALIAS, _ATTEMPTS, _RELEASES, _KIND, _REFERENCE, _ENCODING, _TENANT, _GROUP, _QUEUE, _STEP, _MEMO, _PARENT, _PART and _PARTS_OK, and QUERATOR_HEADER_<NAME>. It can save its progress with querator checkpoint."
    },
    footer = {"%nExample:", "  querator work thumbnails -j 8 -- ./resize.sh"})
public final class WorkCommand extends WorkerCommand {
  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "the program and its arguments, which are not passed through a shell")
  private List<String> command = new ArrayList<>();

  @CommandLine.Mixin private final StdoutOptions stdout = new StdoutOptions();

  @CommandLine.Spec private @Nullable CommandSpec spec;

  public WorkCommand(Shell shell) {
    super(shell);
  }

  @Override
  Job job(Future<Void> stopped) {
    Arguments.checkProgram(requireNonNull(spec), command, "querator work QUEUE");
    stdout.check();
    return new Program(command, workerVariables(), stdout, output(), stopped);
  }
}
