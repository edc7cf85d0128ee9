package io.querator.client.work;

import org.jspecify.annotations.Nullable;

/// The body of a [loop][Item#loop], which runs once for each round.
///
/// @param <T> the job's payload
/// @param <S> the state that a round passes to the next one
/// @param <R> the result of the loop
@FunctionalInterface
public interface Loop<T, S, R> {
  /// Runs one round.
  ///
  /// @param round the job, with step names that belong to this round. Other threads must use this
  ///   item, and not the handler's
  Next<S, R> run(Item<T> round, S state) throws Exception;

  /// Starts another round with this state.
  static <S, R> Next<S, R> again(S state) {
    return new Next<>(false, state);
  }

  /// Ends the loop with this result.
  static <S, R> Next<S, R> done(@Nullable R result) {
    return new Next<>(true, result);
  }

  /// What follows a round: either [Loop#again] or [Loop#done].
  final class Next<S, R> {
    final boolean finished;
    final @Nullable Object value;

    private Next(boolean finished, @Nullable Object value) {
      this.finished = finished;
      this.value = value;
    }
  }
}
