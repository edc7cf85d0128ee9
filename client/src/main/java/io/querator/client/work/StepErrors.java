package io.querator.client.work;

import io.querator.client.message.Checkpoint;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decides what a step's error means for its [Attempt]. [StrictErrors] has the rule of 0.6, and
/// needs none of the default methods.
interface StepErrors {
  /// Handles what a step has thrown, other than a [Reject].
  interface OnError {
    /// Returns the step's stored rejection, or throws.
    Checkpoint handle(Throwable error) throws Exception;
  }

  /// Returns a copy of the error that a mode before 0.6 has stored for this call of a step.
  Optional<Throwable> replay(Step<?> step, int call);

  /// The handler has called a step, save, wait or loop.
  void beforeAction();

  OnError stepStarts(RunningStep running, int call);

  /// Stores what the next attempt has to know. It is called again after each layer of middleware.
  ///
  /// @param thrown null if the handler has returned
  void conclude(@Nullable Throwable thrown, boolean waiting);

  /// Returns what ends the attempt, given what the handler has thrown.
  @Nullable Throwable outcome(@Nullable Throwable thrown);

  default void stepReturned() {}

  default void waitReturned() {}

  default void roundEnded(Scope round) {}

  /// Whether a replay would get every error after which the handler has continued.
  default boolean areAllStored() {
    return true;
  }
}
