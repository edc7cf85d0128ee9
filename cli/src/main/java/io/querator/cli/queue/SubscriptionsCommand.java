package io.querator.cli.queue;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.cli.text.UsageException;
import io.querator.client.message.Subscription;
import io.querator.client.message.SubscriptionsDeleteRequest;
import io.querator.client.message.SubscriptionsListRequest;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `querator subscriptions`.
@Command(
    name = "subscriptions",
    addMethodSubcommands = false,
    description = "copy the items that a queue or topic completes into other queues",
    footer = {
      "%nExamples:",
      "  querator subscriptions put events --to mail --kind 'order.*'",
      "  querator subscriptions ls events"
    })
public final class SubscriptionsCommand extends NodeCommand {
  private static final List<Column<Subscription>> COLUMNS =
      List.of(
          Column.text("NAME", Subscription::getName),
          Column.text("TO", Subscription::getTo),
          Column.text("KINDS", one -> String.join(" ", one.getKindsList())),
          Column.number("COPIED", Subscription::getCopied),
          Column.number("MISSED", Subscription::getMissed),
          Column.fixed(
              "BEHIND", one -> one.getEnded() ? "ended" : Words.span(one.getBehindSeconds())));

  public SubscriptionsCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    throw new UsageException("say what to do, such as: querator subscriptions ls QUEUE");
  }

  @Command(aliases = "list", description = "list the subscriptions of a queue")
  void ls(@Parameters(paramLabel = "QUEUE") String queue) {
    SubscriptionsListRequest request =
        SubscriptionsListRequest.newBuilder().setQueueName(queue).build();
    new Listing<>(output(), COLUMNS, Json::of)
        .add(client().subscriptions(request).getItemsList())
        .end(queue + " has no subscriptions");
  }

  @Command(description = "create a subscription, or replace the one of that name")
  void put(@Parameters(paramLabel = "QUEUE") String queue, @Mixin SubscriptionOptions options) {
    Subscription subscription = options.subscription(queue).build();
    client().subscribe(subscription);
    output().done("copying " + queue + " to " + subscription.getTo(), Json.of(subscription));
  }

  @Command(aliases = "delete", description = "delete a subscription; its copies stay")
  void rm(
      @Parameters(paramLabel = "QUEUE") String queue,
      @Parameters(paramLabel = "NAME") String name) {
    SubscriptionsDeleteRequest request =
        SubscriptionsDeleteRequest.newBuilder().setQueueName(queue).setName(name).build();
    client().unsubscribe(request);
    output().done("deleted " + name, Json.of(request));
  }
}
