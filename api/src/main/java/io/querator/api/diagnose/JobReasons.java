package io.querator.api.diagnose;

import static java.util.Objects.requireNonNull;

import io.querator.client.message.ItemEvent;
import io.querator.client.message.QueueReason;
import io.querator.client.message.StorageItem;
import io.querator.queue.InspectCommand;
import io.querator.queue.model.Suspension;
import io.querator.service.browse.ListedItem;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.job.JobPhase;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/// Explains an item that has ended, is being cancelled, is suspended or was redriven. Times are
/// microseconds since 1970.
final class JobReasons {
  /// The code for an item that waits for its parts.
  static final String SPLIT = "split";

  static final String DIED = "died";

  private static final int SIGNALS_MAX = 5;

  private JobReasons() {}

  /// Returns empty for an ordinary item, which [ItemReason] explains.
  static Optional<QueueReason> of(ListedItem listed, long now) {
    ItemExtra extra = listed.item().extra();
    ItemChain chain = extra.chain();
    String ago = span(now - listed.item().head().placedAt());
    String left = span(Objects.requireNonNullElse(listed.delayedUntil(), now) - now);
    return Optional.ofNullable(
        switch (listed.phase()) {
          case COMPLETED -> completed(ago);
          case DEAD -> withHandler(died(requireNonNull(chain.ending()).reason(), ago), chain);
          case CANCELLED -> withHandler(cancelled(extra.error(), ago), chain);
          case CANCELLING -> cancelling(requireNonNull(listed.lease()), now);
          case WAITING_FOR_PARTS -> forParts(requireNonNull(chain.split()), left);
          case WAITING_FOR_SIGNAL -> forSignals(requireNonNull(chain.lastWait()).signals(), left);
          case SLEEPING -> sleeping(left);
          case WAITING, DELAYED, RETRYING, LEASED, DEAD_LETTERING, REDRIVING -> null;
        });
  }

  private static QueueReason withHandler(QueueReason ending, ItemChain chain) {
    return chain.handler() == null
        ? ending
        : ending.toBuilder()
            .setText(
                ending.getText()
                    + " The job of its failure handler is "
                    + chain.handler().origin()
                    + ".")
            .build();
  }

  private static QueueReason cancelling(InspectCommand.LeaseState lease, long now) {
    return Reasons.reason(
        JobPhase.CANCELLING.text(),
        0,
        "It was cancelled, but %s still holds it. It ends with that lease, which has %s left."
            .formatted(Words.quoted(lease.client()), span(lease.leaseDeadline() - now)),
        "It will not be delivered again. If the handler does not stop, stop the worker.");
  }

  private static QueueReason cancelled(String reason, String ago) {
    String why = reason.isEmpty() || reason.equals("cancelled") ? "" : ": " + Words.quoted(reason);
    return Reasons.reason(
        "cancelled",
        0,
        "It was cancelled %s ago%s.".formatted(ago, why),
        "Produce it again if the work is still needed.");
  }

  private static QueueReason completed(String ago) {
    return Reasons.reason(
        "completed",
        0,
        "It was completed " + ago + " ago.",
        "To print its result, run querator wait.");
  }

  private static QueueReason died(String reason, String ago) {
    return Reasons.reason(
        DIED,
        0,
        "It died %s ago (%s).".formatted(ago, reason),
        "See its failures. If the queue has a dead-letter queue, redrive it from there.");
  }

  private static QueueReason sleeping(String left) {
    return Reasons.reason(
        JobPhase.SLEEPING.text(),
        0,
        "It sleeps between two steps, and continues in " + left + ".",
        "It needs no worker until then.");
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
