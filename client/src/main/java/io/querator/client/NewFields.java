package io.querator.client;

import com.google.protobuf.Message;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import io.querator.client.message.StorageItemsImportRequest;
import io.querator.client.message.StorageItemsSearchRequest;
import java.util.Optional;

/// The request fields of version 0.3.0 that an older node must not ignore.
///
/// A node drops the Protobuf fields that it does not know, so that an older node would, for
/// example, redrive all items instead of those in `ids`. A request with such a field is therefore
/// sent with [#CONTENT_TYPE], which older nodes refuse before they execute anything.
///
/// `keep_paused`, `by_cause`, `failures` and `dead_attempts` are left out on purpose. The client
/// and the command line send them without being asked to, and must keep working with older nodes.
public final class NewFields {
  /// Protobuf that only nodes of version 0.3.0 or newer accept.
  public static final String CONTENT_TYPE = "application/vnd.querator.v0.3+protobuf";

  private NewFields() {}

  /// Returns the name of such a field, if the request uses one.
  static Optional<String> usedBy(Message request) {
    Optional<String> other = SqsFields.usedBy(request).or(() -> forChains(request));
    if (other.isPresent()) {
      return other;
    }
    if (request instanceof QueueProduceRequest produce) {
      return used(
          "unique_key", produce.getItemsList().stream().anyMatch(i -> !i.getUniqueKey().isEmpty()));
    }
    if (request instanceof StorageItemsImportRequest items) {
      return used(
          "unique_key", items.getItemsList().stream().anyMatch(i -> !i.getUniqueKey().isEmpty()));
    }
    if (request instanceof Schedule schedule) {
      return used("unique_key", !schedule.getItem().getUniqueKey().isEmpty());
    }
    if (request instanceof QueueRedriveRequest redrive) {
      boolean exact = redrive.getErrorMatch().isEmpty() || redrive.getErrorMatch().equals("exact");
      return used("ids", redrive.getIdsCount() > 0).or(() -> used("error_match", !exact));
    }
    if (request instanceof StorageItemsSearchRequest search) {
      return used("cause", search.hasCause()).or(() -> used("sort", !search.getSort().isEmpty()));
    }
    return used("missing", request instanceof SchedulesListRequest list && list.getMissing());
  }

  private static Optional<String> forChains(Message request) {
    if (request instanceof QueueCompleteRequest complete) {
      return used("done", complete.getDoneCount() > 0);
    }
    if (request instanceof QueueNextRequest next) {
      return used("done", next.getDoneCount() > 0);
    }
    if (request instanceof QueueInfo info) {
      return used("keep", info.hasKeep()).or(() -> used("topic", info.getTopic()));
    }
    if (request instanceof QueuesPutRequest put) {
      return used("keep", put.hasKeep()).or(() -> used("topic", put.getTopic()));
    }
    return used(
        "newer_than",
        request instanceof StorageItemsSearchRequest search && !search.getNewerThan().isEmpty());
  }

  private static Optional<String> used(String field, boolean isUsed) {
    return isUsed ? Optional.of(field) : Optional.empty();
  }
}
