package io.querator.queue.cancel;

import io.querator.queue.QueueSettings;
import io.querator.queue.turn.KeySweep;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.Micros;
import io.querator.storage.catalog.DeadLetterRule;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;
import io.querator.storage.state.cancel.CancelledJobRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Reads, writes and expires the [CancelledJobRecord]s, none of which is kept in memory. Owned by
/// the partition loop.
public final class CancelledJobs {
  private static final int PAGE_KEYS = 1_000;

  /// Expiry times are rounded up to this, so that the keys are read at most once in such a period.
  private static final long PERIOD_MICROS = Micros.of(Duration.ofHours(1));

  private final KeySweep sweep = new KeySweep(KeyKind.CANCELLED_JOB, PAGE_KEYS);

  /// Starts the search for the keys that were stored before the load.
  void search(long now) {
    sweep.watch(now);
  }

  public long nextStep() {
    return sweep.nextStep();
  }

  boolean mayExist() {
    return sweep.mayExist();
  }

  /// Returns those of `origins` that have a key. May block.
  List<String> among(Collection<String> origins, TurnContext turn) {
    if (origins.isEmpty() || !mayExist()) {
      return List.of();
    }
    Map<KeyHash, String> byHash = new LinkedHashMap<>();
    origins.forEach(origin -> byHash.put(CancelledJobRecord.hash(origin), origin));
    Set<KeyHash> stored = turn.rows().keysFrom(KeyEntry.KEPT, byHash.keySet()).keySet();
    byHash.keySet().removeIf(hash -> !stored.contains(hash) && turn.changes().added(hash) == null);
    return List.copyOf(byHash.values());
  }

  /// Adds keys that last at least an hour longer than a dead letter of this queue can.
  void add(List<String> origins, TurnContext turn, CancelTargets targets) {
    long now = turn.now() + turn.memory().clockOffset;
    long until =
        ((now + deadLetterMicros(turn.settings(), targets)) / PERIOD_MICROS + 2) * PERIOD_MICROS;
    origins.forEach(
        origin -> turn.changes().addKey(new CancelledJobRecord(origin, until).encode()));
    sweep.watch(until - turn.memory().clockOffset);
  }

  /// Returns how long an item can exist after it has died in `queue`.
  private static long deadLetterMicros(QueueSettings queue, CancelTargets targets) {
    long micros = 0;
    Set<String> seen = new HashSet<>();
    for (QueueSettings from = queue; !from.dropsDead(); ) {
      CancelTargets.Target dead = targets.queue(from.deadQueue());
      if (dead == null || !seen.add(from.deadQueue())) {
        return Micros.of(DeadLetterRule.NO_EXPIRY);
      }
      from = dead.settings();
      micros += from.expireMicros();
      if (from.deadQueue().isEmpty() && from.dropsExpired()) {
        break;
      }
    }
    return micros;
  }

  /// Deletes one page of expired keys. Blocks.
  public void step(TurnContext turn, CancelTargets targets) {
    // A key may have been written for the default timeout, which its dead letters outlive.
    long longer =
        deadLetterMicros(turn.settings(), targets) - Micros.of(DeadLetterRule.DEFAULT_EXPIRY);
    sweep.step(turn, page -> deleteExpired(page, Math.max(0, longer), turn));
  }

  private int deleteExpired(List<KeyEntry> page, long extensionMicros, TurnContext turn) {
    int expired = 0;
    for (KeyEntry row : page.stream().filter(CancelledJobRecord::is).toList()) {
      long expiry = turn.memory().deletableAt(CancelledJobRecord.expiryOf(row) + extensionMicros);
      if (expiry <= turn.now()) {
        turn.changes().removeKey(row.hash());
        expired++;
      } else {
        sweep.watch(expiry);
      }
    }
    return expired;
  }
}
