package io.querator.queue.flow.limit;

import io.querator.queue.QueueSettings;
import io.querator.queue.flow.FlowControl;
import io.querator.queue.flow.FlowStats;
import io.querator.queue.loop.LeaseOffer;
import io.querator.queue.turn.TurnContext;
import io.querator.queue.turn.VersionRecord;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.state.LeaseRecordKind;
import org.jspecify.annotations.Nullable;

/// The limits that this partition enforces. A queue's only partition uses the whole limits.
/// Otherwise a partition uses the part that the [LimitCoordinator] has given it. Owned by the
/// partition loop.
///
/// The part is not stored, so a partition has no part after a reload.
public final class LocalLimit {
  private static final FlowLimit NOTHING = new FlowLimit(0, 0, 0, true);

  /// The version of the queue's definition under which the limits were last divided. An owner with
  /// an older definition may not know all partitions, so it grants no leases.
  public final VersionRecord versionRecord =
      new VersionRecord(LeaseRecordKind.LIMITS_VERSION, LimitScope.ALONE.version());

  private enum Mode {
    WHOLE,
    PART,
    OUT_OF_DATE
  }

  private Mode mode = Mode.WHOLE;
  private FlowLimit whole = FlowLimit.NONE;
  private LimitPart part = LimitPart.NONE;
  private long ticket = PartAnswer.NO_TICKET;

  public LimitPart part() {
    return part;
  }

  /// Returns the limit for the partition's [Throttle].
  public FlowLimit current() {
    return switch (mode) {
      case WHOLE -> whole;
      case PART -> part.of(whole);
      case OUT_OF_DATE -> NOTHING;
    };
  }

  /// Applies the queue's settings at the start of a turn.
  ///
  /// @param flow null if the partition has no flow control yet
  public void follow(QueueSettings settings, @Nullable FlowControl flow, long now) {
    Mode next = mode(settings.scope());
    FlowLimit limit = settings.flow().limit();
    if (next != mode || (mode == Mode.PART && !limit.equals(whole))) {
      part = next == mode ? part.afterChange(whole, limit) : LimitPart.NONE;
      ticket = PartAnswer.NO_TICKET;
      if (flow != null) {
        flow.throttle.resize(part.of(limit), 0, now);
      }
    }
    mode = next;
    whole = limit;
  }

  private Mode mode(LimitScope scope) {
    if (scope.version() < versionRecord.version()) {
      return Mode.OUT_OF_DATE;
    }
    return scope.divided() ? Mode.PART : Mode.WHOLE;
  }

  public PartAnswer change(PartChange change, TurnContext turn) {
    if (mode != Mode.PART) {
      return new PartAnswer(PartAnswer.NO_TICKET, 0, FlowStats.NONE);
    }
    Throttle throttle = turn.memory().flow().throttle;
    switch (change) {
      case PartChange.Lower(var version, var atMost) -> {
        if (version == turn.settings().scope().version()) {
          part = part.min(atMost);
          ticket = versionRecord.write(version, turn);
          return new PartAnswer(ticket, throttle.resize(current(), 0, turn.now()), stats(turn));
        }
      }
      case PartChange.Raise(var shown, var atLeast, var tokens) -> {
        if (shown == ticket && ticket != PartAnswer.NO_TICKET) {
          part = part.max(atLeast);
          ticket = PartAnswer.NO_TICKET;
          throttle.resize(current(), tokens, turn.now());
        }
      }
    }
    return new PartAnswer(PartAnswer.NO_TICKET, 0, stats(turn));
  }

  private static FlowStats stats(TurnContext turn) {
    return FlowStats.of(turn.memory(), LeaseOffer.of(turn.memory()).priority(), turn.totals());
  }
}
