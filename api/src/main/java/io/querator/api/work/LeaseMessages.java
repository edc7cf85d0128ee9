package io.querator.api.work;

import com.google.protobuf.Timestamp;
import com.google.protobuf.UnsafeByteOperations;
import io.querator.api.field.Timestamps;
import io.querator.client.GoDuration;
import io.querator.client.MessageId;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.queue.IdTexts;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.LeasedItem;
import io.querator.queue.time.NodeClock;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.service.ServedQueue;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemExtra;
import java.util.Optional;

/// Converts leases to API messages.
public record LeaseMessages(NodeClock clock) {
  /// Returns the response for a lease. If the lease has run out, gives it back and returns empty.
  Optional<QueueLeaseResponse> unlessRunOut(
      ServedQueue queue, Waiter request, LeaseAnswer.Leased leased) {
    // The check and `lease_left` share one reading, because the node can freeze between two.
    long now = Micros.of(clock.instant());
    if (request.hasRunOut(leased, now)) {
      queue.giveBack(GiveBack.of(leased));
      return Optional.empty();
    }
    boolean usesSqs = !queue.record().definition().options().sqs().isEmpty();
    QueueLeaseResponse.Builder answer =
        QueueLeaseResponse.newBuilder().setQueueName(queue.name()).setPartition(leased.partition());
    answer.setCancellable(true);
    boolean keeps = queue.settings().keeping().keeps();
    IdTexts ids = new IdTexts();
    String left = duration(leased.endsAt() - now);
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

      ItemExtra extra = item.extra();
      ItemFields.copy(extra, message);
      if (keeps || extra.usesCheckpoints()) {
        message.setHasCheckpoints(extra.chain().hadCheckpoints()).setCanLoop(true);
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
      message.setCreatedAt(times.createdAt());
      answer.addItems(message);
    }
    return Optional.of(answer.build());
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
    return duration(deadline - clock.jumpedMicros() - Micros.of(clock.instant()));
  }

  private static String duration(long micros) {
    return GoDuration.format(Micros.duration(Math.max(0, micros)));
  }
}
