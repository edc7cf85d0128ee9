package io.querator.queue.turn;

import io.querator.queue.QueueSettings;
import io.querator.queue.memory.PartitionMemory;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/// Work that a partition does without being asked, together with the time at which it is due.
/// [Chores] lists them all. A chore has no state of its own, because all partitions share it.
///
/// @param work called before the commands of a turn. It may block
record Chore(Due due, BiConsumer<PartitionMemory, Turn> work) {
  static final long NOW = Long.MIN_VALUE;
  static final long NEVER = Long.MAX_VALUE;

  /// The loop asks this after every turn, so it must be cheap and must not read the store.
  interface Due {
    /// Returns microseconds since 1970 by the loop's clock, [Chore#NOW] or [Chore#NEVER].
    long at(PartitionMemory memory, QueueSettings settings);
  }

  /// A chore that runs only when it is due. The loop does not sleep while a chore is due, so `work`
  /// must either make progress or postpone `due`.
  static Chore timed(Due due, BiConsumer<PartitionMemory, Turn> work) {
    return new Chore(
        due,
        (memory, turn) -> {
          if (due.at(memory, turn.settings()) <= turn.context().now()) {
            work.accept(memory, turn);
          }
        });
  }

  /// A chore that also uses the turns before it is due, and finds out by itself what to do.
  static Chore everyTurn(Due due, BiConsumer<PartitionMemory, Turn> work) {
    return new Chore(due, work);
  }

  /// Only asks for a turn, because a fixed phase of every turn does the work.
  static Chore wakeUp(Due due) {
    return new Chore(due, (_, _) -> {});
  }

  /// Combines chores into one, which is due with the earliest of them and runs them in order.
  static Chore inOrder(Chore... chores) {
    return new Chore(
        (memory, settings) -> {
          long earliest = NEVER;
          for (Chore chore : chores) {
            earliest = Math.min(earliest, chore.due.at(memory, settings));
          }
          return earliest;
        },
        (memory, turn) -> {
          for (Chore chore : chores) {
            chore.work.accept(memory, turn);
          }
        });
  }

  /// Like [#inOrder], but a partition for which `applies` is false skips all of `chores`.
  static Chore onlyIf(BiPredicate<PartitionMemory, QueueSettings> applies, Chore... chores) {
    Chore all = inOrder(chores);
    return new Chore(
        (memory, settings) -> applies.test(memory, settings) ? all.due.at(memory, settings) : NEVER,
        (memory, turn) -> {
          if (applies.test(memory, turn.settings())) {
            all.work.accept(memory, turn);
          }
        });
  }

  static long nowIf(boolean isDue) {
    return isDue ? NOW : NEVER;
  }
}
