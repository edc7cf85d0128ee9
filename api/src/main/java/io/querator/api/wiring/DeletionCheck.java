package io.querator.api.wiring;

import com.google.protobuf.Message;
import io.querator.api.CallFilter;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.ReplyException;
import io.querator.client.Call;
import io.querator.client.Outcome;
import io.querator.client.RefusalCode;
import java.time.Duration;
import java.util.stream.Stream;

/// Lets a call report that its queue was deleted only if the catalogue confirms that.
///
/// A drained partition ends in the same way as the partitions of a deleted queue, and its owner
/// knows of that before the other nodes do. A call that meets such a partition can be repeated.
///
/// @param outer the filter that is applied around this one
record DeletionCheck(QueueLookup queues, CallFilter outer) implements CallFilter {
  private static final Duration CATALOGUE = Duration.ofSeconds(2);

  @Override
  public <Q extends Message, A extends Message> CallHandler<Q, A> around(
      Call<Q, A> call, CallHandler<Q, A> handler) {
    return outer.around(
        call,
        (request, context) -> {
          try {
            return handler.handle(request, context);
          } catch (ReplyException e) {
            throw e.saysDeleted() && mayExist(queueName(request)) ? partitionDropped(e) : e;
          }
        });
  }

  /// Returns the empty string for a call that is not about one queue.
  private static String queueName(Message request) {
    return Stream.of("queueName", "deadQueue")
        .flatMap(name -> Stream.ofNullable(request.getDescriptorForType().findFieldByName(name)))
        .findFirst()
        .map(field -> (String) request.getField(field))
        .orElse("");
  }

  private boolean mayExist(String queue) {
    return queue.isEmpty()
        || (queues.queues().find(queue) != null
            && (!queues.catchUp(CATALOGUE) || queues.queues().find(queue) != null));
  }

  private static ReplyException partitionDropped(ReplyException cause) {
    return ReplyException.retry(
        RefusalCode.MOVED,
        "partition not found; a partition of the queue has just been dropped, retry again",
        cause.mayHaveRun() ? Outcome.UNKNOWN : Outcome.NOT_EXECUTED);
  }
}
