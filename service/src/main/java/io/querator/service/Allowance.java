package io.querator.service;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/// Enforces a maximum number of things, such as queues, and includes those that are still being
/// created. Concurrent creations therefore cannot exceed the maximum together. Thread-safe.
public final class Allowance {
  private final int max;
  private final IntSupplier existing;
  private final AtomicInteger reserved = new AtomicInteger();

  /// @param existing returns how many exist already
  public Allowance(int max, IntSupplier existing) {
    this.max = max;
    this.existing = existing;
  }

  /// Reserves room for `count` more. After a successful reservation, the caller must call [#end].
  ///
  /// @return false if the maximum would be exceeded
  public boolean begin(int count) {
    if (reserved.addAndGet(count) + (long) existing.getAsInt() <= max || count == 0) {
      return true;
    }
    reserved.addAndGet(-count);
    return false;
  }

  /// Returns whether there is room for `count` more, without reserving it.
  public boolean hasRoom(int count) {
    return count == 0 || (long) count + existing.getAsInt() <= max;
  }

  /// Releases a reservation, whether the creation has succeeded or failed.
  public void end(int count) {
    reserved.addAndGet(-count);
  }
}
