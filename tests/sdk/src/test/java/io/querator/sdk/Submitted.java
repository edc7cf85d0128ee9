package io.querator.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.QueratorClient;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.task.Job;
import io.querator.client.task.JobState;
import java.util.List;

/// A job that a scenario has produced into a queue that is [keeping][TestQueue#keeping].
record Submitted(QueratorClient client, String queue, String id) {
  Job<Object> handle() {
    return Job.withId(client, queue, id, Object.class);
  }

  StorageItem awaitState(JobState state) {
    return Patience.await().until(handle()::status, status -> status.state() == state).item();
  }

  List<String> checkpointNames() {
    return client
        .checkpoints(QueueCheckpointsRequest.newBuilder().setQueueName(queue).setId(id).build())
        .getItemsList()
        .stream()
        .map(Checkpoint::getName)
        .toList();
  }

  /// Waits until the job has died, and redrives it.
  void redrive(QueueRedriveRequest.Builder options) {
    awaitState(JobState.DEAD);
    assertThat(
            client
                .redrive(options.setDeadQueue(queue + "-dead").addIds(id).build())
                .getNotFoundList())
        .isEmpty();
  }
}
