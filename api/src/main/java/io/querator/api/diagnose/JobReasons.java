package io.querator.api.diagnose;

import static java.util.Objects.requireNonNull;

import io.querator.api.job.JobMessages;
import io.querator.client.message.ItemEvent;
import io.querator.client.message.QueueReason;
import io.querator.client.message.StorageItem;
import io.querator.queue.suspend.Suspension;
import io.querator.service.browse.ListedItem;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Explains an item that has ended, is being cancelled, is suspended or was redriven. Times are
/// microseconds since 1970.
final class JobReasons {
  /// The code for an item that waits for its parts.
  static final String SPLIT = "split";

  private static final int SIGNALS_MAX = 5;

  private JobReasons() {}

  /// Returns empty for an ordinary item, which [ItemReason] explains.
  static Optional<QueueReason> of(ListedItem listed, long now) {
    ItemExtra extra = listed.item().extra();
    String status = JobMessages.status(listed);
    ItemChain.Ending ending = extra.chain().ending();
    if (ending != null) {
      String ago = span(now - listed.item().head().placedAt());
      return Optional.of(
          status.equals("cancelled") ? cancelled(extra.error(), ago) : ended(ending, ago));
    }
    if (listed.lease() != null && status.equals("cancelling")) {
      return Optional.of(
          Reasons.reason(
              status,
              0,
              "It was cancelled, but %s still holds it. It ends with that lease, which has %s left."
                  .formatted(
                      Words.quoted(listed.lease().client()),
                      span(listed.lease().leaseDeadline() - now)),
              "It will not be delivered again. If the handler does not stop, stop the worker."));
    }
    return Optional.ofNullable(listed.suspension())
        .map(kind ->
            suspended(kind, extra.chain(), span(requireNonNull(listed.suspendedUntil()) - now)));
  }

  private static QueueReason cancelled(String reason, String ago) {
    String why = reason.isEmpty() || reason.equals("cancelled") ? "" : ": " + Words.quoted(reason);
    return Reasons.reason(
        "cancelled",
        0,
        "It was cancelled %s ago%s.".formatted(ago, why),
        "Produce it again if the work is still needed.");
  }

  private static QueueReason ended(ItemChain.Ending ending, String ago) {
    return ending.isCompleted()
        ? Reasons.reason(
            "completed", 0, "It was completed " + ago + " ago.", "queue.wait returns its result.")
        : Reasons.reason(
            "died",
            0,
            "It died %s ago (%s).".formatted(ago, ending.reason()),
            "See its failures. If the queue has a dead-letter queue, redrive it from there.");
  }

  private static QueueReason suspended(Suspension kind, ItemChain chain, String left) {
    return switch (kind) {
      case PARTS -> forParts(requireNonNull(chain.split()), left);
      case SIGNAL -> forSignals(requireNonNull(chain.lastWait()).signals(), left);
      case SLEEP ->
          Reasons.reason(
              kind.text(),
              0,
              "It sleeps between two steps, and continues in " + left + ".",
              "It needs no worker until then.");
    };
  }

  private static QueueReason forParts(ItemChain.Split split, String left) {
    int open = split.total() - split.completed() - split.failed();
    String failed = split.failed() == 0 ? "" : " (" + Words.number(split.failed()) + " failed)";
    return Reasons.reason(
        SPLIT,
        open,
        "It waits for %s of %s%s, for at most %s more."
            .formatted(Words.number(open), Words.count(split.total(), "part"), failed, left),
        "It continues when they have ended.");
  }

  private static QueueReason forSignals(List<String> signals, String left) {
    String names =
        signals.stream().limit(SIGNALS_MAX).map(Words::quoted).collect(Collectors.joining(" or "));
    String more =
        signals.size() > SIGNALS_MAX
            ? " or " + Words.count(signals.size() - SIGNALS_MAX, "other")
            : "";
    return Reasons.reason(
        Suspension.SIGNAL.text(),
        signals.size(),
        "It waits for the signal %s%s, for at most %s more.".formatted(names, more, left),
        "Send the signal with its value, or cancel the item.");
  }

  /// Mentions the item's last redrive, if it had one.
  static Optional<QueueReason> ofRedrive(StorageItem item, long now) {
    QueueReason last = null;
    String death = "";
    int redrives = 0;
    for (ItemEvent event : item.getEventsList()) {
      boolean resumed = event.getKind().equals(ItemChain.Event.RESUMED);
      if (event.getKind().equals(ItemChain.Event.DIED)) {
        death = " (" + event.getReason() + ")";
      } else if (resumed || event.getKind().equals(ItemChain.Event.REDRIVEN)) {
        long at =
            Micros.of(Instant.ofEpochSecond(event.getAt().getSeconds(), event.getAt().getNanos()));
        last =
            Reasons.reason(
                "was_redriven",
                ++redrives,
                "It had died earlier%s, and a redrive %s it %s ago."
                    .formatted(death, resumed ? "resumed" : "restarted", span(now - at)),
                "");
      }
    }
    return Optional.ofNullable(last);
  }

  private static String span(long micros) {
    return Words.time(Micros.duration(Math.max(0, micros)));
  }
}
