package io.querator.storage.state;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// A row of a partition's `state` table. The array is not copied.
///
/// @param value at most [#VALUE_BYTES_MAX] bytes, in a format that the key's kind defines
public record StateEntry(StateKey key, byte[] value) {
  public static final int VALUE_BYTES_MAX = 1025 << 10;

  public StateEntry {
    requireNonNull(key, "key");
    if (value.length > VALUE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "the value of %s has %d bytes, but the limit is %d"
              .formatted(key, value.length, VALUE_BYTES_MAX));
    }
  }

  /// How much this row counts towards [io.querator.storage.Limits#turnBytes].
  public int sizeBytes() {
    return key.name().length() + value.length;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof StateEntry entry
        && key.equals(entry.key)
        && Arrays.equals(value, entry.value);
  }

  @Override
  public int hashCode() {
    return 31 * key.hashCode() + Arrays.hashCode(value);
  }

  @Override
  public String toString() {
    return key + "=" + HexFormat.of().formatHex(value);
  }
}
