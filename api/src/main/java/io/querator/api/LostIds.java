package io.querator.api;

import io.querator.client.message.QueueExtendResponse;
import io.querator.client.message.QueueExtendedItem;
import io.querator.client.message.Reply;
import java.util.List;
import java.util.Map;

/// Fills in the field `lost` of a response from the fields in which a partition's owner reports the
/// ids that are no longer leased.
public final class LostIds {
  /// The key in `details` that lists ids, separated by commas.
  public static final String DETAIL = "ids";

  private LostIds() {}

  static List<String> in(Map<String, String> details) {
    String ids = details.get(DETAIL);
    return ids == null ? List.of() : List.of(ids.split(",", -1));
  }

  static Reply addTo(Reply reply) {
    return reply.containsDetails(DETAIL)
        ? reply.toBuilder().addAllLost(in(reply.getDetailsMap())).build()
        : reply;
  }

  static QueueExtendResponse addTo(QueueExtendResponse response) {
    List<String> lost =
        response.getItemsList().stream()
            .filter(QueueExtendedItem::getLost)
            .map(QueueExtendedItem::getId)
            .distinct()
            .toList();
    return lost.isEmpty() ? response : response.toBuilder().addAllLost(lost).build();
  }
}
