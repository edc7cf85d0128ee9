package io.querator.client.internal.worker;

import io.querator.client.Call;
import io.querator.client.QueratorException;
import io.querator.client.internal.transport.QueueCalls;
import io.querator.client.internal.transport.Queues;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuesInfoRequest;
import java.time.Duration;
import java.util.function.IntSupplier;

/// Supplies the highest attempt that a worker prefetches by default, which is 0 for none. A
/// prefetched item counts against its queue's limits, and loses an attempt if the worker is killed.
///
/// It reads the queues' limits in the background, when it is asked and at most once a minute. Owned
/// by the [WorkLoop].
public final class PrefetchRule implements IntSupplier {
  private static final int SPARE_ATTEMPTS = 2;
  private static final Duration KEPT = Duration.ofMinutes(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Mailbox mailbox;
  private final Queues queues;
  private final int handlersAttempts;
  private long readAgainAt;
  private int attemptMax;

  /// @param handlersAttempts the lowest [AttemptLimit] of the worker's handlers
  public PrefetchRule(Mailbox mailbox, Queues queues, int handlersAttempts) {
    this.mailbox = mailbox;
    this.queues = queues;
    this.handlersAttempts = handlersAttempts;
  }

  @Override
  public int getAsInt() {
    if (mailbox.now() >= readAgainAt) {
      readAgainAt = mailbox.after(KEPT);
      mailbox.run(() -> {
        int attempts =
            queues.all().stream()
                .mapToInt(PrefetchRule::attempts)
                .reduce(handlersAttempts, Math::min);
        return () -> attemptMax = Math.max(attempts - SPARE_ATTEMPTS, 0);
      });
    }
    return attemptMax;
  }

  /// Returns 0 for a queue that has limits, or may have them.
  private static int attempts(QueueCalls calls) {
    QueuesInfoRequest request = QueuesInfoRequest.newBuilder().setQueueName(calls.queue()).build();
    QueueInfo info;
    try {
      info = calls.client().call(Call.QUEUES_INFO, request, TIMEOUT);
    } catch (QueratorException e) {
      // A worker does not need the permission for this call, and its leases report any other error.
      return 0;
    }
    QueueFlow flow = info.getFlow();
    if (flow.getMaxLeased() > 0 || flow.getRate() > 0 || flow.getTenantsCount() > 0) {
      return 0;
    }
    return info.getMaxAttempts() == 0 ? AttemptLimit.NONE : info.getMaxAttempts();
  }
}
