package io.querator.storage.catalog;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Copies the completed items that a queue keeps into another queue.
///
/// @param id a random number that identifies the subscription's cursors
/// @param anchor the key of partition 0 of the queue `to`
/// @param kinds patterns in which `*` matches any text. An empty list matches all items
/// @param since null to start in each partition when its owner first applies the subscription
/// @param applied whether every partition is known to have stored a cursor and to use these `kinds`
///   and this `until`
public record Subscription(
    long id,
    String name,
    String to,
    long anchor,
    List<String> kinds,
    @Nullable Instant since,
    @Nullable Instant until,
    boolean applied) {
  public Subscription {
    kinds = List.copyOf(kinds);
  }

  /// Whether `other` copies to the same queue, and names the same start or none, so that it
  /// continues this subscription.
  public boolean isContinuedBy(Subscription other) {
    return anchor == other.anchor && (other.since == null || other.since.equals(since));
  }

  /// Whether `other` continues this subscription with another `until`.
  public boolean isEndChangedBy(Subscription other) {
    return isContinuedBy(other) && !Objects.equals(until, other.until);
  }

  /// Whether it copies no item that is completed at or after `time`.
  public boolean isOver(Instant time) {
    return until != null && !until.isAfter(time);
  }

  /// Returns a subscription with the same cursors, and with the kinds and the end of `wanted`.
  public Subscription continuedAs(Subscription wanted) {
    return kinds.equals(wanted.kinds) && Objects.equals(until, wanted.until)
        ? this
        : new Subscription(id, name, to, anchor, wanted.kinds, since, wanted.until, false);
  }

  public Subscription withApplied(boolean changed) {
    return new Subscription(id, name, to, anchor, kinds, since, until, changed);
  }

  public boolean matches(String kind) {
    return kinds.isEmpty() || kinds.stream().anyMatch(pattern -> matches(pattern, kind));
  }

  private static boolean matches(String pattern, String kind) {
    String[] pieces = pattern.split("\\*", -1);
    if (pieces.length == 1) {
      return pattern.equals(kind);
    }
    if (!kind.startsWith(pieces[0])) {
      return false;
    }
    int at = pieces[0].length();
    for (int i = 1; i < pieces.length - 1; i++) {
      int found = kind.indexOf(pieces[i], at);
      if (found < 0) {
        return false;
      }
      at = found + pieces[i].length();
    }
    String last = pieces[pieces.length - 1];
    return kind.length() - at >= last.length() && kind.endsWith(last);
  }
}
