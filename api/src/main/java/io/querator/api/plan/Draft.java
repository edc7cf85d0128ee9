package io.querator.api.plan;

import io.querator.api.CallAccess;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.quota.Quotas;
import io.querator.client.Permission;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueRecord;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The queues as they would be after the puts that have been planned so far. Only the request's
/// thread uses it.
public final class Draft {
  private final QueueLookup stored;
  private final QueueDefinitions definitions;
  private final InstantSource calendar;
  private final Quotas quotas;
  private final Map<String, QueueRecord> changed = new HashMap<>();
  private final Map<String, Integer> newByNamespace = new HashMap<>();
  private int newQueues;
  private int newPartitions;

  Draft(QueueLookup stored, QueueDefinitions definitions, InstantSource calendar, Quotas quotas) {
    this.stored = stored;
    this.definitions = definitions;
    this.calendar = calendar;
    this.quotas = quotas;
  }

  /// Returns the queue or null, without checking a permission.
  public @Nullable QueueRecord find(String name) {
    ServedQueue queue = stored.queues().find(name);
    return changed.containsKey(name) || queue == null ? changed.get(name) : queue.record();
  }

  /// Like [QueueLookup#existing].
  public QueueRecord existing(String name, CallAccess access) {
    access.checkName(name);
    QueueRecord queue = find(name);
    if (queue == null) {
      throw Refusals.noSuchQueue(name);
    }
    access.check(queue.namespace(), name);
    return queue;
  }

  /// Like [QueueLookup#target].
  public QueueRecord target(String field, String name, CallAccess access) {
    QueueRecord queue = changed.get(name);
    if (queue == null) {
      return stored.target(field, name, access, false).record();
    }
    access.check(Permission.QUEUE_PRODUCE, queue.namespace(), name);
    return queue;
  }

  /// Adds or changes a queue, and returns it.
  ///
  /// @throws io.querator.api.ReplyException if there would be too many queues or partitions
  public QueueRecord put(String name, String namespace, QueueDefinition definition) {
    QueueRecord before = find(name);
    int queues = newQueues + (before == null ? 1 : 0);
    int partitions =
        newPartitions
            + Math.max(
                0,
                definition.partitions() - (before == null ? 0 : before.definition().partitions()));
    Refusals.changed(name, definitions.roomFor(queues, partitions), "");
    if (before == null) {
      quotas.checkQueues(namespace, newByNamespace.getOrDefault(namespace, 0) + 1);
      newByNamespace.merge(namespace, 1, Integer::sum);
    }
    newQueues = queues;
    newPartitions = partitions;
    QueueRecord after =
        before == null ? newRecord(name, namespace, definition) : before.with(definition);
    changed.put(name, after);
    return after;
  }

  /// The record has only partition 0, whose key identifies the target of a subscription.
  private QueueRecord newRecord(String name, String namespace, QueueDefinition definition) {
    Instant now = calendar.instant();
    PartitionRecord first =
        new PartitionRecord(0, new PartitionKey(newQueues), "", PartitionRecord.State.ACTIVE);
    return new QueueRecord(name, 0, namespace, now, now, definition, List.of(first), 1, now);
  }
}
