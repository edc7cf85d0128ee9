package io.querator.cli.item;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.cli.connection.NodeCommand;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Output;
import io.querator.cli.shell.Shell;
import io.querator.client.Call;
import io.querator.client.message.QueueWaitRequest;
import io.querator.client.work.Results;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator wait`.
@Command(
    name = "wait",
    description = {
      "wait until an item has ended, and print its result",
      "%nThe queue needs --keep. Progress goes to stderr. The exit status is 1 if the item is dead, cancelled or gone."
          + " With --alias, the command also waits for the item to be produced."
    },
    footer = {"%nExample:", "  querator wait reports \"$ID\" --max-wait 10m"})
public final class WaitCommand extends NodeCommand {
  private static final Duration NO_LIMIT = Duration.ofDays(36_500);

  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "ID",
      description = "the id that the produce has printed")
  private @Nullable String id;

  @Mixin private final AliasOption alias = new AliasOption();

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
    alias.check(id != null);
    Results results = new Results(client(), queue);
    Duration limit = requireNonNullElse(maxWait, NO_LIMIT);
    if (id == null) {
      // Until the item has left the outbox, its alias may name an earlier item.
      var request = QueueWaitRequest.newBuilder().setQueueName(queue).setAlias(alias.text());
      long begun = System.nanoTime();
      var _ =
          client()
              .call(Call.QUEUE_WAIT, request.setAfterOutbox(true).build(), connection().timeout());
      Duration left = limit.minusNanos(System.nanoTime() - begun);
      print(
          Json.object().put("alias", alias.text()),
          await(results.byAlias(), alias.text(), left, output()),
          output());
    } else {
      print(Json.object().put("id", id), await(results, id, limit, output()), output());
    }
    return ExitStatus.OK;
  }

  /// Waits without a limit.
  static void printResult(Results results, String id, Output output) {
    print(Json.object().put("id", id), await(results, id, NO_LIMIT, output), output);
  }

  private static void print(ObjectNode item, String result, Output output) {
    output.report(result, item.put("result", result));
  }

  private static String await(Results results, String name, Duration limit, Output output) {
    try {
      return results.awaitText(name, limit, output::note);
    } catch (Results.DeadException | Results.GoneException e) {
      throw new CommandFailure(ExitStatus.FAILED, String.valueOf(e.getMessage()));
    } catch (TimeoutException e) {
      throw new CommandFailure(ExitStatus.TRY_AGAIN, String.valueOf(e.getMessage()));
    }
  }
}
