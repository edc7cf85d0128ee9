package io.querator.client.work;

import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartsRequest;
import io.querator.client.message.QueuePartsResponse;
import java.util.List;
import java.util.Set;

/// Cancels the parts of the failed job `id`, for [Failed#cancelParts].
record FailedParts(JobStore handler, String queue, String id) {
  /// A part in one of these states is not running, and does not start by itself.
  private static final Set<String> AT_REST =
      Set.of("dead", "missing", "reporting", "cancelled", "completed");

  private static final long PAUSE_MILLIS_MIN = 50;
  private static final long PAUSE_MILLIS_MAX = 2_000;

  void cancel() throws InterruptedException {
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
    requireNone(handler.client().cancel(request.build()).getSkippedQueuesList(), "queue.cancel");
    for (long pause = PAUSE_MILLIS_MIN; mayRun(); pause = Math.min(2 * pause, PAUSE_MILLIS_MAX)) {
      // queue.parts does not wait for a change, so it is polled.
      Thread.sleep(pause);
    }
  }

  private boolean mayRun() {
    var request = QueuePartsRequest.newBuilder().setQueueName(queue).setId(id).setOpen(true);
    while (true) {
      QueuePartsResponse page = handler.client().parts(request.build());
      requireNone(page.getSkippedQueuesList(), "queue.stats");
      if (page.getItemsCount() == 0) {
        return false;
      }
      if (!page.getItemsList().stream().map(QueuePart::getState).allMatch(AT_REST::contains)) {
        return true;
      }
      request.setPivot(page.getItems(page.getItemsCount() - 1).getPart() + 1);
    }
  }

  private static void requireNone(List<String> skipped, String permission) {
    if (!skipped.isEmpty()) {
      throw new IllegalStateException(
          "parts may still be running, because the API key lacks %s for %s"
              .formatted(permission, String.join(", ", skipped)));
    }
  }
}
