package io.querator.api.item;

import io.querator.client.message.FoundItem;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import java.util.List;

/// Previous release: its owners also find the items whose `kind` or `reference` only contains the
/// requested text. This class removes those items from a partition's response.
final class ExactMatches {
  private ExactMatches() {}

  /// @param request has no `*`, which is refused until all nodes are new
  static StorageItemsSearchResponse of(
      StorageItemsSearchRequest request, StorageItemsSearchResponse found) {
    List<FoundItem> exact =
        found.getItemsList().stream()
            .filter(one -> fits(request.getKind(), one.getItem().getKind()))
            .filter(one -> fits(request.getReference(), one.getItem().getReference()))
            .toList();
    // A sorted search has no next page, so the removed items may have crowded out matches.
    boolean mayLackMatches =
        !request.getSort().isEmpty()
            && !request.getPaged()
            && found.getItemsCount() >= ItemQuery.limit(request)
            && exact.size() < found.getItemsCount();
    return found.toBuilder()
        .clearItems()
        .addAllItems(exact)
        .setIncomplete(found.getIncomplete() || mayLackMatches)
        .build();
  }

  private static boolean fits(String filter, String text) {
    return filter.isEmpty() || filter.equals(text);
  }
}
