package io.querator.client.internal.testing;

import io.querator.client.internal.base.Outputs;
import io.querator.client.internal.steps.Attempt;

/// Lets a fake follow and steer an [Attempt], in order to compare it with its replays. The methods
/// are called on the handler's threads.
public interface Probe {
  Probe NONE = new Probe() {};

  /// The handler has called a method that uses checkpoints.
  default void entered() {}

  /// The handler is about to run a step or to begin a wait.
  default void before(String action) {}

  /// A step is about to return its stored outcome.
  default void replaying(String action) {}

  /// Blocks until a wait is over, or returns false if the wait has to leave the handler as usual.
  default boolean waitInPlace(Outputs split) {
    return false;
  }
}
