package io.querator.cli.demo;

import io.querator.client.QueratorClient;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueRetryItem;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.QueueSplitRequest;
import io.querator.client.message.StorageItemsFindRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The demo's workflow. A video is split into segments, which must all succeed. One segment of one
/// video dies, and succeeds once the user has retried it. Another video waits for an approval.
record DemoVideos(QueratorClient client, DemoPace pace) {
  private static final String VIDEOS = "videos.publish";
  private static final String SEGMENTS = "videos.segments";
  private static final String BROKEN = "spring-sale";
  private static final String UNAPPROVED = "press-kit";
  private static final String APPROVAL = "approval";
  private static final int PARTS = 12;
  private static final int BROKEN_PART = 7;
  private static final Duration SEGMENT_TIME = Duration.ofMillis(250);
  private static final Duration BETWEEN_VIDEOS = Duration.ofMinutes(1);

  /// Creates the queues and the first videos, and returns the steps of the workers and the
  /// producer.
  List<DemoPace.Step> begin() {
    for (String name : List.of(VIDEOS, SEGMENTS)) {
      QueueInfo.Builder queue =
          QueueInfo.newBuilder()
              .setNamespace("shop")
              .setLeaseTimeout("10s")
              .setExpireTimeout("720h")
              .setRequestedPartitions(1);
      client.createQueue(queue.setQueueName(name + ".dead").build());
      client.createQueue(
          queue
              .setQueueName(name)
              .setDeadQueue(name + ".dead")
              .setMaxAttempts(10)
              .setKeep("24h")
              .build());
    }
    produce(BROKEN);
    produce(UNAPPROVED);
    return List.of(
        this::publish,
        this::encode,
        () -> {
          pace.pause(BETWEEN_VIDEOS);
          produce("product-clip");
        });
  }

  private void produce(String title) {
    client.produce(
        QueueProduceRequest.newBuilder()
            .setQueueName(VIDEOS)
            .addItems(
                QueueProduceItem.newBuilder()
                    .setKind("publish")
                    .setAlias(title)
                    .setReference(title)
                    .setUtf8(title + ".mov"))
            .build());
  }

  private void publish() {
    for (QueueLeaseItem video : lease(VIDEOS, "publisher-1")) {
      if (video.getStep() == 0) {
        split(video);
      } else if (video.getParts().getCompleted() < PARTS) {
        reject(VIDEOS, video, "some segments are missing");
      } else if (video.getReference().equals(UNAPPROVED)) {
        publishIfApproved(video);
      } else {
        complete(VIDEOS, video, video.getReference() + ".mp4");
      }
    }
  }

  private void split(QueueLeaseItem video) {
    var _ =
        client.checkpoint(
            QueueCheckpointRequest.newBuilder()
                .setQueueName(VIDEOS)
                .setId(video.getId())
                .setName("probe")
                .setValue("{\"segments\": " + PARTS + "}")
                .build());
    QueueSplitRequest.Builder split =
        QueueSplitRequest.newBuilder()
            .setQueueName(VIDEOS)
            .setId(video.getId())
            .setRequireSuccess(true);
    for (int part = 0; part < PARTS; part++) {
      split
          .addPartsBuilder()
          .setQueueName(SEGMENTS)
          .setKind("encode")
          .setReference(video.getReference())
          .setUtf8("{\"segment\": " + part + "}");
    }
    client.split(split.build());
  }

  private void publishIfApproved(QueueLeaseItem video) {
    Optional<Checkpoint> approval =
        client
            .checkpoints(
                QueueCheckpointsRequest.newBuilder()
                    .setQueueName(VIDEOS)
                    .setId(video.getId())
                    .build())
            .getItemsList()
            .stream()
            .filter(one -> one.getSignal() && one.getName().equals(APPROVAL))
            .findFirst();
    if (approval.isEmpty()) {
      client.split(
          QueueSplitRequest.newBuilder()
              .setQueueName(VIDEOS)
              .setId(video.getId())
              .addUntil(APPROVAL)
              .build());
    } else if (approval.get().getValue().equals("false")) {
      reject(VIDEOS, video, "the video was not approved");
    } else {
      complete(VIDEOS, video, video.getReference() + ".mp4");
    }
  }

  private void encode() throws InterruptedException {
    for (QueueLeaseItem segment : lease(SEGMENTS, "encoder-1")) {
      pace.pause(SEGMENT_TIME);
      if (segment.getReference().equals(BROKEN)
          && segment.getPart() == BROKEN_PART
          && !hasDied(segment)) {
        reject(SEGMENTS, segment, "EncoderError: no space left on the scratch disk");
      } else {
        complete(SEGMENTS, segment, "segment-" + segment.getPart() + ".ts");
      }
    }
  }

  /// Asks the cluster, because a rejection can be lost when the demo kills a node.
  private boolean hasDied(QueueLeaseItem segment) {
    return client
        .findItem(
            StorageItemsFindRequest.newBuilder()
                .setQueueName(SEGMENTS)
                .setId(segment.getId())
                .build())
        .getItem()
        .getEventsList()
        .stream()
        .anyMatch(event -> event.getKind().equals("died"));
  }

  private List<QueueLeaseItem> lease(String queue, String worker) {
    return client
        .next(
            QueueNextRequest.newBuilder()
                .setQueueName(queue)
                .setClientId(worker)
                .setBatchSize(1)
                .setRequestTimeout("20s")
                .build())
        .getItemsList();
  }

  private void complete(String queue, QueueLeaseItem item, String result) {
    QueueCompleteRequest.Builder request = QueueCompleteRequest.newBuilder().setQueueName(queue);
    request.addDoneBuilder().setId(item.getId()).setResult(result);
    client.complete(request.build());
  }

  private void reject(String queue, QueueLeaseItem item, String error) {
    client.retry(
        QueueRetryRequest.newBuilder()
            .setQueueName(queue)
            .addItems(QueueRetryItem.newBuilder().setId(item.getId()).setError(error).setDead(true))
            .build());
  }
}
