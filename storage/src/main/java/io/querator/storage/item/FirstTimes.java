package io.querator.storage.item;

/// The times that an item keeps in its [ItemExtra] from its first move that knows them until it is
/// redriven. They are microseconds since 1970, or 0 if they are not known.
///
/// @param leasedAt the start of the item's first lease whose client chose the deadline
/// @param producedAt the item's creation time in the first queue in which it died
public record FirstTimes(long leasedAt, long producedAt) {
  public static final FirstTimes NONE = new FirstTimes(0, 0);
}
