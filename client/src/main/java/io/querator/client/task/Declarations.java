package io.querator.client.task;

import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.client.http.HttpSender;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.work.Worker;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Declares queues and schedules when a worker starts.
record Declarations(QueratorClient client) {
  private static final System.Logger LOG = System.getLogger(Worker.class.getPackageName());
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  void declare(Collection<QueuesPutRequest> queues, List<Task<?, ?>> tasks) {
    for (QueuesPutRequest queue : queues) {
      String name = queue.getQueueName();
      List<Task<?, ?>> limited =
          tasks.stream().filter(task -> task.queue().equals(name) && task.maxAttempts > 0).toList();
      checkAttempts(limited, queue.getMaxAttempts());
      call("declare the queue '" + name + "'", () -> client.putQueue(queue));
      if (!limited.isEmpty()) {
        QueuesInfoRequest info = QueuesInfoRequest.newBuilder().setQueueName(name).build();
        call(
            "read max_attempts of the queue '" + name + "'",
            () -> checkAttempts(limited, client.queueInfo(info).getMaxAttempts()));
      }
    }
    for (Task<?, ?> task : tasks) {
      task.schedule()
          .ifPresent(schedule ->
              call("declare the schedule of " + task, () -> client.putSchedule(schedule)));
    }
  }

  /// @param limit zero for none
  private static void checkAttempts(List<Task<?, ?>> tasks, int limit) {
    for (Task<?, ?> task : tasks) {
      if (limit > 0 && task.maxAttempts > limit) {
        throw new IllegalStateException(
            "%s has maxAttempts %s, but the queue allows only %s; raise the queue's max_attempts"
                .formatted(task, task.maxAttempts, limit));
      }
    }
  }

  private void call(String purpose, Runnable call) {
    while (true) {
      try {
        call.run();
        return;
      } catch (QueratorException e) {
        boolean skipped = e.is(RefusalCode.NO_PERMISSION) || e.is(RefusalCode.NO_QUEUE);
        if (!skipped && !isTemporary(e)) {
          throw e;
        }
        LOG.log(
            System.Logger.Level.WARNING,
            "cannot "
                + purpose
                + (skipped ? "; continuing: " : "; trying again: ")
                + String.valueOf(e.getMessage()).replaceAll("\\p{Cc}+", " "));
        if (skipped) {
          return;
        }
        LockSupport.parkNanos(RETRY_PAUSE.toNanos());
      }
    }
  }

  private boolean isTemporary(QueratorException failure) {
    return !client.isClosed()
        && !Thread.currentThread().isInterrupted()
        && !HttpSender.isUntrusted(failure)
        && (!failure.isFromNode()
            || failure.code() == ReplyCode.RETRY_REQUEST.code()
            || failure.is(RefusalCode.STOPPING));
  }
}
