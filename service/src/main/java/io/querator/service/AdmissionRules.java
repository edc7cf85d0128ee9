package io.querator.service;

import io.querator.storage.catalog.QueueDefinition.Pause;
import org.jspecify.annotations.Nullable;

/// Decides whether a queue accepts new items. Every source of items asks [#decide], so a new rule
/// belongs there, and its differences between the sources belong in [Source]. Thread-safe. It must
/// not block, because partition loops call it.
///
/// @param isOnHold whether this node has the setting `hold`, and so starts no work by itself
public record AdmissionRules(ItemQuotas quotas, boolean isOnHold) {
  public AdmissionRules(ItemQuotas quotas) {
    this(quotas, false);
  }

  /// Where items come from, and how each rule treats them. Dead letters and the reports of a
  /// split's parts are always accepted, because they only end work that has begun.
  public enum Source {
    /// `queue.produce` and `schedules.run`.
    PRODUCE(OnPause.STOP, OnQuota.ALL_OR_NONE, Verdict.REFUSE),
    IMPORT(OnPause.IGNORE, OnQuota.ALL_OR_NONE, Verdict.REFUSE),
    SCHEDULE(OnPause.STOP, OnQuota.ALL_OR_NONE, Verdict.WAIT),
    OUTBOX(OnPause.STOP, OnQuota.AS_MANY_AS_FIT, Verdict.WAIT),
    /// The follow-ups of a complete and the parts of a split, when the call arrives.
    FOLLOW_UP(OnPause.IGNORE, OnQuota.UNTIL_TWICE_FULL, Verdict.REFUSE),
    SUBSCRIPTION(OnPause.STOP, OnQuota.UNTIL_TWICE_FULL, Verdict.WAIT),
    /// Follow-ups, parts and copies that were accepted earlier, when they are sent to their queue.
    OUTGOING(OnPause.STOP, OnQuota.IGNORE, Verdict.WAIT),
    REDRIVE(OnPause.STOP, OnQuota.IGNORE, Verdict.WAIT);

    private final OnPause onPause;
    private final OnQuota onQuota;
    private final Verdict ifStopped;

    Source(OnPause onPause, OnQuota onQuota, Verdict ifStopped) {
      this.onPause = onPause;
      this.onQuota = onQuota;
      this.ifStopped = ifStopped;
    }
  }

  private enum OnPause {
    IGNORE,
    STOP
  }

  private enum OnQuota {
    IGNORE,
    ALL_OR_NONE,
    AS_MANY_AS_FIT,
    /// Producers stop first, so that work that has begun can end.
    UNTIL_TWICE_FULL
  }

  public enum Verdict {
    ACCEPT,
    /// The source keeps the items, and asks again later.
    WAIT,
    /// The client gets an error.
    REFUSE
  }

  /// Why items are not accepted.
  public sealed interface Obstacle {
    record Paused(String note) implements Obstacle {}

    record QuotaFull(String namespace, int itemsMax) implements Obstacle {}
  }

  /// @param accepted how many of the items may be added now
  /// @param obstacle what stops the other items, or null if all are accepted
  public record Decision(Verdict verdict, int accepted, @Nullable Obstacle obstacle) {}

  public interface ItemQuotas {
    /// Returns null if the namespace has no quota.
    @Nullable ItemQuota of(String namespace);
  }

  /// A namespace's quota of items. The `takes` methods also count the items that they allow.
  public interface ItemQuota {
    int itemsMax();

    boolean takesItems(int count);

    int takesItemsUpTo(int count);

    boolean isTwiceFull();
  }

  /// Applies all rules. Accepted items may be counted against the quota, so ask once for each item.
  ///
  /// @param items how many items to add, or 0 to apply only the rules about the queue's state
  public Decision decide(ServedQueue queue, Source source, int items) {
    Pause pause = queue.record().definition().pause();
    if (pause.produce() && source.onPause == OnPause.STOP) {
      return new Decision(source.ifStopped, 0, new Obstacle.Paused(pause.note()));
    }
    String namespace = queue.record().namespace();
    ItemQuota quota = items == 0 ? null : quotas.of(namespace);
    if (quota != null) {
      int fitting =
          switch (source.onQuota) {
            case IGNORE -> items;
            case ALL_OR_NONE -> quota.takesItems(items) ? items : 0;
            case AS_MANY_AS_FIT -> quota.takesItemsUpTo(items);
            case UNTIL_TWICE_FULL -> quota.isTwiceFull() ? 0 : items;
          };
      if (fitting < items) {
        return new Decision(
            source.ifStopped, fitting, new Obstacle.QuotaFull(namespace, quota.itemsMax()));
      }
    }
    return new Decision(Verdict.ACCEPT, items, null);
  }

  /// Whether [#decide] accepts all of the items.
  public boolean accepts(ServedQueue queue, Source source, int items) {
    return decide(queue, source, items).verdict() == Verdict.ACCEPT;
  }
}
