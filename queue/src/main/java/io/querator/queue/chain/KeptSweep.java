package io.querator.queue.chain;

import io.querator.queue.QueueSettings;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.transfer.TransferTargets;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.Micros;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import java.util.List;
import java.util.Set;

/// Deletes kept items when their time is over and every subscription has copied them. Their
/// positions are in the order in which they ended, so the sweep only reads the oldest rows. Owned
/// by the partition loop.

public final class KeptSweep {
  /// The pause after all due rows were deleted, so that rows are deleted in batches.
  private static final long PAUSE_MICROS_MAX = 1_000_000;

  private static final long PAUSE_MICROS_MIN = 20_000;

  /// A busy queue pauses only until about this many rows are due, because requests wait for each
  /// step.
  private static final int STEP_ROWS = 500;

  private static final int PAGE_ROWS_MIN = 100;

  /// Twice as many rows as the last page had to delete, so that a slow queue reads only a few.
  private int pageRows = PAGE_ROWS_MIN;

  /// A lower bound for the time at which the oldest kept item has ended, by the loop's clock.
  private long oldestEndedAt;

  private long notBefore = Long.MIN_VALUE;

  void oldestEndedAt(long time) {
    oldestEndedAt = time;
  }

  public long nextStep(PartitionMemory memory, QueueSettings settings) {
    return !memory.chains.hasItemsToSweep()
        ? Long.MAX_VALUE
        : Math.max(
            notBefore,
            memory.clock.hold().postpone(oldestEndedAt + Micros.of(settings.keeping().keep())));
  }

  /// Deletes one page of rows. Blocks.
  public void step(TurnContext turn, TransferTargets targets) {
    PartitionMemory memory = turn.memory();
    ChainMemory chains = memory.chains;
    if (chains.subscriptions.hasRepairedRows(memory.damage)) {
      return;
    }
    long passed = chains.subscriptions.passedByAll(turn, targets);
    if (passed < chains.keptFrom) {
      notBefore = turn.now() + PAUSE_MICROS_MAX;
      return;
    }
    long expiredBy = memory.clock.hold().expiredBy(turn.now());
    long endedBy = expiredBy + memory.clockOffset - Micros.of(turn.settings().keeping().keep());
    PositionRange range =
        new PositionRange(Position.notReady(chains.keptFrom), Position.notReady(passed));
    int max = Math.min(pageRows, memory.limits.chunkItems());
    List<ItemHead> page = turn.rows().heads(range, max);
    List<ItemHead> due =
        page.stream().takeWhile(row -> !row.isKept() || row.placedAt() <= endedBy).toList();
    List<ItemHead> old = Heads.first(due, turn.changes().deletableBytes());
    boolean more = old.size() == max || old.size() < due.size();
    pageRows = Math.max(PAGE_ROWS_MIN, 2 * old.size());
    if (!old.isEmpty()) {
      Set<Long> retained = new RetainedJobs(turn).among(old);
      old.stream()
          .filter(ItemHead::isKept)
          .filter(row -> !retained.contains(row.position()))
          .forEach(turn.chain()::deleteKept);
      chains.keptFrom = Math.max(chains.keptFrom, Position.number(old.getLast().position()) + 1);
    }
    if (!more && old.size() < page.size()) {
      oldestEndedAt = page.get(old.size()).placedAt() - memory.clockOffset;
    } else if (!more && memory.damage.isEmpty()) {
      chains.keptFrom = Math.max(chains.keptFrom, passed + 1); // Any row that is left is retained.
    }
    notBefore = more ? Long.MIN_VALUE : turn.now() + pauseAfter(page);
  }

  private static long pauseAfter(List<ItemHead> page) {
    if (page.size() < PAGE_ROWS_MIN) {
      return PAUSE_MICROS_MAX;
    }
    long microsPerRow = (page.getLast().placedAt() - page.getFirst().placedAt()) / page.size();
    return Math.clamp(STEP_ROWS * microsPerRow, PAUSE_MICROS_MIN, PAUSE_MICROS_MAX);
  }
}
