package io.querator.api.queue;

import io.querator.api.CallAccess;
import io.querator.api.field.FlowFields;
import io.querator.api.field.KeepFields;
import io.querator.api.field.Timestamps;
import io.querator.api.push.PushDefinitions;
import io.querator.api.push.PushHandlers;
import io.querator.client.GoDuration;
import io.querator.client.message.PartitionInfo;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuePaused;
import io.querator.service.ServedQueue;
import io.querator.service.routing.QueueView;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Pause;
import io.querator.storage.catalog.QueueRecord;

/// Converts queue definitions to API messages.
public final class QueueInfos {
  private QueueInfos() {}

  /// Converts a definition for a response, which shows the paths of push URLs only to a caller who
  /// may change them.
  public static QueueInfo of(ServedQueue queue, CallAccess access) {
    return of(queue.view(), access);
  }

  static QueueInfo of(QueueView view, CallAccess access) {
    QueueRecord record = view.record();
    QueueInfo info =
        of(record).toBuilder()
            .setExpireTimeout(GoDuration.format(view.settings().expireTimeout()))
            .build();
    return !info.hasPush() || PushHandlers.mayPut(access, record.namespace(), record.name())
        ? info
        : info.toBuilder().setPush(PushDefinitions.withoutPaths(info.getPush())).build();
  }

  public static QueueInfo of(QueueRecord record) {
    QueueDefinition definition = record.definition();
    QueueInfo.Builder info =
        QueueInfo.newBuilder()
            .setQueueName(record.name())
            .setCreatedAt(Timestamps.of(record.createdAt()))
            .setUpdatedAt(Timestamps.of(record.updatedAt()))
            .setLeaseTimeout(GoDuration.format(definition.leaseTimeout()))
            .setExpireTimeout(GoDuration.format(definition.expireTimeout()))
            .setRequestedPartitions(definition.partitions())
            .setNamespace(record.namespace());
    if (!definition.deadQueue().isEmpty() || definition.dropsDead()) {
      info.setDeadQueue(definition.deadQueue());
    }
    if (!definition.reference().isEmpty()) {
      info.setReference(definition.reference());
    }
    if (definition.maxAttempts() > 0) {
      info.setMaxAttempts(definition.maxAttempts());
    }
    for (PartitionRecord partition : record.partitions()) {
      info.addPartitions(PartitionInfo.newBuilder().setPartition(partition.index()));
    }
    RetryRules.write(definition.retries(), info);
    FlowFields.write(definition.flow(), info);
    KeepFields.write(definition.keeping(), info);
    OptionFields.write(definition.options(), info);
    if (definition.push() != null) {
      info.setPush(PushDefinitions.message(record.name(), definition.push()));
    }
    Pause pause = definition.pause();
    if (!pause.equals(Pause.NONE)) {
      info.setPaused(paused(pause));
    }
    return info.build();
  }

  /// Converts the pause settings of a paused queue.
  public static QueuePaused paused(Pause pause) {
    return QueuePaused.newBuilder()
        .setLease(pause.lease())
        .setProduce(pause.produce())
        .setNote(pause.note())
        .build();
  }
}
