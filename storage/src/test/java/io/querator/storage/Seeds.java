package io.querator.storage;

import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/// Runs a random test with many seeds, on all processors. `-Dseed=N` runs it with that one alone.
public final class Seeds {
  private Seeds() {}

  /// @throws AssertionError whose message has a seed that failed, and why
  public static void run(int count, LongConsumer test) {
    Long given = Long.getLong("seed");
    LongStream seeds = given == null ? new SplittableRandom().longs(count) : LongStream.of(given);
    // Thrown out of a parallel stream, the error would be made anew without its message.
    Optional<AssertionError> failure =
        seeds.parallel().mapToObj(seed -> failure(test, seed)).flatMap(Optional::stream).findAny();
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  private static Optional<AssertionError> failure(LongConsumer test, long seed) {
    try {
      test.accept(seed);
      return Optional.empty();
    } catch (RuntimeException | AssertionError e) {
      return Optional.of(new AssertionError("run again with -Dseed=" + seed + ": " + e, e));
    }
  }
}
