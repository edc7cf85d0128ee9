package io.querator.node.peer;

import io.querator.node.peer.message.Wire;
import io.querator.service.clusterstats.QueueActivity;
import io.querator.service.stats.WorkHistory;
import io.querator.service.stats.WorkHistory.Point;
import io.querator.service.stats.WorkHistory.Reach;
import io.querator.service.storage.StorageTrouble;
import java.time.Duration;

/// Converts queue activity and storage problems to and from the messages of `peer.proto`.
final class ActivityCodec {
  private ActivityCodec() {}

  static Wire.ActivityRequest request(String queue, Reach reach) {
    return Wire.ActivityRequest.newBuilder()
        .setQueue(queue)
        .setHours(reach == Reach.SIX_HOURS)
        .build();
  }

  static Reach reach(Wire.ActivityRequest message) {
    return message.getHours() ? Reach.SIX_HOURS : Reach.FIVE_MINUTES;
  }

  static Wire.ActivityAnswer message(QueueActivity activity) {
    return Wire.ActivityAnswer.newBuilder()
        .addAllHistory(activity.history().points().stream().map(ActivityCodec::message).toList())
        .putAllCommitNanos(activity.commitNanos())
        .addAllWaitingClients(activity.waitingClients())
        .build();
  }

  private static Wire.WorkPoint message(Point point) {
    return Wire.WorkPoint.newBuilder()
        .setProduced(point.produced())
        .setCompleted(point.completed())
        .setFailed(point.failed())
        .setWaiting(point.waiting())
        .setOldestSeconds(point.oldestSeconds())
        .build();
  }

  static Wire.StorageTrouble message(StorageTrouble trouble) {
    return Wire.StorageTrouble.newBuilder()
        .setKind(trouble.kind())
        .setStorage(trouble.storage())
        .setMillis(trouble.amount().toMillis())
        .build();
  }

  static QueueActivity activity(Wire.ActivityAnswer message) {
    return new QueueActivity(
        WorkHistory.of(message.getHistoryList().stream().map(ActivityCodec::point).toList()),
        message.getCommitNanosMap(),
        message.getWaitingClientsList());
  }

  private static Point point(Wire.WorkPoint message) {
    return new Point(
        message.getProduced(),
        message.getCompleted(),
        message.getFailed(),
        message.getWaiting(),
        message.getOldestSeconds());
  }

  static StorageTrouble trouble(Wire.StorageTrouble message) {
    return new StorageTrouble(
        message.getKind(), message.getStorage(), Duration.ofMillis(message.getMillis()));
  }
}
