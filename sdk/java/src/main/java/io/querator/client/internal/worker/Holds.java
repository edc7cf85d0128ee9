package io.querator.client.internal.worker;

import io.querator.client.internal.base.Endings;
import io.querator.client.work.Ending;
import io.querator.client.work.GiveBack;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The [holds][GiveBack#holding] that this worker's handlers have asked for. Owned by the
/// [WorkLoop].
///
/// A hold covers the items of its partition that the worker has asked for before the node confirmed
/// the hold. If a later call brings items, the hold has ended early, and those items may run.
final class Holds {
  private final Mailbox mailbox;
  private final Map<Partition, Hold> latest = new HashMap<>();

  /// Times are from [Mailbox#now()].
  static final class Hold {
    private final long until;
    private long confirmedAt = Mailbox.NEVER;

    private Hold(long until) {
      this.until = until;
    }
  }

  Holds(Mailbox mailbox) {
    this.mailbox = mailbox;
  }

  /// Records the hold that an item's outcome asks for, and returns whether it asks for one.
  boolean begin(Held held, Ending outcome) {
    Duration time = Release.holdOf(outcome, held.item);
    if (time == null || held.hold != null || held.settled) {
      return false;
    }
    Hold earlier = find(held);
    held.hold = new Hold(Math.max(mailbox.after(time), earlier == null ? 0 : earlier.until));
    latest.put(Partition.of(held.item), held.hold);
    return true;
  }

  void settled(Held held) {
    if (held.hold != null) {
      held.hold.confirmedAt = mailbox.now();
    }
  }

  /// Whether an item must be released instead of started.
  boolean cover(Held held) {
    Hold hold = find(held);
    return hold != null && held.askedAt < hold.confirmedAt;
  }

  /// Whether an item's release has to wait until the node knows of a hold, because the node would
  /// deliver the item again at once.
  boolean postpone(Held held) {
    Hold hold = held.hold == null && held.decided().equals(Endings.RELEASED) ? find(held) : null;
    return hold != null && hold.confirmedAt == Mailbox.NEVER;
  }

  private @Nullable Hold find(Held held) {
    return latest.isEmpty()
        ? null
        : latest.computeIfPresent(
            Partition.of(held.item), (_, hold) -> mailbox.due(hold.until) ? null : hold);
  }
}
