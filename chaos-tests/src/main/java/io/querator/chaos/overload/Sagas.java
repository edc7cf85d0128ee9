package io.querator.chaos.overload;

import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueSignalRequest;
import io.querator.client.message.QueueSplitRequest;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/// Writes, repeats and lists checkpoints and signals of the largest size, many at a time. Safe for
/// use by many threads.
record Sagas(Api api, Crowd crowd) {
  private static final int VALUE_BYTES = 64 << 10;
  private static final int STEPS = 48;
  private static final int READERS = 40;

  /// Runs one job until it waits, and then cancels it.
  void run(Dice dice) throws InterruptedException {
    api.produceUntracked(Queues.SAGAS, List.of(dice.payload(100)));
    for (QueueLeaseItem job : api.lease(Queues.SAGAS, 1).getItemsList()) {
      List<Action> writes =
          IntStream.range(0, STEPS)
              .mapToObj(step -> new Action("checkpoint", _ -> step(job, "step " + step)))
              .toList();
      together(writes, dice);
      together(Collections.nCopies(READERS, new Action("list checkpoints", _ -> list(job))), dice);
      together(Collections.nCopies(READERS, new Action("signal", _ -> signal(job))), dice);
      api.client()
          .split(
              QueueSplitRequest.newBuilder()
                  .setQueueName(Queues.SAGAS)
                  .setId(job.getId())
                  .addUntil("never")
                  .build());
      api.client()
          .cancel(
              QueueCancelRequest.newBuilder()
                  .setQueueName(Queues.SAGAS)
                  .addIds(job.getOrigin())
                  .build());
    }
  }

  private void together(List<Action> actions, Dice dice) throws InterruptedException {
    for (Future<?> call : actions.stream().map(action -> crowd.start(action, dice)).toList()) {
      try {
        call.get();
      } catch (ExecutionException e) {
        throw new IllegalStateException("a client has failed", e);
      }
    }
  }

  /// The second request is tiny, but its response has the stored value.
  private void step(QueueLeaseItem job, String name) {
    var request =
        QueueCheckpointRequest.newBuilder()
            .setQueueName(Queues.SAGAS)
            .setId(job.getId())
            .setName(name);
    check(api.client().checkpoint(request.setValue(value(name)).build()));
    check(api.client().checkpoint(request.clearValue().build()));
  }

  private void signal(QueueLeaseItem job) {
    check(
        api.client()
            .signal(
                QueueSignalRequest.newBuilder()
                    .setQueueName(Queues.SAGAS)
                    .setId(job.getOrigin())
                    .setName("approval")
                    .setValue(value("approval"))
                    .build()));
  }

  private void list(QueueLeaseItem job) {
    var request =
        QueueCheckpointsRequest.newBuilder().setQueueName(Queues.SAGAS).setId(job.getOrigin());
    api.client().checkpoints(request.build()).getItemsList().forEach(Sagas::check);
  }

  /// One character outside Latin-1 doubles the size of a Java string.
  private static String value(String name) {
    return "€" + new Dice(name.hashCode()).text(VALUE_BYTES - 3);
  }

  private static void check(Checkpoint stored) {
    if (!stored.getValue().equals(value(stored.getName()))) {
      throw new IllegalStateException("the checkpoint '" + stored.getName() + "' has changed");
    }
  }
}
