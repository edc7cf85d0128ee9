package io.querator.api.work;

import io.querator.api.Refusals;
import io.querator.api.field.RefusedIds;
import io.querator.client.Limits;
import io.querator.client.message.Reply;
import io.querator.queue.ItemId;
import java.util.List;
import java.util.stream.Collectors;

/// Helpers for the calls that act on a batch of leased items.
final class Batches {
  private Batches() {}

  /// Rejects a batch that is empty or too large.
  ///
  /// @param field the name of the list field
  /// @param limit the name of the limit in the error message
  /// @param count the number of elements in the request
  static void check(String field, String limit, int count) {
    if (count == 0) {
      throw Refusals.invalid(field + " is invalid; list of " + field + " cannot be empty");
    }
    checkAtMostMax(field, limit, count);
  }

  static void checkAtMostMax(String field, String limit, int count) {
    if (count > Limits.COMPLETE_ITEMS_MAX) {
      throw Refusals.invalid(field + " is invalid; " + limit + " is 1000 but received " + count);
    }
  }

  /// Returns a successful response whose details list the ids that were skipped.
  static Reply doneBut(List<ItemId> lost) {
    return lost.isEmpty()
        ? Refusals.DONE
        : Refusals.DONE.toBuilder().putDetails(RefusedIds.DETAIL, text(lost)).build();
  }

  private static String text(List<ItemId> ids) {
    return ids.stream().map(ItemId::toString).distinct().collect(Collectors.joining(","));
  }
}
