package io.querator.queue.memory;

import io.querator.storage.Epoch;
import io.querator.storage.item.Position;

/// Assigns unique positions and lease ids from one counter. Owned by the partition loop. It
/// survives reloads, because the positions of a failed turn must not be reused.
public final class PositionAllocator {
  private Epoch epoch;
  private long count;

  public PositionAllocator(Epoch epoch) {
    this.epoch = epoch;
  }

  /// Restarts the counter if the epoch has changed.
  public void raise(Epoch raised) {
    if (!raised.equals(epoch)) {
      epoch = raised;
      count = 0;
    }
  }

  long ready() {
    return Position.ready(epoch, ++count);
  }

  long notReady() {
    return Position.notReady(epoch, ++count);
  }

  public long lease() {
    return ready();
  }

  /// Returns the highest ready position that may have been assigned.
  public long last() {
    return Position.ready(epoch, count);
  }

  public boolean runOut() {
    return count >= Position.COUNT_MAX;
  }
}
