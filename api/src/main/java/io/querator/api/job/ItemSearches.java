package io.querator.api.job;

import io.querator.api.Refusals;
import io.querator.api.codec.Hint;
import io.querator.api.field.RefusedIds;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import java.time.Duration;

/// Helpers for the calls that may have to scan a partition for an item that has moved.
public final class ItemSearches {
  /// The default timeout of a search.
  public static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final Hint NO_ID =
      new Hint(
          "",
          "this is not an id; to find an item by its reference, use querator items --reference or the dashboard's search",
          "");

  private ItemSearches() {}

  public static ItemId id(String text) {
    try {
      return ItemId.parse(text);
    } catch (ItemId.MalformedException e) {
      throw Refusals.invalid(RefusedIds.malformed(text, e), NO_ID.details());
    }
  }

  /// Returns the result of a search.
  ///
  /// @param advice what the client should do if the search has timed out
  /// @throws io.querator.api.ReplyException if the search has failed
  public static <R> R value(int partition, Outcome<R> outcome, String advice) {
    if (outcome instanceof NotExecuted<R>(var reason) && reason == Reason.TIMEOUT) {
      throw Refusals.searchTooLong(advice);
    }
    return Refusals.value(partition, outcome);
  }
}
