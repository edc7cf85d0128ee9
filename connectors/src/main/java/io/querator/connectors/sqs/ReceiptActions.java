package io.querator.connectors.sqs;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.api.ReplyException;
import io.querator.api.queue.QueueDirectory;
import io.querator.client.Call;
import io.querator.client.Permission;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueExtendedItem;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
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
    NativeCall call =
        new NativeCall(session, queue, receipt.operation(), List.of(receipt.handle()));
    call.execute();
    SqsException failure = call.failure(receipt.handle());
    if (failure != null) {
      throw failure;
    }
  }

  /// If the first native call fails, so does the request, because SDKs retry requests but not
  /// entries. If a later one fails, its entries and all that remain are reported as failed.
  private static ObjectNode batch(Session session, Parameters parameters, boolean changes) {
    SqsQueue queue = session.queue(parameters, Permission.QUEUE_COMPLETE);
    Batch batch =
        Batch.read(changes ? "ChangeMessageVisibilityBatch" : "DeleteMessageBatch", parameters);
    Map<Operation, Map<Batch.Entry, ReceiptHandle>> groups = new LinkedHashMap<>();
    batch
        .convert(entry -> read(session, queue, entry, changes))
        .forEach((entry, receipt) ->
            groups
                .computeIfAbsent(receipt.operation(), _ -> new LinkedHashMap<>())
                .put(entry, receipt.handle()));
    List<Operation> operations = List.copyOf(groups.keySet());
    for (Operation operation : operations) {
      Map<Batch.Entry, ReceiptHandle> handles = requireNonNull(groups.get(operation));
      NativeCall call = new NativeCall(session, queue, operation, handles.values());
      try {
        call.execute();
      } catch (ReplyException e) {
        if (operation.equals(operations.getFirst())) {
          throw e;
        }
        SqsException failure = NativeErrors.translate(e, true);
        groups.values().forEach(rest -> rest.keySet().forEach(entry -> entry.fail(failure)));
        break;
      }
      handles.forEach(
          (entry, handle) -> Optional.ofNullable(call.failure(handle)).ifPresent(entry::fail));
      groups.remove(operation);
    }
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
    return new Receipt(
        handle, new Operation(partition, mayFollow(session, queue, handle), visibility));
  }

  private static boolean mayFollow(Session session, SqsQueue queue, ReceiptHandle handle) {
    return !queue.isFifo() || session.queues().nowMicros() < handle.visibleAt();
  }

  /// The native call for the handles of one operation, over all its attempts.
  private static final class NativeCall {
    private final Session session;
    private final SqsQueue queue;
    private final Operation operation;
    private final Collection<ReceiptHandle> handles;

    /// Whether the last attempt asked to follow. A handle can expire between two attempts.
    private boolean followed;

    /// Whether an attempt that failed may nevertheless have taken effect.
    private boolean uncertain;

    /// The ids that the last attempt did not find.
    private Collection<String> lost = List.of();

    NativeCall(
        Session session, SqsQueue queue, Operation operation, Collection<ReceiptHandle> handles) {
      this.session = session;
      this.queue = queue;
      this.operation = operation;
      this.handles = handles;
    }

    void execute() {
      lost = session.retry(this::attempt, true);
    }

    private Collection<String> attempt() {
      Set<String> ids = new LinkedHashSet<>();
      followed = operation.follow();
      for (ReceiptHandle handle : handles) {
        ids.add(handle.id());
        followed &= mayFollow(session, queue, handle);
      }
      try {
        return operation.visibilitySeconds().isPresent() ? extend(ids) : complete(ids);
      } catch (ReplyException e) {
        uncertain |= e.mayHaveRun();
        throw e;
      }
    }

    private List<String> complete(Set<String> ids) {
      QueueCompleteRequest request =
          QueueCompleteRequest.newBuilder()
              .setQueueName(queue.name())
              .setPartition(operation.partition())
              .setRequestTimeout(Session.CALL_TIMEOUT)
              .addAllIds(ids)
              .setPartial(true)
              .setFollow(followed)
              .build();
      String missing = session.attempt(Call.QUEUE_COMPLETE, request).getDetailsOrDefault("ids", "");
      return missing.isEmpty() ? List.of() : List.of(missing.split(","));
    }

    private List<String> extend(Set<String> ids) {
      QueueExtendRequest request =
          QueueExtendRequest.newBuilder()
              .setQueueName(queue.name())
              .setPartition(operation.partition())
              .setRequestTimeout(Session.CALL_TIMEOUT)
              .addAllIds(ids)
              .setLeaseTimeout(operation.visibilitySeconds().orElseThrow() + "s")
              .setExact(true)
              .setFollow(followed)
              .build();
      return session.attempt(Call.QUEUE_EXTEND, request).getItemsList().stream()
          .filter(QueueExtendedItem::getLost)
          // Returning a cancelled message succeeds, and ends it.
          .filter(item -> !item.getCancelled() || operation.visibilitySeconds().orElseThrow() > 0)
          .map(QueueExtendedItem::getId)
          .toList();
    }

    /// Returns null if the action on this handle counts as successful. That includes deleting a
    /// message that is gone, and ending a lease that an earlier attempt may already have ended.
    @Nullable SqsException failure(ReceiptHandle handle) {
      boolean deletes = operation.visibilitySeconds().isEmpty();
      boolean endsLease = operation.visibilitySeconds().orElse(0) == 0;
      if (!lost.contains(handle.id()) || (deletes && followed) || (endsLease && uncertain)) {
        return null;
      }
      return SqsException.invalid(
          HANDLE,
          handle.text(),
          followed
              ? "Message does not exist or is not available for visibility timeout change."
              : "The receipt handle has expired.");
    }
  }
}
