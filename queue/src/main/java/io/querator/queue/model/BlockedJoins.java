package io.querator.queue.model;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The joins that made no progress when they were last examined.
///
/// @param schedules how many of them hold up the later runs of a schedule
/// @param examples a few of them, starting with those that hold up a schedule
public record BlockedJoins(long joins, long schedules, List<Example> examples) {
  public static final BlockedJoins NONE = of(List.of());

  private static final int EXAMPLES_MAX = 3;

  /// @param origin the first id of the item that waits for its parts
  /// @param obstacle the API's code for what is in the way
  /// @param parts how many parts have that obstacle
  /// @param schedule the name of the schedule that the item holds up, or empty
  public record Example(String origin, String obstacle, int parts, String schedule) {}

  public BlockedJoins {
    examples =
        examples.stream()
            .sorted(
                Comparator.comparing((Example one) -> one.schedule().isEmpty())
                    .thenComparing(Example::origin))
            .limit(EXAMPLES_MAX)
            .toList();
  }

  public static BlockedJoins of(Collection<Example> all) {
    return new BlockedJoins(
        all.size(),
        all.stream().filter(one -> !one.schedule().isEmpty()).count(),
        List.copyOf(all));
  }

  public BlockedJoins plus(BlockedJoins other) {
    return other.joins == 0
        ? this
        : new BlockedJoins(
            joins + other.joins,
            schedules + other.schedules,
            Stream.concat(examples.stream(), other.examples.stream()).toList());
  }
}
