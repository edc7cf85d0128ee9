package io.querator.client.internal.steps;

import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.ReplyCode;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueueCheckpointsResponse;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartsRequest;
import io.querator.client.work.Item;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// The state that the nodes store for the leased item `id`.
///
/// @param releases see [Item#releases]
public record RemoteJobStore(
    QueratorClient client,
    String queue,
    String id,
    int releases,
    QueueTimes.Cache cache,
    StepBatcher.Lane steps)
    implements JobStore {
  /// Short enough to try another node soon if one hangs.
  private static final String WRITE_TIMEOUT = "10s";

  @Override
  public List<QueuePart> parts(int pivot) {
    return client
        .parts(QueuePartsRequest.newBuilder().setQueueName(queue).setId(id).setPivot(pivot).build())
        .getItemsList();
  }

  @Override
  public List<Checkpoint> checkpoints() {
    return list(false);
  }

  @Override
  public List<Checkpoint> failedCheckpoints() throws GoneException {
    try {
      return list(true);
    } catch (QueratorException e) {
      if (e.isFromNode() && e.code() == ReplyCode.BAD_REQUEST.code()) {
        throw new GoneException(e.getMessage());
      }
      throw e;
    }
  }

  private List<Checkpoint> list(boolean ofFailedJob) {
    List<Checkpoint> all = new ArrayList<>();
    QueueCheckpointsRequest.Builder request =
        QueueCheckpointsRequest.newBuilder()
            .setQueueName(queue)
            .setId(id)
            .setOfFailedJob(ofFailedJob);
    do {
      QueueCheckpointsResponse page = client.checkpoints(request.build());
      all.addAll(page.getItemsList());
      request.setPivot(page.getNext());
    } while (!request.getPivot().isEmpty());
    return all;
  }

  @Override
  public Checkpoint write(QueueCheckpointRequest request) {
    if (client.isClosed()) {
      throw new IllegalStateException(
          "the checkpoint cannot be stored, because the client is closed");
    }
    return steps.write(
        request.toBuilder()
            .setQueueName(queue)
            .setId(id)
            .setReleases(releases)
            .setRequestTimeout(WRITE_TIMEOUT)
            .build());
  }

  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public QueueTimes times() {
    return cache.get();
  }
}
