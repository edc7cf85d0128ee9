package io.querator.api.route;

import com.google.protobuf.Message;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.queue.IdTexts;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.PartitionKey;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// Sets the field `partition` in a call on leased items to the partition that has issued their ids,
/// so that a worker need not send it. The node that receives the call does this, and everything
/// after it, including the owner, reads that field. Thread-safe.
///
/// Ids whose partition is gone are not leased anywhere, so partition 0 reports them as lost.
public record PartitionOfIds(QueueLookup queues, int partitionsMax) {
  /// For a call whose lists consist of leased items.
  public <Q extends Message, A extends Message> CallHandler<Q, A> ofBatch(
      Address<Q> address, Function<Q, List<String>> ids, CallHandler<Q, A> handler) {
    return (request, context) -> {
      List<String> texts = ids.apply(request);
      // An owner refuses a batch that is too large only if it gets the original body.
      boolean isWhole = texts.size() == context.listed();
      return handler.handle(isWhole ? filled(address, request, texts, context) : request, context);
    };
  }

  /// For a call on one leased item.
  public <Q extends Message, A extends Message> CallHandler<Q, A> ofItem(
      Address<Q> address, Function<Q, String> id, CallHandler<Q, A> handler) {
    return (request, context) ->
        handler.handle(filled(address, request, List.of(id.apply(request)), context), context);
  }

  private <Q extends Message> Q filled(
      Address<Q> address, Q request, List<String> ids, RequestContext context) {
    Set<PartitionKey> keys = IdTexts.partitions(ids);
    int named = address.partition().applyAsInt(request);
    boolean isMalformed = keys.isEmpty() || named < 0 || named >= partitionsMax;
    if (isMalformed || context.caller().forwarded() != null) {
      return request; // The handler refuses a malformed request.
    }
    String name = address.queue().apply(request);
    ServedQueue queue = queues.find(name, context.access());
    List<Integer> issuers = indexes(queue, keys);
    if (issuers.isEmpty()) {
      // Another node may just have added the partition.
      queue = queues.findCurrent(name, context.access());
      issuers = indexes(queue, keys);
    }
    if (issuers.size() > 1) {
      throw Refusals.invalid(
          "ids is invalid; they are from partitions %d and %d, send the ids of each lease in a call of their own"
              .formatted(issuers.get(0), issuers.get(1)));
    }
    int index = issuers.isEmpty() ? 0 : issuers.getFirst();
    return index == named ? request : withPartition(request, index);
  }

  private static List<Integer> indexes(ServedQueue queue, Set<PartitionKey> keys) {
    return keys.stream()
        .flatMap(key -> Stream.ofNullable(queue.partition(key)))
        .map(PartitionSlot::index)
        .sorted()
        .toList();
  }

  @SuppressWarnings("unchecked") // A message's builder builds messages of its type.
  private static <Q extends Message> Q withPartition(Q request, int index) {
    return (Q)
        request.toBuilder()
            .setField(request.getDescriptorForType().findFieldByName("partition"), index)
            .build();
  }
}
