package io.querator.client;

import com.google.protobuf.Message;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsImportRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The request fields that version 0.3.0 added for the SQS API. Clients must not send them to older
/// nodes, and nodes refuse them while the cluster has an older node.
public final class SqsFields {
  private SqsFields() {}

  /// Returns the name of such a field, if the request uses one.
  public static Optional<String> usedBy(Message request) {
    if (request instanceof QueueProduceRequest produce) {
      return first(produce.getItemsList(), SqsFields::usedByItem);
    }
    if (request instanceof QueueLeaseRequest lease) {
      return used("lease_timeout", !lease.getLeaseTimeout().isEmpty())
          .or(() -> used("no_wait", lease.getNoWait()));
    }
    if (request instanceof QueueCompleteRequest complete) {
      return used("follow", complete.getFollow());
    }
    if (request instanceof QueueExtendRequest extend) {
      return used("exact", extend.getExact()).or(() -> used("follow", extend.getFollow()));
    }
    if (request instanceof StorageItemsImportRequest items) {
      return first(items.getItemsList(), SqsFields::usedByStored);
    }
    if (request instanceof QueueInfo queue) {
      return used("drop_expired", queue.getDropExpired())
          .or(() -> used("tags", queue.getTags().getEntriesCount() > 0))
          .or(() -> used("sqs", queue.getSqs().getEntriesCount() > 0));
    }
    if (request instanceof QueuesPutRequest put) {
      return usedBy(new QueueDeclaration(put).newQueue());
    }
    return request instanceof Schedule schedule ? usedByItem(schedule.getItem()) : Optional.empty();
  }

  /// Returns the name of such a field, if the item uses one.
  public static Optional<String> usedByItem(QueueProduceItem item) {
    return item.getUniqueScope().isEmpty()
        ? attributes(item.getAttributesCount(), item.getTraceHeader(), item.getDeduplicationId())
        : Optional.of("unique_scope");
  }

  private static Optional<String> usedByStored(StorageItem item) {
    return attributes(item.getAttributesCount(), item.getTraceHeader(), item.getDeduplicationId());
  }

  private static Optional<String> attributes(
      int count, String traceHeader, String deduplicationId) {
    if (count > 0) {
      return Optional.of("attributes");
    }
    return traceHeader.isEmpty()
        ? used("deduplication_id", !deduplicationId.isEmpty())
        : Optional.of("trace_header");
  }

  private static <T> Optional<String> first(List<T> items, Function<T, Optional<String>> used) {
    for (T item : items) {
      Optional<String> field = used.apply(item);
      if (field.isPresent()) {
        return field;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> used(String field, boolean isUsed) {
    return isUsed ? Optional.of(field) : Optional.empty();
  }
}
