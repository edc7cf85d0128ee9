package io.querator.api.queue;

import io.querator.api.CallAccess;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.message.QueuesListRequest;
import io.querator.client.message.QueuesListResponse;
import io.querator.service.ServedQueue;
import java.util.List;

/// Handles `queues.list`.
public record ListQueuesHandler(QueueLookup queues, QueuePlacements placements)
    implements CallHandler<QueuesListRequest, QueuesListResponse> {
  @Override
  public QueuesListResponse handle(QueuesListRequest request, RequestContext context) {
    String namespace =
        request.getNamespace().isEmpty() ? Limits.SYSTEM_NAMESPACE : request.getNamespace();
    CallAccess access = context.access();
    access.check(namespace);
    int limit = limit(request.getLimit());
    String pivot = pivot(request.getPivot());
    queues.checkLoaded();
    List<ServedQueue> page = queues.queues().list(namespace, pivot, access::isFor, limit);
    return QueuesListResponse.newBuilder().addAllItems(placements.describe(page, access)).build();
  }

  /// Validates a request's `limit`, and applies the default.
  public static int limit(int limit) {
    if (limit < 0) {
      throw Refusals.invalid("limit is invalid; limit cannot be negative");
    }
    if (limit > Limits.QUEUES_LIST_LIMIT_MAX) {
      throw Refusals.invalid("limit is invalid; cannot be greater than 65536");
    }
    return limit == 0 ? Limits.LIST_LIMIT_DEFAULT : limit;
  }

  /// Validates a request's `pivot`, the name at which the list starts. An empty result means the
  /// first queue.
  public static String pivot(String pivot) {
    if (pivot.indexOf('~') >= 0) {
      throw Refusals.invalid("pivot is invalid; '" + pivot + "' cannot contain '~' character");
    }
    return Text.isBlank(pivot) ? "" : pivot;
  }
}
