package io.querator.api.outbox;

import io.querator.api.Refusals;
import io.querator.api.field.AliasFields;
import io.querator.api.push.PushRoutes;
import io.querator.api.queue.QueueChecks;
import io.querator.api.quota.Quotas;
import io.querator.api.work.ItemHeaders;
import io.querator.api.work.ProduceHandler;
import io.querator.client.message.QueueProduceItem;
import io.querator.cluster.Member;
import io.querator.cluster.member.ClusterMember;
import io.querator.queue.AddCommand;
import io.querator.queue.Outcome;
import io.querator.queue.TransferCommand;
import io.querator.queue.transfer.TransferTargets;
import io.querator.service.AdmissionRules;
import io.querator.service.AdmissionRules.Source;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.transfer.TransferCalls;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.BatchId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Everything that the outbox connector needs from a node. Thread-safe.
public final class OutboxCalls implements OutboxTargets {
  /// Routing blocks the rows of all queues, so it gives up early.
  private static final Duration ROUTE_TIMEOUT = Duration.ofSeconds(1);

  private static final ItemHeaders HEADERS = new ItemHeaders("");
  private static final Logger log = LoggerFactory.getLogger(OutboxCalls.class);

  private final Queues queues;
  private final ClusterMember member;
  private final AdmissionRules admission;
  private final TransferCalls transfers;
  private final InstantSource calendar;
  private final Quotas quotas;

  public OutboxCalls(
      Queues queues,
      ClusterMember member,
      AdmissionRules admission,
      TransferCalls transfers,
      InstantSource calendar,
      Quotas quotas) {
    this.queues = queues;
    this.member = member;
    this.admission = admission;
    this.transfers = transfers;
    this.calendar = calendar;
    this.quotas = quotas;
  }

  /// The name of this node.
  public String node() {
    return member.node().value();
  }

  /// The names of the live nodes that can use their storages, or of all live nodes if none can. It
  /// is empty until this node knows them and all queues.
  public List<String> nodes() {
    List<Member> live = queues.isLoaded() ? member.view().members() : List.of();
    List<Member> able = live.stream().filter(Member::storageReachable).toList();
    return (able.isEmpty() ? live : able).stream().map(one -> one.id().value()).toList();
  }

  /// Keeps a draining partition until the last batch that it accepted from each outbox is closed.
  /// It must be called before the service starts.
  ///
  /// @param isClosed whether the outbox with a given name has deleted the rows of a batch. It may
  ///   block, and may throw a [io.querator.storage.StorageException]
  public void keepReceiptsUntil(BiPredicate<String, BatchId> isClosed) {
    transfers.askOutboxesBy(isClosed);
  }

  /// Whether this node must not connect to any outbox.
  public boolean isOnHold() {
    return admission.isOnHold();
  }

  @Override
  public void checkName(String queue) {
    QueueChecks.name(queue);
  }

  @Override
  public Optional<Target> find(String queue) {
    return Optional.ofNullable(queues.find(queue))
        .map(
            one -> new Target(one.record().namespace(), !admission.accepts(one, Source.OUTBOX, 0)));
  }

  @Override
  public CheckedItem check(String queue, QueueProduceItem item, Instant createdAt) {
    ServedQueue served = queues.find(queue);
    if (served != null) {
      PushRoutes.check(served.record().definition(), List.of(item));
      AliasFields.check(item.getAlias(), served);
    }
    Instant now = calendar.instant();
    InstantSource insertedAt = InstantSource.fixed(createdAt.isAfter(now) ? now : createdAt);
    AddCommand.NewItem checked = ProduceHandler.newItem(item, HEADERS, insertedAt);
    if (!item.getAlias().isEmpty() && checked.unique() != null) {
      // The row's writer would not learn that it was a duplicate, and would wait for it in vain.
      throw Refusals.invalid("alias is invalid; an outbox row cannot also be unique");
    }
    return new CheckedItem(checked);
  }

  @Override
  public boolean hasRoom(String namespace) {
    return quotas.hasRoom(namespace);
  }

  @Override
  public int reserve(String name, int items) {
    ServedQueue queue = queues.find(name);
    // If the queue has just been deleted, routing finds no partition for the items.
    return queue == null ? items : admission.decide(queue, Source.OUTBOX, items).accepted();
  }

  @Override
  public List<Route> route(String name, List<CheckedItem> items) {
    ServedQueue queue = queues.find(name);
    if (queue == null) {
      return List.of();
    }
    Instant now = calendar.instant();
    AddCommand.Produce all =
        new AddCommand.Produce(items.stream().map(one -> one.item).toList(), Micros.of(now), null);
    int partition = queue.partitionForNew();
    TransferTargets.Routing routing =
        queue
            .affinityKeys()
            .route(
                all.newItems().stream().map(AddCommand.NewItem::content).toList(),
                _ -> partition,
                Micros.of(now.plus(ROUTE_TIMEOUT)));
    return routing instanceof TransferTargets.Routing.Found(var routes)
        ? routes.stream().map(route -> new Route(name, all.only(route.items()), route)).toList()
        : List.of();
  }

  @Override
  public Delivery send(String outbox, BatchId batch, Route route) {
    TransferCommand.AcceptOutbox command =
        new TransferCommand.AcceptOutbox(outbox, batch, route.produce, route.route.admission());
    return switch (transfers.execute(route.queue, route.partition(), command)) {
      case Outcome.Done<BatchDecision>(var receipt) -> new Delivery.Answered(receipt);
      case Outcome.NotExecuted<BatchDecision> _ -> new Delivery.NotExecuted();
      case Outcome.Unknown<BatchDecision> _ -> new Delivery.Unknown();
      case Outcome.Refused<BatchDecision>(var message) -> {
        if (command.items() == 1) {
          log.atWarn()
              .addKeyValue("outbox", outbox)
              .addKeyValue("queue", route.queue)
              .addKeyValue("message", message)
              .log("the storage of a queue rejects an outbox row");
        }
        yield new Delivery.Rejected();
      }
    };
  }

  /// A cancellation that was not executed says nothing about the batch, unless the partition is
  /// gone. A partition is only dropped after the batches that it accepted have been closed.
  @Override
  public Delivery cancel(String outbox, BatchId batch, String queue, PartitionKey partition) {
    TransferCommand.AcceptOutbox command = TransferCommand.AcceptOutbox.cancel(outbox, batch);
    return switch (transfers.execute(queue, partition, command)) {
      case Outcome.Done<BatchDecision>(var receipt) -> new Delivery.Answered(receipt);
      case Outcome.NotExecuted<BatchDecision>(var reason) when reason == Outcome.Reason.DELETED ->
          new Delivery.NotExecuted();
      default -> new Delivery.Unknown();
    };
  }
}
