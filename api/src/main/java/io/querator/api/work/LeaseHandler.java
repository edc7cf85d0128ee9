package io.querator.api.work;

import io.querator.access.AccessRecord.ApiKey;
import io.querator.api.CallHandler;
import io.querator.api.Disconnect;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.Texts;
import io.querator.api.field.Deadlines;
import io.querator.api.field.Durations;
import io.querator.api.field.RequestTimeout;
import io.querator.client.Limits;
import io.querator.client.RefusalCode;
import io.querator.client.Text;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.service.ServedQueue;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.lease.LeaseResult;
import io.querator.service.lease.LeaseWait;
import io.querator.storage.Micros;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;

/// Handles `queue.lease`.
public record LeaseHandler(
    QueueLookup queues,
    Deadlines deadlines,
    LeaseMessages messages,
    LeaseWatch watch,
    ClusterStats clusterStats)
    implements CallHandler<QueueLeaseRequest, QueueLeaseResponse> {
  /// The client id is limited because it is stored with every lease.
  public static final int CLIENT_ID_BYTES_MAX = 2_000;

  @Override
  public QueueLeaseResponse handle(QueueLeaseRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    Duration timeout = RequestTimeout.parse(request.getRequestTimeout());
    checkNotTopic(queue);
    checkClientId(request.getClientId());
    checkBatchSize(request.getBatchSize());
    if (request.getNoWait() && timeout.isZero()) {
      timeout = ShortPoll.TIMEOUT_DEFAULT;
    } else if (request.getRequestTimeout().isEmpty()) {
      timeout = Limits.LEASE_WAIT_DEFAULT;
    }
    RequestTimeout.checkAtMostMax(timeout);
    RequestTimeout.checkAboveMin(timeout);
    Duration leaseTimeout =
        request.getLeaseTimeout().isEmpty()
            ? null
            : Durations.leaseTimeout(request.getLeaseTimeout(), Duration.ZERO);
    Waiter waiter = context.waiter(request.getClientId(), request.getBatchSize(), leaseTimeout);
    long deadline = deadlines.of(context, timeout);
    if (!request.getNoWait()) {
      try {
        return lease(queue, waiter, LeaseWait.until(deadline), context);
      } catch (ReplyException e) {
        throw explain(queue, e, deadline);
      }
    }
    ShortPoll poll = new ShortPoll(() -> clusterStats.supply(queue));
    try {
      return lease(queue, waiter, poll.until(deadline), context);
    } catch (ReplyException e) {
      throw poll.explain(e);
    }
  }

  /// Returns the error to report for a request that has waited and then ended with `refusal`. A
  /// queue is not reported as empty while one of its partitions is failing, because that partition
  /// may have items.
  ReplyException explain(ServedQueue queue, ReplyException refusal, long deadline) {
    if (!refusal.why().equals(Optional.of(RefusalCode.NO_ITEMS))) {
      return refusal;
    }
    Set<Integer> failing = clusterStats.failing(queue, deadline);
    return failing.isEmpty()
        ? refusal
        : Refusals.notExecuted(Collections.min(failing), Reason.FAILING);
  }

  /// Waits for items.
  ///
  /// @throws ReplyException if no items were leased
  QueueLeaseResponse lease(
      ServedQueue queue, Waiter waiter, LeaseWait wait, RequestContext context) {
    context.releaseBody();
    Disconnect client = context.disconnect();
    client.watch();
    try (LeaseWatch.Waiting waiting = watch.begin(queue, context)) {
      LeaseResult result =
          queue.lease(
              waiter,
              wait.notAfter(expiry(context)),
              leave -> {
                client.onDisconnect(leave);
                waiting.endBy(leave);
              });
      if (!(result instanceof LeaseResult.Answered(LeaseAnswer.Leased items))) {
        waiting.recheck();
      } else if (waiting.isEnded()) {
        queue.giveBack(GiveBack.of(items));
        waiting.recheck();
        // The caller is authorized again, but the lease has already been cancelled.
        throw Refusals.noLease(Reason.TIMEOUT);
      }
      return answer(queue, waiter, result, context);
    }
  }

  /// Returns when the caller's API key expires, as a deadline in monotonic time.
  private long expiry(RequestContext context) {
    ApiKey key = context.caller().enforced() ? context.caller().rights().key() : null;
    return key == null || key.expiresAt() == null
        ? Long.MAX_VALUE
        : Micros.of(key.expiresAt()) - deadlines.clock().jumpedMicros();
  }

  private QueueLeaseResponse answer(
      ServedQueue queue, Waiter waiter, LeaseResult result, RequestContext context) {
    return switch (result) {
      case LeaseResult.Answered(LeaseAnswer.Leased leased) -> {
        context.giveBackIfUnanswered(queue, GiveBack.of(leased));
        yield messages.unlessRunOut(queue, waiter, leased).orElseThrow(Refusals::leaseRanOut);
      }
      case LeaseResult.Answered(LeaseAnswer.RanOut()) -> throw Refusals.leaseRanOut();
      case LeaseResult.Answered(LeaseAnswer.Ended(var reason)) -> throw Refusals.noLease(reason);
      case LeaseResult.Answered(LeaseAnswer.Unknown()) -> throw Refusals.perhapsDone();
      case LeaseResult.Refused refused -> throw refusal(refused);
    };
  }

  static ReplyException refusal(LeaseResult.Refused refused) {
    return switch (refused) {
      case LeaseResult.DuplicateClient _ ->
          Refusals.invalid(
              RefusalCode.DUPLICATE_CLIENT,
              "duplicate client id; a client cannot make multiple leased requests to the same"
                  + " queue");
      case LeaseResult.Full _ -> Refusals.overloaded();
    };
  }

  static void checkNotTopic(ServedQueue queue) {
    if (queue.settings().keeping().topic()) {
      throw Refusals.invalid("queue is a topic; subscribe a queue to '" + queue.name() + "'");
    }
  }

  static void checkClientId(String id) {
    if (Text.isBlank(id)) {
      throw Refusals.invalid("invalid client id; cannot be empty");
    }
    if (Text.utf8Bytes(id) > CLIENT_ID_BYTES_MAX) {
      throw Refusals.invalid("invalid client id; cannot be greater than '2000' characters");
    }
    Texts.checkNoNul("client id", id);
  }

  static void checkBatchSize(int size) {
    if (size <= 0) {
      throw Refusals.invalid("invalid batch size; must be greater than zero");
    }
    if (size > Limits.LEASE_ITEMS_MAX) {
      throw Refusals.invalid(
          "invalid batch size; max_lease_batch_size is 1000, but " + size + " was requested");
    }
  }
}
