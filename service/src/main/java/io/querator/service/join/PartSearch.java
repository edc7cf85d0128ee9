package io.querator.service.join;

import java.util.List;

/// Asks one partition for the parts of some joins.
///
/// @param joins all of them are in the same partition
/// @param since rows that got their positions before this time are skipped
/// @param rowsMax about how many rows of each kind are examined at most
public record PartSearch(Scope scope, List<JoinAddress> joins, long since, int rowsMax) {
  public PartSearch {
    joins = List.copyOf(joins);
  }

  /// Which rows are examined.
  public enum Scope {
    /// The parts that the joins' own partition has not sent yet.
    OUTGOING,
    /// The items of a queue that has received parts, and its unsent reports.
    ITEMS,
    DEAD_LETTERS,
    /// The kept records of parts that have ended.
    KEPT,
    /// The rows of the joins themselves, instead of their parts.
    PARENTS
  }

  /// @param complete false if the partition may have further parts
  public record Found(List<SeenPart> parts, boolean complete) {
    public static final Found UNAVAILABLE = new Found(List.of(), false);

    public Found {
      parts = List.copyOf(parts);
    }
  }
}
