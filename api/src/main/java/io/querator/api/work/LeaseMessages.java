package io.querator.api.work;

import com.google.protobuf.Timestamp;
import com.google.protobuf.UnsafeByteOperations;
import io.querator.api.RequestContext;
import io.querator.api.field.Timestamps;
import io.querator.client.GoDuration;
import io.querator.client.MessageId;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.cluster.Release;
import io.querator.queue.IdTexts;
import io.querator.queue.LeasedItem;
import io.querator.queue.time.NodeClock;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.service.ServedQueue;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemExtra;
import java.util.function.Predicate;

/// Converts leases to API messages.
///
/// @param clusterSupports whether all nodes of the cluster have the features of a release
public record LeaseMessages(NodeClock clock, Predicate<Release> clusterSupports) {
  QueueLeaseResponse of(
      ServedQueue queue, Waiter request, LeaseAnswer.Leased leased, RequestContext context) {
    boolean usesSqs = !queue.record().definition().options().sqs().isEmpty();
    QueueLeaseResponse.Builder answer =
        QueueLeaseResponse.newBuilder().setQueueName(queue.name()).setPartition(leased.partition());
    boolean supported = context.optionalFields() && clusterSupports.test(Release.V0_4);
    answer.setCancellable(supported);
    boolean keeps = queue.settings().keeping().keeps();
    boolean canLoop = supported && clusterSupports.test(Release.V0_5);
    IdTexts ids = new IdTexts();
    String left = context.optionalFields() ? leftUntil(leased.endsAt()) : "";
    Times times = null;
    for (LeasedItem item : leased.items()) {
      times = times != null && times.fit(item) ? times : times(item);
      QueueLeaseItem.Builder message =
          QueueLeaseItem.newBuilder()
              .setEncoding(item.content().encoding())
              .setKind(item.content().kind())
              .setReference(item.content().reference())
              .setId(ids.of(item.id()))
              .setAttempts(item.attempts())
              .setLeaseDeadline(times.deadline())
              .setBytes(UnsafeByteOperations.unsafeWrap(item.content().payload()));
      if (context.optionalFields()) {
        ItemExtra extra = item.extra();
        ItemFields.copy(extra, message);
        if (supported && (keeps || extra.usesCheckpoints())) {
          message.setHasCheckpoints(extra.chain().hadCheckpoints()).setCanLoop(canLoop);
          message.setLastAttempt(queue.settings().isLastAttempt(item.attempts()));
        }
        message.setLeaseLeft(left);
        if (usesSqs || message.getAttributesCount() > 0) {
          message.setMessageId(MessageId.of(message.getOrigin()));
        }
        if (request.leaseTimeout() != null && !message.hasFirstLeasedAt()) {
          message.setFirstLeasedAt(
              Timestamps.of(item.deadline() - Micros.of(request.leaseTimeout())));
        }
        if (item.createdAt() != 0) {
          message.setCreatedAt(times.createdAt());
        }
      }
      answer.addItems(message);
    }
    return answer.build();
  }

  /// The converted times of `first`, which are reused for the following items that have the same
  /// times.
  private record Times(LeasedItem first, Timestamp deadline, Timestamp createdAt) {
    boolean fit(LeasedItem item) {
      return item.deadline() == first.deadline() && item.createdAt() == first.createdAt();
    }
  }

  private static Times times(LeasedItem item) {
    return new Times(item, Timestamps.of(item.deadline()), Timestamps.of(item.createdAt()));
  }

  /// Returns the time until `deadline` by this node's calendar, as a duration string.
  String left(long deadline) {
    return leftUntil(deadline - clock.jumpedMicros());
  }

  /// Like [#left], for a time of the monotonic clock.
  private String leftUntil(long endsAt) {
    long micros = Math.max(0, endsAt - Micros.of(clock.instant()));
    return GoDuration.format(Micros.duration(micros));
  }
}
