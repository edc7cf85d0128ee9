package io.querator.client.internal.client;

import io.querator.client.GoDuration;
import io.querator.client.Outcome;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.internal.transport.Failures;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Reply;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Splits the request timeout of a produce into parts that double in length, with one call each.
/// Otherwise a hung node would use up the whole timeout while all callers of the producer wait.
///
/// With [io.querator.client.ClientSettings#failFast], it gives up after a part in which no node
/// could be reached. Used by the producer's thread only.
final class ProduceCalls {
  /// The first part is a twelfth: 5 s of the default minute.
  private static final int FIRST_PART = 12;

  private static final Duration PART_MIN = Duration.ofSeconds(1);

  /// The first part of a call that follows one which found no node, so that a line of callers does
  /// not wait for a whole part each.
  private static final Duration PART_IN_OUTAGE = Duration.ofMillis(100);

  private final QueratorClient client;
  private final @Nullable QueuesPutRequest declaration;
  private long outageEndsNanos = System.nanoTime();

  ProduceCalls(QueratorClient client, @Nullable QueuesPutRequest declaration) {
    this.declaration = declaration;
    this.client = client;
  }

  /// @throws QueratorException whose outcome is unknown if that of any part was
  Reply produce(QueueProduceRequest.Builder request) {
    try {
      return produceInParts(request);
    } catch (QueratorException e) {
      if (declaration == null || !e.is(RefusalCode.NO_QUEUE)) {
        throw e;
      }
      createQueue(declaration, e);
      return produceInParts(request);
    }
  }

  private void createQueue(QueuesPutRequest queue, QueratorException missing) {
    try {
      client.putQueue(queue.toBuilder().setCreateOnly(true).build());
    } catch (QueratorException e) {
      if (!e.is(RefusalCode.QUEUE_EXISTS)) {
        throw Failures.isOfAccess(e) ? missing : new QueratorException(e, missing.outcome());
      }
    }
  }

  private Reply produceInParts(QueueProduceRequest.Builder request) {
    if (request.getIdempotencyKey().isEmpty()) {
      if (!client.settings().keys()) {
        return client.produceWithIds(request.build());
      }
      request.setIdempotencyKey(client.newIdempotencyKey(request.getQueueName()));
    }
    long begunNanos = System.nanoTime();
    Duration timeout = client.settings().requestTimeout();
    Duration left = timeout;
    Outcome outcome = Outcome.NOT_EXECUTED;
    Duration first = begunNanos - outageEndsNanos < 0 ? PART_IN_OUTAGE : firstPart(timeout);
    for (Duration part = first; ; part = part.multipliedBy(2)) {
      boolean last = part.compareTo(left) >= 0;
      try {
        Reply reply =
            client.produceWithIds(
                request.setRequestTimeout(GoDuration.format(last ? left : part)).build());
        outageEndsNanos = begunNanos;
        return reply;
      } catch (QueratorException e) {
        outcome = e.outcome() == Outcome.UNKNOWN ? Outcome.UNKNOWN : outcome;
        left = timeout.minusNanos(System.nanoTime() - begunNanos);
        if (e.isUnreachable() && client.settings().failFast()) {
          outageEndsNanos = System.nanoTime() + PART_MIN.toNanos();
          throw new QueratorException(e, outcome);
        }
        if (last || left.compareTo(PART_MIN) < 0 || !Failures.isPassing(e) || client.isClosed()) {
          throw new QueratorException(e, outcome);
        }
      }
    }
  }

  private static Duration firstPart(Duration timeout) {
    return Duration.ofMillis(Math.max(PART_MIN.toMillis(), timeout.toMillis() / FIRST_PART));
  }
}
