package io.querator.cli.item;

import io.querator.cli.ExitStatus;
import io.querator.cli.connection.NodeCommand;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Output;
import io.querator.cli.shell.Shell;
import io.querator.client.QueratorClient;
import io.querator.client.work.Results;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator wait`.
@Command(
    name = "wait",
    description = {
      "wait until an item has ended, and print its result",
      "%nThe queue needs --keep. Progress goes to stderr. The exit status is 1 if the item is dead or gone."
    },
    footer = {"%nExample:", "  querator wait reports \"$ID\" --max-wait 10m"})
public final class WaitCommand extends NodeCommand {
  private static final Duration NO_LIMIT = Duration.ofDays(36_500);

  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";

  @Parameters(index = "1", paramLabel = "ID", description = "the id that the produce has printed")
  private String id = "";

  @Option(
      names = "--max-wait",
      paramLabel = "TIME",
      description = "exit with status 5 after this time; default: no limit")
  private @Nullable Duration maxWait;

  public WaitCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    printResult(client(), queue, id, maxWait, output());
    return ExitStatus.OK;
  }

  static void printResult(
      QueratorClient client, String queue, String id, @Nullable Duration maxWait, Output output) {
    try {
      String result =
          new Results(client, queue)
              .awaitText(id, maxWait == null ? NO_LIMIT : maxWait, output::note);
      if (output.isJson()) {
        output.json(Json.object().put("id", id).put("result", result));
      } else {
        result.lines().forEach(output::line);
      }
    } catch (Results.DeadException | Results.GoneException e) {
      throw new CommandFailure(ExitStatus.FAILED, String.valueOf(e.getMessage()));
    } catch (TimeoutException e) {
      throw new CommandFailure(ExitStatus.TRY_AGAIN, String.valueOf(e.getMessage()));
    }
  }
}
