package io.querator.api;

import io.querator.client.Limits;
import io.querator.client.Permission;
import io.querator.client.RefusalCode;
import io.querator.client.Text;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ItemReader;
import io.querator.service.catalog.CatalogueFollower;
import io.querator.service.routing.PartitionSlot;
import java.time.Duration;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// Looks up the queues and partitions that requests name, and checks the caller's permission.
public final class QueueLookup {
  /// How long to wait for the catalogue when a queue is not known on this node.
  private static final Duration CATALOGUE = Duration.ofSeconds(2);

  private final Queues queues;
  private final CatalogueFollower follower;
  private final ItemReader items;
  private final MemoryPool deliveries;

  /// @param deliveries the memory for the items that calls read
  public QueueLookup(
      Queues queues, CatalogueFollower follower, ItemReader items, MemoryPool deliveries) {
    this.queues = queues;
    this.follower = follower;
    this.items = items;
    this.deliveries = deliveries;
  }

  public Queues queues() {
    return queues;
  }

  /// See [CatalogueFollower#catchUp(Duration)].
  public boolean catchUp(Duration timeout) {
    return follower.catchUp(timeout);
  }

  /// Returns the reservation in which a call reads the items of `queue`.
  public Reservation memory(ServedQueue queue, RequestContext context) {
    return context.memory().in(deliveries, queue.account());
  }

  /// Returns a reader whose found items stay reserved until the call's response has been sent.
  public ItemReader reader(ServedQueue queue, RequestContext context) {
    return items.keepingIn(memory(queue, context));
  }

  /// Validates the name, checks the caller's permission, and returns the queue.
  ///
  /// @throws ReplyException if the name is invalid, the queue does not exist, or the caller may not
  ///   use it
  public ServedQueue find(String name, CallAccess access) {
    checkWritten(name);
    return existing(name, access);
  }

  /// Like [#find(String, CallAccess)], for a call that ends items. It first makes sure that this
  /// node has not missed a change, because the call would leave out the partitions that it does not
  /// know.
  public ServedQueue findCurrent(String name, CallAccess access) {
    if (!follower.isCurrent(find(name, access), CATALOGUE) && !catchUp(CATALOGUE)) {
      throw Refusals.notReady("the queue definitions could not be read in time");
    }
    return find(name, access);
  }

  /// Like [#find(String, CallAccess)], for a caller whose permission has already been checked.
  public ServedQueue find(String name) {
    checkWritten(name);
    ServedQueue queue = known(name);
    if (queue == null) {
      throw Refusals.noSuchQueue(name);
    }
    return queue;
  }

  /// Like [#find(String, CallAccess)], for a call that another permission also allows.
  public ServedQueue find(String name, CallAccess access, Permission alternative) {
    checkWritten(name);
    ServedQueue queue = seek(name, true);
    if (queue == null || !access.has(alternative, queue.record().namespace(), name)) {
      return existing(name, access);
    }
    access.about(queue.record().namespace(), name);
    access.check(alternative, queue.record().namespace(), name);
    return queue;
  }

  /// Returns a queue that a call sends items to. The permission to produce is checked before the
  /// caller learns whether the queue exists.
  ///
  /// @param field the request's field, for the error message
  /// @param lookUp see [#seek]
  public ServedQueue target(String field, String name, CallAccess access, boolean lookUp) {
    Texts.checkSize(field + " queue name", name, Limits.QUEUE_NAME_BYTES_MAX);
    access.checkName(Permission.QUEUE_PRODUCE, name);
    ServedQueue queue = lookUp ? known(name) : queues.find(name);
    if (queue == null) {
      throw Refusals.invalid(
          RefusalCode.NO_TARGET, field + " is invalid; no such queue named '" + name + "'");
    }
    access.check(Permission.QUEUE_PRODUCE, queue.record().namespace(), name);
    return queue;
  }

  private static void checkWritten(String name) {
    checkNotBlank(name);
    if (name.indexOf('~') >= 0) {
      throw Refusals.invalid("queue name is invalid; '" + name + "' cannot contain '~' character");
    }
    Texts.checkNoNul("queue name", name);
  }

  /// Returns all queues for which the caller has the call's permission, sorted by name.
  public Collection<ServedQueue> shown(CallAccess access) {
    // Mark the call as checked, because the filter below never runs if there are no queues.
    var _ = access.checkedElsewhere();
    return queues.all().stream()
        .filter(queue -> access.may(queue.record().namespace(), queue.name()))
        .toList();
  }

  /// Returns the queue, or null if it does not exist or its existence cannot be determined. It
  /// checks neither the name nor any permission.
  ///
  /// @param lookUp whether to consult the catalogue, in case another node has just created the
  ///   queue
  public @Nullable ServedQueue seek(String name, boolean lookUp) {
    ServedQueue queue = queues.find(name);
    boolean again = queue == null && lookUp && queues.isLoaded() && catchUp(CATALOGUE);
    return again ? queues.find(name) : queue;
  }

  public static void checkNotBlank(String name) {
    if (Text.isBlank(name)) {
      throw Refusals.invalid("queue name is invalid; queue name cannot be empty");
    }
  }

  /// Checks the caller's permission and returns the queue, without validating the name.
  ///
  /// @throws ReplyException if the queue does not exist, its existence cannot be determined, or the
  ///   caller may not use it
  public ServedQueue existing(String name, CallAccess access) {
    access.checkName(name);
    ServedQueue queue = known(name);
    if (queue == null) {
      throw MissingQueue.refusal(name, queues, access);
    }
    access.check(queue.record().namespace(), name);
    return queue;
  }

  /// Returns the queue, or null if it does not exist. It also finds a queue that another node has
  /// just created.
  ///
  /// @throws ReplyException if the catalogue cannot be read at the moment
  public @Nullable ServedQueue known(String name) {
    ServedQueue queue = queues.find(name);
    if (queue == null) {
      checkLoaded();
      if (!catchUp(CATALOGUE)) {
        throw Refusals.notReady("the queue definitions could not be read in time");
      }
      if (queues.isDamaged(name)) {
        throw Refusals.damagedDefinition(name);
      }
      queue = queues.find(name);
    }
    return queue;
  }

  /// Like [#known], for a valid name that the call may go on to create. Such a name is usually new,
  /// which one read can confirm, whereas [#known] would read the versions of all queues.
  public @Nullable ServedQueue knownUnlessNew(String name) {
    boolean unknown = queues.isLoaded() && queues.find(name) == null;
    return unknown && follower.isAbsent(name, CATALOGUE) ? null : known(name);
  }

  /// @throws ReplyException if this node has not read the catalogue yet
  public void checkLoaded() {
    if (!queues.isLoaded()) {
      throw Refusals.notReady();
    }
  }

  /// @throws ReplyException if the queue has no such partition
  public static PartitionSlot partition(ServedQueue queue, int index) {
    PartitionSlot slot = queue.partition(index);
    if (slot == null) {
      throw Refusals.invalid("partition is invalid; '" + index + "' is not a valid partition");
    }
    return slot;
  }
}
