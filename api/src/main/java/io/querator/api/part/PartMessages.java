package io.querator.api.part;

import io.querator.api.field.Timestamps;
import io.querator.client.message.QueuePart;
import io.querator.queue.chain.ChainReader;
import io.querator.service.join.Obstacle;
import io.querator.service.join.PartState;
import io.querator.service.join.SeenPart;
import io.querator.storage.item.ErrorCause;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.PartReport;
import io.querator.storage.state.PartResults;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts parts to the messages of the API.
final class PartMessages {
  private PartMessages() {}

  static QueuePart.Builder of(ChainReader.EndedPart ended) {
    PartReport part = ended.report();
    return QueuePart.newBuilder()
        .setPart(part.part())
        .setState((part.ending().isCompleted() ? PartState.COMPLETED : PartState.FAILED).text())
        .setResult(part.ending().result())
        .setReason(part.ending().reason())
        .setError(part.error())
        .setOrigin(part.origin())
        .setQueueName(part.queue())
        .setParts(part.parts())
        .setEndedAt(Timestamps.of(ended.at()));
  }

  static QueuePart of(SeenPart part, @Nullable Obstacle obstacle) {
    QueuePart.Builder message =
        QueuePart.newBuilder()
            .setPart(part.number())
            .setState(part.state().text())
            .setOrigin(part.origin())
            .setQueueName(part.place().queue())
            .setAttempts(part.attempts().count())
            .setClientId(part.attempts().client())
            .setProgress(part.attempts().progress())
            .setError(part.trouble().error())
            .setReason(part.trouble().reason())
            .setDeadQueue(part.trouble().deadQueue())
            .setParts(part.parts())
            .setObstacle(obstacle == null ? "" : obstacle.text());
    if (part.since() != 0) {
      message.setSince(Timestamps.of(part.since()));
    }
    if (part.until() != 0) {
      message.setUntil(Timestamps.of(part.until()));
    }
    return message.build();
  }

  /// Converts an ended part for a search, in which a cancelled part has a state of its own.
  ///
  /// @param brief whether to reduce the error to its cause
  static QueuePart withoutResult(ChainReader.EndedPart ended, boolean brief) {
    QueuePart.Builder part = of(ended).clearResult();
    if (part.getReason().equals(PartState.CANCELLED.text())) {
      part.setState(PartState.CANCELLED.text());
    }
    return (brief ? part.setError(ErrorCause.of(part.getError())) : part).build();
  }

  /// Converts the parts of a row that has not been read, and that has only completed parts.
  static List<QueuePart> completed(ItemHead row) {
    QueuePart.Builder part =
        QueuePart.newBuilder()
            .setState(PartState.COMPLETED.text())
            .setEndedAt(Timestamps.of(row.placedAt()));
    return PartResults.parts(row).mapToObj(number -> part.setPart(number).build()).toList();
  }
}
