package io.querator.storage.item;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/// The times that an item keeps in its [ItemExtra] from its first move that knows them until it is
/// redriven. They are microseconds since 1970, or 0 if they are not known.
///
/// @param leasedAt the start of the item's first lease whose client chose the deadline
/// @param producedAt the item's creation time in the first queue in which it died
public record FirstTimes(long leasedAt, long producedAt) {
  public static final FirstTimes NONE = new FirstTimes(0, 0);

  static final String LEASED_AT = "first_leased_at_micros";
  static final String PRODUCED_AT = "produced_at_micros";

  static FirstTimes read(JsonNode extra) {
    return new FirstTimes(extra.path(LEASED_AT).asLong(), extra.path(PRODUCED_AT).asLong());
  }

  ObjectNode write(ObjectNode extra) {
    if (leasedAt != 0) {
      extra.put(LEASED_AT, leasedAt);
    }
    return producedAt == 0 ? extra : extra.put(PRODUCED_AT, producedAt);
  }
}
