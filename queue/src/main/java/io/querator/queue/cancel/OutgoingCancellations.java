package io.querator.queue.cancel;

import io.querator.queue.change.TurnChanges;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.cancel.OutgoingCancellation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Tracks which [OutgoingCancellation]s must be sent. The records themselves stay in the store.
/// Owned by the partition loop.
///
/// First attempts and retries are separate background tasks, so that a record whose target hangs
/// delays the later records only once. A retry costs a commit in each partition of each record, so
/// it first checks whether one of the partitions that have failed is available again.
public final class OutgoingCancellations {
  private static final long PAUSE_MIN_MICROS = 250_000;
  private static final long PAUSE_MAX_MICROS = 4_000_000;
  private static final int UNAVAILABLE_MAX = 100;

  /// All records are retried at least this often, because `unavailable` may be incomplete.
  private static final long ROUND_MICROS = 30_000_000;

  private final Set<CancelDelivery.Address> unavailable = new HashSet<>();
  private long roundAt;

  /// The name of the last record that has had its first attempt.
  private String attempted = "";

  /// The name of the record after which the retries continue.
  private String retried = "";

  private boolean hasNew;
  private boolean addedDuringTask;
  private boolean hasFailed;
  private boolean failedDuringRound;
  private long retryAt;
  private long pauseMicros;

  /// What a task has done with one page of records.
  ///
  /// @param last the name after which the next page begins
  /// @param more whether further records may follow
  public record Progress(
      boolean isRetry,
      String last,
      boolean more,
      List<StateKey> delivered,
      boolean failed,
      List<CancelDelivery.Address> unavailable) {}

  /// Whether the partition has stored records. Blocks, and any thread may call it.
  public static boolean exist(PartitionStore store, Opened opened) {
    return !store.state(opened, StateKind.OUTGOING_CANCELLATION, "", 1).isEmpty();
  }

  void added() {
    hasNew = true;
    addedDuringTask = true;
  }

  public boolean isEmpty() {
    return !hasNew && !hasFailed;
  }

  public boolean hasNew() {
    return hasNew;
  }

  public boolean hasFailed() {
    return hasFailed;
  }

  public long retryAt() {
    return retryAt;
  }

  /// Returns the task for the next page. It blocks, and does not touch the loop's state.
  public Supplier<Progress> task(
      boolean isRetry, PartitionStore store, Opened opened, CancelTargets targets) {
    List<CancelDelivery.Address> awaited =
        isRetry && retried.isEmpty() ? takeUnavailable() : List.of();
    if (!isRetry) {
      addedDuringTask = false;
    } else if (retried.isEmpty()) {
      failedDuringRound = false;
    }
    String after = isRetry ? retried : attempted;
    return () -> {
      CancelDelivery delivery = new CancelDelivery(targets);
      if (!awaited.isEmpty() && !delivery.reachesAny(awaited)) {
        return new Progress(true, after, false, List.of(), true, awaited);
      }
      List<StateEntry> page =
          store.state(opened, StateKind.OUTGOING_CANCELLATION, after, CancelMemory.PAGE_RECORDS);
      List<StateKey> delivered =
          delivery.deliver(page.stream().map(OutgoingCancellation::decode).toList());
      String last = page.isEmpty() ? after : page.getLast().key().name();
      return new Progress(
          isRetry,
          last,
          page.size() == CancelMemory.PAGE_RECORDS,
          delivered,
          delivered.size() < page.size(),
          delivery.failed());
    };
  }

  /// Returns the partitions for which the next retry waits, or none if it must not wait.
  private List<CancelDelivery.Address> takeUnavailable() {
    List<CancelDelivery.Address> awaited = List.copyOf(unavailable);
    unavailable.clear();
    if (retryAt < roundAt) {
      return awaited;
    }
    roundAt = retryAt + ROUND_MICROS;
    return List.of();
  }

  public void apply(Progress progress, TurnChanges changes, long now) {
    progress.delivered().forEach(changes::deleteState);
    progress.unavailable().stream()
        .limit(UNAVAILABLE_MAX - unavailable.size())
        .forEach(unavailable::add);
    if (progress.failed() && progress.isRetry()) {
      pauseMicros = Math.min(PAUSE_MAX_MICROS, pauseMicros * 3 / 2);
      retryAt = now + (progress.more() ? PAUSE_MIN_MICROS : pauseMicros);
    } else if (progress.failed()) {
      pauseMicros = PAUSE_MIN_MICROS;
      retryAt = Math.min(hasFailed ? retryAt : Long.MAX_VALUE, now + pauseMicros);
    }
    failedDuringRound |= progress.failed();
    if (progress.isRetry()) {
      retried = progress.more() ? progress.last() : "";
      hasFailed = progress.more() || failedDuringRound;
    } else {
      attempted = progress.last();
      hasNew = progress.more() || addedDuringTask;
      hasFailed |= progress.failed();
    }
  }
}
