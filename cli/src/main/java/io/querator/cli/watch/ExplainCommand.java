package io.querator.cli.watch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.cli.connection.NodeCommand;
import io.querator.cli.item.AliasOption;
import io.querator.cli.item.AttributeTexts;
import io.querator.cli.item.ItemJson;
import io.querator.cli.item.ItemLookup;
import io.querator.cli.queue.QueueList;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.client.Limits;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueueReason;
import io.querator.client.message.StorageItem;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator explain`.
@Command(
    name = "explain",
    description = "explain why a queue delivers nothing, or where an item is")
public final class ExplainCommand extends NodeCommand {
  @Parameters(
      index = "0",
      paramLabel = "QUEUE|ID",
      description = "a queue, or an item id to search for in all queues")
  private String subject = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "ID",
      description = "the id of an item in that queue")
  private String id = "";

  @Option(names = "--trace", description = "print an item's last error with its stack trace")
  private boolean trace;

  @Mixin private final AliasOption alias = new AliasOption();

  public ExplainCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    if (alias.isGiven()) {
      id = alias.resolve(id.isEmpty() ? null : id, new ItemLookup(client(), subject));
    }
    boolean mayBeId = id.isEmpty() && subject.matches("[0-9A-Za-z]{" + Limits.ITEM_ID_LENGTH + "}");
    QueueExplainResponse answer = mayBeId ? search() : ask(subject, id);
    if (output().isJson()) {
      output().json(json(answer));
      return ExitStatus.OK;
    }
    output().line(answer.getQueueName() + ": " + answer.getAnswer());
    // The reason "retrying" already covers scheduled items that have all failed.
    boolean onlyRetrying =
        answer.hasFigures() && QueueList.exclusive(answer.getFigures()).getDelayed() == 0;
    answer.getReasonsList().stream()
        .filter(reason -> !(onlyRetrying && reason.getCode().equals("scheduled")))
        .map(reason -> describe(reason, answer))
        .filter(text -> !text.isEmpty())
        .forEach(text -> output().line("- " + text));
    if (answer.hasFigures()) {
      Failures.print(answer.getFigures().getFailures(), output());
      LineupTable.print(answer.getLineup(), output());
    }
    PartTable.print(answer.getParts(), output());
    StorageItem item = answer.getItem().getItem();
    if (item.getAttributesCount() > 0) {
      output().line("Its SQS MessageId is " + item.getMessageId() + ", and its attributes are:");
      AttributeTexts.of(item).forEach(text -> output().line("  " + text));
    }
    String error = item.getError();
    // The error of a cancelled item is the reason for cancelling, which the answer has.
    if (!error.isEmpty() && !answer.getItem().getStatus().equals("cancelled")) {
      output().line("Its last error:");
      List<String> lines = trace ? error.lines().toList() : StackTraces.folded(error);
      lines.forEach(line -> output().line("  " + line.replace("\t", "    ")));
    }
    return ExitStatus.OK;
  }

  /// The answer about an item is the text of its first reason, which is not printed again.
  private static String describe(QueueReason reason, QueueExplainResponse answer) {
    boolean printed = !answer.hasFigures() && reason.getText().equals(answer.getAnswer());
    return printed ? reason.getAdvice() : (reason.getText() + " " + reason.getAdvice()).strip();
  }

  private QueueExplainResponse search() {
    List<String> queues =
        QueueList.read(client(), "").stream().map(QueueOverview::getQueueName).toList();
    if (queues.contains(subject)) {
      return ask(subject, "");
    }
    return queues.stream()
        .map(queue -> ask(queue, subject))
        .filter(answer -> !answer.getReasons(0).getCode().equals("gone"))
        .findFirst()
        .orElseThrow(() ->
            new CommandFailure(
                ExitStatus.FAILED,
                "no queue has the name or the item '"
                    + subject
                    + "'; an item is gone once it is completed"));
  }

  private QueueExplainResponse ask(String queue, String item) {
    return client()
        .explain(QueueExplainRequest.newBuilder().setQueueName(queue).setId(item).build());
  }

  private static JsonNode json(QueueExplainResponse answer) {
    ObjectNode json = Json.of(answer);
    if (answer.hasFigures()) {
      json.set("figures", QueueList.json(answer.getFigures()));
    }
    return answer.hasItem() ? json.set("item", ItemJson.of(answer.getItem())) : json;
  }
}
