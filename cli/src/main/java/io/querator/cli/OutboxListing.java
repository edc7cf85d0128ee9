package io.querator.cli;

import io.querator.cli.shell.Column;
import io.querator.cli.shell.Format;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Output;
import io.querator.cli.shell.Words;
import io.querator.client.message.Outbox;
import io.querator.client.message.OutboxHeldQueue;
import io.querator.client.message.OutboxRefusal;
import io.querator.client.message.OutboxRefusedQueue;
import java.util.List;

/// Prints `querator outbox ls`: a row for each outbox, and below the table the reasons why rows are
/// not enqueued.
final class OutboxListing {
  /// A node stops counting the waiting rows, and the refused rows, at this number.
  private static final int COUNTED_MAX = 100_000;

  private static final List<Column<Outbox>> COLUMNS =
      List.of(
          Column.fixed("NAME", Outbox::getName),
          Column.fixed("NODE", Outbox::getNode),
          Column.number("WAITING", outbox -> count(outbox, outbox.getWaiting())),
          Column.number(
              "OLDEST",
              outbox -> outbox.getWaiting() == 0 ? "" : Words.span(outbox.getOldestSeconds())),
          Column.number("REFUSED", outbox -> count(outbox, outbox.getRefused())),
          Column.text("ERROR", Outbox::getError));

  private OutboxListing() {}

  static void print(List<Outbox> outboxes, Output output) {
    new Listing<>(output, COLUMNS, Json::of)
        .add(outboxes)
        .end("no outbox is configured; start the nodes with --outbox URL");
    if (output.format() == Format.TABLE) {
      outboxes.forEach(outbox -> printReasons(outbox, output));
    }
  }

  private static String count(Outbox outbox, int rows) {
    return rows + (outbox.getCountsCapped() && rows >= COUNTED_MAX ? "+" : "");
  }

  private static void printReasons(Outbox outbox, Output output) {
    String name = outbox.getName() + ": ";
    for (OutboxRefusedQueue queue : outbox.getRefusedQueuesList()) {
      for (OutboxRefusal one : queue.getReasonsList()) {
        output.line(
            name + rows(one.getRows(), queue.getQueueName()) + " refused: " + one.getError());
      }
    }
    for (OutboxHeldQueue queue : outbox.getHeldList()) {
      output.line(
          name + rows(queue.getRows(), queue.getQueueName()) + " held: " + why(queue.getReason()));
    }
    if (outbox.getRefused() > 0) {
      output.line(name + "to list the refused rows, run " + outbox.getRefusedQuery());
    }
  }

  private static String rows(int rows, String queue) {
    return Words.count(rows, "row") + " for " + queue;
  }

  private static String why(String reason) {
    return switch (reason) {
      case "no-queue" -> "the queue does not exist";
      case "locked" -> "another transaction has locked a row";
      case "paused" -> "the queue is paused for producers";
      case "quota" -> "the quota of items is used up";
      case "failing" -> "the queue is unavailable";
      default -> reason;
    };
  }
}
