package io.querator.queue.turn;

import io.querator.queue.change.ExpirySweep;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyKind;
import java.util.List;
import java.util.function.ToIntFunction;

/// Reads all keys of one [KeyKind] page by page, so that those which are no longer needed can be
/// deleted. Owned by the partition loop.
public final class KeySweep {
  private final KeyKind kind;
  private final int pageKeys;
  private final ExpirySweep sweep = new ExpirySweep();
  private KeyEntry after;

  public KeySweep(KeyKind kind, int pageKeys) {
    this.kind = kind;
    this.pageKeys = pageKeys;
    after = kind.start();
  }

  /// Schedules a round for `time`. This must be called for each key that is added or stays.
  public void watch(long time) {
    sweep.watch(time);
  }

  /// Returns when [#step] has work, or [Long#MAX_VALUE].
  public long nextStep() {
    return sweep.nextStep();
  }

  /// Whether the partition may have such keys.
  public boolean mayExist() {
    return nextStep() != Long.MAX_VALUE;
  }

  /// Reads one page. Blocks.
  ///
  /// @param prune deletes keys of the page, and returns how many. By chance, the page can also have
  ///   keys of other kinds
  public void step(TurnContext turn, ToIntFunction<List<KeyEntry>> prune) {
    if (sweep.begin()) {
      after = kind.start();
    }
    List<KeyEntry> page = turn.rows().keysAfter(after, pageKeys);
    int deleted = prune.applyAsInt(page);
    after = page.isEmpty() ? after : page.getLast();
    sweep.end(page.size() < pageKeys, ExpirySweep.isWorthwhile(deleted, pageKeys), turn.now());
  }
}
