package io.querator.connectors.sqs;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.api.queue.QueueDirectory;
import io.querator.client.Call;
import io.querator.client.Permission;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueExtendedItem;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The actions that take receipt handles: deleting messages, which is `queue.complete`, and
/// changing their visibility, which is `queue.extend`.
///
/// Programs use a handle after its visibility timeout, when the item may have a new id. The native
/// calls find such an item with `follow`. A FIFO queue does not allow that once the visibility
/// timeout of the handle's own receive has ended.
final class ReceiptActions {
  private static final String HANDLE = "ReceiptHandle";
  private static final String VISIBILITY = "VisibilityTimeout";

  private ReceiptActions() {}

  /// What the receipts of one native call have in common.
  ///
  /// @param visibilitySeconds the new visibility timeout, or empty to delete the messages
  private record Operation(int partition, boolean follow, OptionalInt visibilitySeconds) {}

  private record Receipt(ReceiptHandle handle, Operation operation) {}

  static void delete(Session session, Parameters parameters) {
    one(session, parameters, false);
  }

  static ObjectNode deleteBatch(Session session, Parameters parameters) {
    return batch(session, parameters, false);
  }

  static void changeVisibility(Session session, Parameters parameters) {
    one(session, parameters, true);
  }

  static ObjectNode changeVisibilityBatch(Session session, Parameters parameters) {
    return batch(session, parameters, true);
  }

  private static void one(Session session, Parameters parameters, boolean changes) {
    SqsQueue queue = session.queue(parameters, Permission.QUEUE_COMPLETE);
    Receipt receipt = read(session, queue, parameters, changes);
    Set<String> lost = execute(session, queue, receipt.operation(), Set.of(receipt.handle().id()));
    SqsException failure = failure(receipt, lost);
    if (failure != null) {
      throw failure;
    }
  }

  private static ObjectNode batch(Session session, Parameters parameters, boolean changes) {
    SqsQueue queue = session.queue(parameters, Permission.QUEUE_COMPLETE);
    Batch batch =
        Batch.read(changes ? "ChangeMessageVisibilityBatch" : "DeleteMessageBatch", parameters);
    Map<Batch.Entry, Receipt> receipts =
        batch.convert(entry -> read(session, queue, entry, changes));
    Map<Operation, Set<String>> idsByOperation = new LinkedHashMap<>();
    for (Receipt receipt : receipts.values()) {
      idsByOperation
          .computeIfAbsent(receipt.operation(), _ -> new LinkedHashSet<>())
          .add(receipt.handle().id());
    }
    idsByOperation.forEach((operation, ids) -> {
      Set<String> lost = execute(session, queue, operation, ids);
      receipts.forEach((entry, receipt) -> {
        SqsException failure =
            receipt.operation().equals(operation) ? failure(receipt, lost) : null;
        if (failure != null) {
          entry.fail(failure);
        }
      });
    });
    return batch.result();
  }

  /// @param changes whether the action changes the visibility instead of deleting
  private static Receipt read(
      Session session, SqsQueue queue, Parameters parameters, boolean changes) {
    String text = parameters.required(HANDLE);
    OptionalInt visibility =
        changes
            ? parameters.integer(VISIBILITY, 0, SqsQueue.VISIBILITY_SECONDS_MAX)
            : OptionalInt.empty();
    if (changes && visibility.isEmpty()) {
      throw SqsException.missing(VISIBILITY);
    }
    ReceiptHandle handle = ReceiptHandle.parse(text);
    int partition =
        QueueDirectory.partitionOf(queue.record(), handle.id())
            .orElseThrow(() -> ReceiptHandle.invalid(text));
    boolean follow = !queue.isFifo() || session.queues().nowMicros() < handle.visibleAt();
    return new Receipt(handle, new Operation(partition, follow, visibility));
  }

  /// Makes one native call, and returns the ids that it did not find.
  private static Set<String> execute(
      Session session, SqsQueue queue, Operation operation, Set<String> ids) {
    return operation.visibilitySeconds().isPresent()
        ? extend(session, queue, operation, ids)
        : complete(session, queue, operation, ids);
  }

  private static Set<String> complete(
      Session session, SqsQueue queue, Operation operation, Set<String> ids) {
    QueueCompleteRequest request =
        QueueCompleteRequest.newBuilder()
            .setQueueName(queue.name())
            .setPartition(operation.partition())
            .setRequestTimeout(Session.CALL_TIMEOUT)
            .addAllIds(ids)
            .setPartial(true)
            .setFollow(operation.follow())
            .build();
    String lost = session.call(Call.QUEUE_COMPLETE, request).getDetailsOrDefault("ids", "");
    return lost.isEmpty() ? Set.of() : Set.copyOf(Arrays.asList(lost.split(",")));
  }

  private static Set<String> extend(
      Session session, SqsQueue queue, Operation operation, Set<String> ids) {
    QueueExtendRequest request =
        QueueExtendRequest.newBuilder()
            .setQueueName(queue.name())
            .setPartition(operation.partition())
            .setRequestTimeout(Session.CALL_TIMEOUT)
            .addAllIds(ids)
            .setLeaseTimeout(operation.visibilitySeconds().orElseThrow() + "s")
            .setExact(true)
            .setFollow(operation.follow())
            .build();
    return session.call(Call.QUEUE_EXTEND, request).getItemsList().stream()
        .filter(QueueExtendedItem::getLost)
        .map(QueueExtendedItem::getId)
        .collect(Collectors.toSet());
  }

  /// Returns null if the receipt's action counts as successful. Deleting a message that is gone
  /// does.
  private static @Nullable SqsException failure(Receipt receipt, Set<String> lost) {
    Operation operation = receipt.operation();
    if (!lost.contains(receipt.handle().id())
        || (operation.follow() && operation.visibilitySeconds().isEmpty())) {
      return null;
    }
    return SqsException.invalid(
        HANDLE,
        receipt.handle().text(),
        operation.follow()
            ? "Message does not exist or is not available for visibility timeout change."
            : "The receipt handle has expired.");
  }
}
