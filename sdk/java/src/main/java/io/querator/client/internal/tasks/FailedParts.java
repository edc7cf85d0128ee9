package io.querator.client.internal.tasks;

import io.querator.client.internal.steps.JobStore;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueCancelResponse;
import io.querator.client.work.Failed;
import io.querator.client.work.Reject;

/// Cancels the parts of the failed job `id`, for [Failed#cancelParts].
public record FailedParts(JobStore handler, String queue, String id) {
  private static final long PAUSE_MILLIS_MIN = 50;
  private static final long PAUSE_MILLIS_MAX = 2_000;

  public void cancel() throws InterruptedException {
    for (long pause = PAUSE_MILLIS_MIN;
        cancelOnce().getPartsOpen();
        pause = Math.min(2 * pause, PAUSE_MILLIS_MAX)) {
      // queue.cancel does not wait for the parts, so it is polled.
      Thread.sleep(pause);
    }
  }

  private QueueCancelResponse cancelOnce() {
    try {
      handler.failedCheckpoints(); // After a redrive, the cancel would stop the job itself.
    } catch (JobStore.GoneException e) {
      throw new Reject("cannot cancel the parts of the failed job: " + e.getMessage(), e);
    }
    var request =
        QueueCancelRequest.newBuilder()
            .setQueueName(queue)
            .addIds(id)
            .setCancelParts(true)
            .setReason("its workflow has failed");
    QueueCancelResponse response = handler.client().cancel(request.build());
    if (response.getSkippedQueuesCount() > 0) {
      throw new IllegalStateException(
          "parts may still be running, because the API key lacks queue.cancel for "
              + String.join(", ", response.getSkippedQueuesList()));
    }
    return response;
  }
}
