package io.querator.storage.state;

import static java.util.Objects.requireNonNull;

import java.util.Comparator;

/// Identifies a record in a partition's `state` table.
///
/// @param name 1 to [#NAME_LENGTH_MAX] ASCII characters from `!` to `~`, which Java and all
///   databases sort in the same order. Hash a user's text before you use it in a name
public record StateKey(StateKind kind, String name) implements Comparable<StateKey> {
  public static final int NAME_LENGTH_MAX = 200;

  private static final Comparator<StateKey> ORDER =
      Comparator.comparingInt((StateKey key) -> key.kind.number()).thenComparing(StateKey::name);

  public StateKey {
    requireNonNull(kind, "kind");
    if (name.isEmpty()
        || name.length() > NAME_LENGTH_MAX
        || !name.chars().allMatch(c -> c >= '!' && c <= '~')) {
      throw new IllegalArgumentException(
          "a state key must have 1 to %d visible ASCII characters: '%s'"
              .formatted(NAME_LENGTH_MAX, name));
    }
  }

  @Override
  public int compareTo(StateKey other) {
    return ORDER.compare(this, other);
  }

  /// Names the record by its columns, for operators.
  public String describe() {
    return "kind %d (%s) and key '%s'".formatted(kind.number(), kind, name);
  }
}
