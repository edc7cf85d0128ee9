package io.querator.api.queue;

import io.querator.api.CallAccess;
import io.querator.api.Caller;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.client.Permission;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome.Reason;
import io.querator.service.ServedQueue;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.routing.PartitionReport;
import io.querator.service.stats.QueueStats;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.item.Position;
import java.math.BigInteger;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// Gives a connector read access to the definitions and item counts of queues. Thread-safe.
///
/// The native calls that return these need the permission `queue.stats`, which also reveals
/// payloads. A connector must read a queue's settings for callers that may only produce or lease,
/// so these methods check the permission that the connector names, or accept any permission for the
/// queue. As in native calls, a caller who could not use a queue does not learn whether it exists.
public final class QueueDirectory {
  private static final List<Permission> QUEUE_PERMISSIONS =
      Arrays.stream(Permission.values()).filter(one -> one.text().startsWith("queue.")).toList();

  private final QueueLookup queues;
  private final ClusterStats clusterStats;
  private final InstantSource calendar;

  /// The numbers of a queue's items, by state.
  public record Counts(long waiting, long leased, long scheduled) {}

  public QueueDirectory(QueueLookup queues, ClusterStats clusterStats, InstantSource calendar) {
    this.queues = queues;
    this.clusterStats = clusterStats;
    this.calendar = calendar;
  }

  /// Returns a queue for which the caller has the permission of `access`.
  ///
  /// @throws ReplyException if the caller lacks it, or the queue does not exist
  public QueueRecord find(String name, CallAccess access) {
    return queues.existing(name, access).record();
  }

  /// Returns a queue for which the caller has any permission.
  ///
  /// @param access its permission is the one that a refusal names
  /// @throws ReplyException if the caller has none, or the queue does not exist
  public QueueRecord findWithAnyPermission(String name, CallAccess access) {
    if (isMissing(name, access)) {
      throw Refusals.noSuchQueue(name);
    }
    return findIfShown(name, access).orElseGet(() -> find(name, access));
  }

  /// Returns the queue if it exists and the caller has any permission for it.
  public Optional<QueueRecord> findIfShown(String name, CallAccess access) {
    Caller caller = access.checkedElsewhere();
    return Optional.ofNullable(couldUse(caller, name) ? queues.knownUnlessNew(name) : null)
        .map(ServedQueue::record)
        .filter(queue -> isShown(caller, queue));
  }

  /// Whether there is no queue with this name, and the caller may know that.
  public boolean isMissing(String name, CallAccess access) {
    return couldUse(access.checkedElsewhere(), name) && queues.known(name) == null;
  }

  /// Returns the queues for which the caller has any permission, sorted by name.
  ///
  /// @param access its permission is the one that a refusal names
  /// @throws ReplyException if the caller has neither an API key nor any permission
  public List<QueueRecord> listWithAnyPermission(CallAccess access) {
    Caller caller = access.checkedElsewhere();
    if (caller.rights().key() == null && !couldUse(caller, "")) {
      access.checkSystem();
    }
    queues.checkLoaded();
    return queues.queues().all().stream()
        .map(ServedQueue::record)
        .filter(queue -> isShown(caller, queue))
        .toList();
  }

  private static boolean couldUse(Caller caller, String name) {
    return !caller.enforced()
        || QUEUE_PERMISSIONS.stream().anyMatch(one -> caller.rights().maySomewhere(one, name));
  }

  private static boolean isShown(Caller caller, QueueRecord queue) {
    return !caller.enforced()
        || QUEUE_PERMISSIONS.stream()
            .anyMatch(one -> caller.rights().may(one, queue.namespace(), queue.name()));
  }

  /// Whether any queue uses the queue with this name as its dead-letter queue.
  public boolean isDeadQueue(String name) {
    return !queues.queues().withDeadQueue(name).isEmpty();
  }

  /// Asks the owners of a queue's partitions for their counts. Unavailable partitions are left out.
  ///
  /// @throws ReplyException if all partitions are unavailable, or the queue has been deleted
  public Counts counts(QueueRecord queue) {
    QueueStats stats = clusterStats.of(queues.find(queue.name()));
    if (stats.partitions().stream().noneMatch(PartitionReport::served)) {
      throw Refusals.notExecuted(queue.partitions().getFirst().index(), Reason.FAILING);
    }
    return new Counts(stats.waiting(), stats.leased(), stats.scheduled());
  }

  /// Waits briefly until the items that have died in a queue are in its dead-letter queue.
  ///
  /// @throws ReplyException if the queue has been deleted
  public void awaitDeadLetters(QueueRecord queue) {
    if (!queue.definition().deadQueue().isEmpty()) {
      clusterStats.awaitDeadLetters(queues.find(queue.name()));
    }
  }

  /// The time by this node's clock, which also sets lease deadlines, in microseconds since 1970.
  public long nowMicros() {
    return Micros.of(calendar.instant());
  }

  /// Returns the number of the partition that issued an item id, or empty if `id` is malformed or
  /// belongs to no partition of the queue.
  public static OptionalInt partitionOf(QueueRecord queue, String id) {
    PartitionKey key;
    try {
      key = ItemId.parse(id).partition();
    } catch (ItemId.MalformedException e) {
      return OptionalInt.empty();
    }
    for (PartitionRecord partition : queue.partitions()) {
      if (partition.key().equals(key)) {
        return OptionalInt.of(partition.index());
      }
    }
    return OptionalInt.empty();
  }

  /// Returns a number that rises with each item that is added to a partition.
  ///
  /// @param origin the id that the item had when it was produced
  public static BigInteger sequenceNumber(String origin) {
    ItemId id = ItemId.parse(origin);
    return BigInteger.valueOf(Integer.toUnsignedLong(id.second()))
        .shiftLeft(Long.SIZE - 1)
        .add(BigInteger.valueOf(Position.number(id.position())));
  }
}
