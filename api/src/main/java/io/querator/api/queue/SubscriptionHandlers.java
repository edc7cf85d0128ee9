package io.querator.api.queue;

import static java.util.Objects.requireNonNull;

import io.querator.api.CallAccess;
import io.querator.api.CallHandlers;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.field.KeepFields;
import io.querator.api.plan.Changes;
import io.querator.api.plan.Draft;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.Limits;
import io.querator.client.Outcome;
import io.querator.client.Permission;
import io.querator.client.message.PlannedChange;
import io.querator.client.message.Reply;
import io.querator.client.message.SubscriptionsDeleteRequest;
import io.querator.client.message.SubscriptionsListRequest;
import io.querator.client.message.SubscriptionsListResponse;
import io.querator.queue.ControlCommand;
import io.querator.queue.PartitionStats;
import io.querator.queue.TransferCommand;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.DefinitionResult;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.catalog.Subscription;
import io.querator.storage.state.SubscriptionCursor;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Handles the `subscriptions` calls. Subscriptions are stored in the queue's definition, and their
/// cursors in its partitions.

final class SubscriptionHandlers {
  private static final Duration CATALOGUE_TIMEOUT = Duration.ofSeconds(10);

  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final SubscriptionChanges changes;
  private final PartitionCall<SubscriptionsListRequest, SubscriptionsListResponse> partitions;
  private final PartitionCall<io.querator.client.message.Subscription, Reply> owners;
  private final SecureRandom random = new SecureRandom();

  SubscriptionHandlers(
      QueueLookup queues, Deadlines deadlines, Routes routes, SubscriptionChanges changes) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.changes = changes;
    partitions =
        routes.onPartitions(
            Call.SUBSCRIPTIONS_LIST, SubscriptionsListRequest::getQueueName, this::listIn);
    owners =
        routes.onPartitions(
            Call.SUBSCRIPTIONS_PUT,
            io.querator.client.message.Subscription::getQueueName,
            this::applyIn);
  }

  void register(CallHandlers.Builder calls) {
    calls
        .onChange(Call.SUBSCRIPTIONS_PUT, this::put, owners)
        .onChange(Call.SUBSCRIPTIONS_DELETE, this::delete)
        .on(Call.SUBSCRIPTIONS_LIST, this::list, partitions);
  }

  private Reply put(io.querator.client.message.Subscription request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    checkHasTarget(request);
    ServedQueue target = queues.target("to", request.getTo(), context.access(), true);
    Subscription wanted =
        SubscriptionFields.of(
            request, target.record(), random.nextLong(), deadlines.calendar().instant());
    // Previous release: its nodes do not know this field, and owners do not need it.
    var forOwners = request.toBuilder().clearAcceptReordering().build();
    recordOldEnd(queue, wanted, forOwners, context);
    AtomicReference<Subscription> stored = new AtomicReference<>(wanted);
    AtomicReference<@Nullable Subscription> old = new AtomicReference<>();
    DefinitionResult result =
        changes.apply(
            queue.name(),
            deadlines.ofDefinition(),
            (record, all) -> {
              KeepFields.checkKeeps(record.name(), record.definition().keeping());
              old.set(all.get(wanted.name()));
              put(wanted, all, record, request.getAcceptReordering());
              stored.set(requireNonNull(all.get(wanted.name())));
            });
    if (result == DefinitionResult.UNCHANGED) {
      // This keeps the audit log from getting a line each time that a process starts.
      context.access().markDryRun();
    }
    Reply reply = Refusals.changed(queue.name(), result, "");
    Subscription changed = requireNonNull(stored.get());
    if (!changed.applied()) {
      applyEverywhere(queue, forOwners, context);
    }
    SubscriptionWarnings warnings =
        new SubscriptionWarnings(queues.queues(), queue, deadlines.calendar().instant());
    return reply.toBuilder().addAllWarnings(warnings.ofPut(old.get(), changed)).build();
  }

  /// Makes the checks of `subscriptions.put`, and changes only `draft`.
  PlannedChange plan(
      io.querator.client.message.Subscription request, Draft draft, CallAccess access) {
    QueueRecord queue = draft.existing(request.getQueueName(), access);
    checkHasTarget(request);
    QueueRecord target = draft.target("to", request.getTo(), access);
    Subscription wanted = SubscriptionFields.of(request, target, 0, deadlines.calendar().instant());
    KeepRule keeping = queue.definition().keeping();
    KeepFields.checkKeeps(queue.name(), keeping);
    Map<String, Subscription> all = new HashMap<>();
    keeping.subscriptions().stream()
        .filter(one -> isTarget(draft.find(one.to()), one))
        .forEach(one -> all.put(one.name(), one));
    Subscription old = all.get(wanted.name());
    put(wanted, all, queue, request.getAcceptReordering());
    QueueRecord after =
        draft.put(
            queue.name(),
            queue.namespace(),
            queue.definition().withKeeping(keeping.with(List.copyOf(all.values()))));
    SubscriptionWarnings warnings =
        new SubscriptionWarnings(draft::find, after, deadlines.calendar().instant());
    Subscription changed = requireNonNull(all.get(wanted.name()));
    return compare(queue.name(), old, changed).toBuilder()
        .addAllWarnings(warnings.ofPut(old, changed))
        .build();
  }

  /// A subscription to a deleted queue can remain stored, and does not copy to a new queue that has
  /// the same name.
  private static boolean isTarget(@Nullable QueueRecord queue, Subscription subscription) {
    return queue != null && queue.partitions().getFirst().key().bits() == subscription.anchor();
  }

  private static PlannedChange compare(
      String queue, @Nullable Subscription old, Subscription changed) {
    if (old == null) {
      return Changes.CREATED;
    }
    return old.equals(changed)
        ? Changes.UNCHANGED
        : Changes.updated(
            SubscriptionFields.sum(queue, old, List.of()),
            SubscriptionFields.sum(queue, changed, List.of()));
  }

  /// Makes every partition apply a subscription's `until` before it is changed. A cursor that was
  /// stored without its `until` needs that time to find the place at which it must continue.
  private void recordOldEnd(
      ServedQueue queue,
      Subscription wanted,
      io.querator.client.message.Subscription request,
      RequestContext context) {
    if (changes.current(queue.record()).stream()
        .anyMatch(old ->
            old.name().equals(wanted.name())
                && old.until() != null
                && old.isEndChangedBy(wanted))) {
      owners.changeEach(queue, request, context);
    }
  }

  private static void checkHasTarget(io.querator.client.message.Subscription request) {
    if (request.getTo().isEmpty()) {
      throw Refusals.invalid("to is invalid; cannot be empty");
    }
  }

  /// Makes all partitions apply the queue's subscriptions, and then stores that they have. A
  /// repeated put can then succeed even while a partition is unavailable.
  private void applyEverywhere(
      ServedQueue queue, io.querator.client.message.Subscription request, RequestContext context) {
    if (!queues.catchUp(CATALOGUE_TIMEOUT)) {
      // This node may not know all partitions.
      throw Refusals.storageAway(Outcome.UNKNOWN);
    }
    QueueRecord before = queue.record();
    try {
      owners.changeEach(queue, request, context);
    } catch (ReplyException e) {
      // The subscription is stored, but a partition may not have applied it.
      throw e.mayBeRetried() ? Refusals.storageAway(Outcome.UNKNOWN) : e;
    }
    // If the queue has changed in the meantime, some partitions may have applied another version.
    // Nothing is stored then, and the next put asks the partitions again.
    var _ =
        changes.apply(
            queue.name(),
            deadlines.ofDefinition(),
            (record, all) -> {
              if (record.equals(before)) {
                all.replaceAll((_, one) -> one.withApplied(true));
              }
            });
  }

  /// Makes a partition apply the stored definition of its queue. The announcement of a change can
  /// be lost, and an owner that learned of a subscription later would skip the items in between.
  private Reply applyIn(
      ServedQueue queue,
      PartitionSlot slot,
      io.querator.client.message.Subscription request,
      RequestContext context) {
    if (!queues.catchUp(CATALOGUE_TIMEOUT)) {
      throw Refusals.notReady("the queue definitions could not be read in time");
    }
    ControlCommand.Configure configure = new ControlCommand.Configure(queue.settings());
    var _ = Refusals.value(slot.index(), queue.call(slot, configure, deadlines.byDefault(context)));
    return Refusals.DONE;
  }

  private void put(
      Subscription wanted,
      Map<String, Subscription> all,
      QueueRecord queue,
      boolean acceptsReordering) {
    Subscription old = all.get(wanted.name());
    new SubscriptionChecks(queue, deadlines.calendar().instant())
        .check(old, wanted, acceptsReordering);
    if (old == null && all.size() >= Limits.SUBSCRIPTIONS_MAX) {
      throw Refusals.invalid("subscription is invalid; a queue can have at most 100");
    }
    all.put(wanted.name(), old == null ? wanted : old.continuedAs(wanted));
  }

  private Reply delete(SubscriptionsDeleteRequest request, RequestContext context) {
    ServedQueue queue =
        queues.find(request.getQueueName(), context.access(), Permission.QUEUE_LEASE);
    DefinitionResult result =
        changes.apply(
            queue.name(),
            deadlines.ofDefinition(),
            (record, all) -> {
              Subscription old = all.remove(request.getName());
              if (old != null) {
                checkMayDelete(old, record, context.access());
              }
            });
    return Refusals.changed(queue.name(), result, "");
  }

  /// The caller may already lease from the queue or update it.
  private void checkMayDelete(Subscription subscription, QueueRecord queue, CallAccess access) {
    if (!access.has(Permission.QUEUE_UPDATE, queue.namespace(), queue.name())) {
      queues.target("to", subscription.to(), access, false);
    }
  }

  private SubscriptionsListResponse list(SubscriptionsListRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    List<Subscription> subscriptions = changes.current(queue.record());
    if (subscriptions.isEmpty()) {
      return SubscriptionsListResponse.getDefaultInstance();
    }
    List<SubscriptionsListResponse> parts = partitions.readEach(queue, request, context);
    return SubscriptionsListResponse.newBuilder()
        .addAllItems(
            subscriptions.stream()
                .map(one -> SubscriptionFields.sum(queue.name(), one, parts))
                .toList())
        .build();
  }

  private SubscriptionsListResponse listIn(
      ServedQueue queue,
      PartitionSlot slot,
      SubscriptionsListRequest request,
      RequestContext context) {
    List<SubscriptionCursor> cursors =
        Refusals.value(
            slot.index(),
            queue.call(slot, new TransferCommand.Cursors(), deadlines.byDefault(context)));
    PartitionStats stats = slot.stats();
    long now =
        Micros.of(deadlines.calendar().instant()) + (stats == null ? 0 : stats.clockOffset());
    return SubscriptionsListResponse.newBuilder()
        .addAllItems(
            cursors.stream().map(cursor -> SubscriptionFields.ofCursor(cursor, now)).toList())
        .build();
  }
}
