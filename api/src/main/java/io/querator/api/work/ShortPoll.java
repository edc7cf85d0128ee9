package io.querator.api.work;

import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.client.RefusalCode;
import io.querator.queue.Outcome.Reason;
import io.querator.service.clusterstats.ClusterStats.Supply;
import io.querator.service.lease.LeaseWait;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One lease request with `no_wait`. It waits only for the partitions that have items, and reports
/// an empty queue only if every partition has confirmed that. Used by the request's thread.
final class ShortPoll {
  /// How long the request may wait for slow partitions if it gives no timeout.
  static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(5);

  private final Supplier<Supply> partitions;

  /// Null until the partitions have been asked.
  private @Nullable Supply last;

  /// @param partitions asks the queue's partitions whether they have items
  ShortPoll(Supplier<Supply> partitions) {
    this.partitions = partitions;
  }

  /// @param deadline microseconds since 1970
  LeaseWait until(long deadline) {
    return new LeaseWait(0, deadline, this::deliverable);
  }

  private Set<Integer> deliverable() {
    last = partitions.get();
    return last.deliverable();
  }

  /// Returns the error to report for a request that has ended with `refusal`.
  ReplyException explain(ReplyException refusal) {
    if (!refusal.why().equals(Optional.of(RefusalCode.NO_ITEMS)) || Supply.NONE.equals(last)) {
      return refusal;
    }
    return last == null || last.unknown().isEmpty()
        ? Refusals.notExecuted(0, Reason.TIMEOUT)
        : Refusals.notExecuted(Collections.min(last.unknown()), Reason.FAILING);
  }
}
