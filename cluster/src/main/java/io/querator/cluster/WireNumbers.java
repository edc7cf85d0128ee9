package io.querator.cluster;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Maps an enum's constants to the numbers used in messages and stored tables. A number must never
/// change, even if the constants are reordered, because nodes of other versions rely on it.
///
/// A new constant that affects a replicated table may be written only once the feature level shows
/// that all nodes know it. For other enums, the reader supplies a fallback for unknown numbers.
public final class WireNumbers<E extends Enum<E>> {
  private static final int MAX = 0xFE;

  private final Class<E> type;
  private final ToIntFunction<E> numbers;
  private final Map<Integer, E> constants = new HashMap<>();

  /// @param numbers gives each constant a distinct number from 0 to 254. Use a `switch` without
  ///   `default`, so that a constant without a number does not compile
  public WireNumbers(Class<E> type, ToIntFunction<E> numbers) {
    this.type = type;
    this.numbers = numbers;
    for (E constant : type.getEnumConstants()) {
      int number = numbers.applyAsInt(constant);
      if (number < 0 || number > MAX || constants.put(number, constant) != null) {
        throw new IllegalArgumentException(constant + " cannot have the number " + number);
      }
    }
  }

  public int of(E constant) {
    return numbers.applyAsInt(constant);
  }

  /// @param unknown the fallback for a number that only newer versions know
  public E constant(int number, E unknown) {
    return constants.getOrDefault(number, unknown);
  }

  /// @throws IOException if this version does not know the number
  E known(int number) throws IOException {
    @Nullable E constant = constants.get(number);
    if (constant == null) {
      throw new IOException("unknown " + type.getSimpleName() + " " + number);
    }
    return constant;
  }
}
