package io.querator.cli.queue;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.cli.text.UsageException;
import io.querator.client.message.Subscription;
import io.querator.client.message.SubscriptionsDeleteRequest;
import io.querator.client.message.SubscriptionsListRequest;
import java.time.Duration;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `querator replay`.
@Command(
    name = "replay",
    description = {
      "copy the kept items of a period into a queue",
      "%nIt creates a subscription, waits for its end, and deletes it. If you interrupt the command, the replay continues."
    },
    footer = {"%nExample:", "  querator replay events --to search --since 48h --until 24h"})
public final class ReplayCommand extends NodeCommand {
  private static final Duration POLL = Duration.ofMillis(250);

  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";

  @Mixin private final SubscriptionOptions options = new SubscriptionOptions();

  public ReplayCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() throws InterruptedException {
    Subscription.Builder replay = options.subscription(queue);
    if (!replay.hasSince()) {
      throw new UsageException("give --since, such as --since 24h");
    }
    if (!replay.hasUntil()) {
      replay.setUntil(SubscriptionOptions.time("0s"));
    }
    if (replay.getName().isEmpty()) {
      replay.setName("replay-" + UUID.randomUUID());
    }
    client().subscribe(replay.build());
    output().note("replaying as the subscription " + replay.getName());
    Subscription state = find(replay.getName());
    while (!state.getEnded()) {
      Thread.sleep(POLL);
      state = find(replay.getName());
    }
    client()
        .unsubscribe(
            SubscriptionsDeleteRequest.newBuilder()
                .setQueueName(queue)
                .setName(state.getName())
                .build());
    String missed = state.getMissed() == 0 ? "" : "; " + state.getMissed() + " expired first";
    output()
        .done(
            "copied " + Words.count(state.getCopied(), "item") + " to " + state.getTo() + missed,
            Json.of(state));
    return state.getMissed() == 0 ? ExitStatus.OK : ExitStatus.PARTLY;
  }

  private Subscription find(String name) {
    return client()
        .subscriptions(SubscriptionsListRequest.newBuilder().setQueueName(queue).build())
        .getItemsList()
        .stream()
        .filter(one -> one.getName().equals(name))
        .findFirst()
        .orElseThrow(() -> new CommandFailure(ExitStatus.FAILED, name + " has been deleted"));
  }
}
