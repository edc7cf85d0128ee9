package io.querator.client.work.legacy;

import io.querator.client.message.Checkpoint;
import io.querator.client.work.Verdict;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What this package needs from the attempt in which it runs. Not part of the API.
public interface Host {
  /// One call of a step, with the record for its error.
  interface StepCall {
    /// Names the step in a message.
    String description();

    /// Identifies the step's round.
    Object scope();

    /// Returns the loader that can find the step's exceptions.
    @Nullable ClassLoader loader();

    <V> Optional<V> read(Class<V> type);

    void write(@Nullable Object value);

    void warn(String message);
  }

  /// A call whose code has been executed in this attempt.
  interface StepRun extends StepCall {
    /// Returns zero if the step has no limit of its own.
    int attempts();

    boolean isNested();

    /// Lets the handler call the step and its inner steps again.
    void freeNames();

    void warnIfOuterStepReturns(String message);

    int errorCount();

    void storeCount(int count, Throwable error);

    Checkpoint storeRejection(int count, Throwable error);
  }

  boolean isLastAttempt();

  void warnOnce(String message);

  /// Returns a wrapped verdict, or else `thrown` in a form that can be printed.
  Throwable normalize(Throwable thrown);

  /// Throws any exception unchanged.
  RuntimeException rethrow(Throwable thrown);

  boolean isWaiting();

  boolean isHandlerThread();

  /// Ends the attempt with `cause`. The caller throws the result.
  Error fail(Throwable cause);

  boolean isStoredRejection(Throwable thrown);

  boolean isUnstorableResult(Throwable thrown);

  /// Returns the exception that futures or reflective calls have wrapped, or else `thrown`.
  Throwable unwrap(Throwable thrown);

  /// Returns `thrown`, followed by its causes.
  Stream<Throwable> causes(Throwable thrown);

  String describe(Throwable thrown);

  String delayOf(Verdict verdict);

  /// Returns the HTTP status for which a library's object stands, if it is one.
  @Nullable Integer statusOf(@Nullable Object value);

  /// @throws IllegalArgumentException if the value is not JSON of at most this size
  void checkStorable(Object value, int bytesMax);

  /// Writes a value as JSON, and reads that as `type`.
  @Nullable Object convert(@Nullable Object value, Type type);
}
