package io.querator.service.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.AddCommand.RequestKey;
import io.querator.queue.Command;
import io.querator.queue.InspectCommand;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.Outcome;
import io.querator.queue.Produced;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.service.NoPeers;
import io.querator.service.ServedQueue;
import io.querator.service.ServiceSettings;
import io.querator.service.TestService;
import io.querator.service.catalog.DefinitionResult;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSelector;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Placed;
import io.querator.service.routing.QueueView;
import io.querator.service.routing.TenantSelector;
import io.querator.service.storage.Storage;
import io.querator.service.thread.SteadyClock;
import io.querator.storage.Micros;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.Pause;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.catalog.TenantRule;
import io.querator.storage.database.Database;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.Subqueue;
import io.querator.storage.memory.MemoryAccessLog;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryMarkers;
import io.querator.storage.memory.MemoryPartitionStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One queue on a service that can be started again, and whose clock can be put forward. Items are
/// texts of the form `tenant/group/name`.
final class AffinityHarness implements AutoCloseable {
  private static final Duration FOR_EVER = Duration.ofDays(300);

  private final InstantSource steady = new SteadyClock(InstantSource.system());
  private final AtomicLong skippedSeconds = new AtomicLong();
  final InstantSource clock = () -> steady.instant().plusSeconds(skippedSeconds.get());
  private final Function<InstantSource, Database> open;
  private final Flow flow;
  private TestService service;

  /// @param limit of each tenant
  AffinityHarness(int partitions, FlowLimit limit) {
    this(inMemory(), partitions, limit);
  }

  /// @param open gives the same data at each start
  AffinityHarness(Function<InstantSource, Database> open, int partitions, FlowLimit limit) {
    this.open = open;
    service = start();
    flow = new Flow(Duration.ZERO, FlowLimit.NONE, 0, List.of(new TenantRule("", 0, limit)));
    service.create("queue", definition(partitions));
  }

  static Function<InstantSource, Database> inMemory() {
    Map<InstantSource, Database> made = new HashMap<>();
    return clock ->
        made.computeIfAbsent(
            clock,
            _ ->
                new Database(
                    new MemoryPartitionStore(clock),
                    new MemoryCatalogue(),
                    new MemoryAccessLog(),
                    new MemoryMarkers()));
  }

  private TestService start() {
    Database database = open.apply(clock);
    List<Storage> storages = List.of(new Storage("default", database.store(), 1));
    return new TestService(ServiceSettings.DEFAULT, storages, database.catalogue(), clock)
        .started();
  }

  private QueueDefinition definition(int partitions) {
    return new QueueDefinition(
        "", "", FOR_EVER, FOR_EVER, 0, partitions, RetryRule.NONE, Pause.NONE, null, flow);
  }

  ServedQueue queue() {
    return service.find("queue");
  }

  QueueView view() {
    return queue().view();
  }

  long soon() {
    return service.soon();
  }

  long in(Duration time) {
    return Micros.of(clock.instant().plus(time));
  }

  void advance(Duration time) {
    skippedSeconds.addAndGet(time.toSeconds());
  }

  void restart() {
    service.close();
    service = start();
  }

  void repartition(int count) {
    assertThat(service.node.definitions().update("queue", _ -> definition(count), soon()))
        .isEqualTo(DefinitionResult.DONE);
  }

  /// Those of a node that knows only `stale` when its first call begins.
  AffinityCalls behind(QueueView stale) {
    // a produce that is split looks twice before it sends
    int staleLooks = Math.min(2, stale.slots().size());
    AtomicInteger looks = new AtomicInteger();
    PartitionRouter router = new PartitionRouter(new NoPeers(), clock);
    ProduceCalls plain =
        new ProduceCalls(
            this::view,
            new PartitionSelector(() -> 0, new TenantSelector(new SplittableRandom(1))),
            clock,
            router);
    return new AffinityCalls(
        () -> looks.incrementAndGet() <= staleLooks ? stale : view(), plain, router);
  }

  static ItemContent content(String text) {
    String[] parts = text.split("/", -1);
    return TestService.content(text)
        .with(ItemExtra.NONE.with(new ItemFlow(Subqueue.PRIORITY_NORMAL, parts[0], parts[1])));
  }

  static NewItem item(String text) {
    return new NewItem(content(text), Command.AT_ONCE);
  }

  static <R> R done(Outcome<R> outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    return ((Outcome.Done<R>) outcome).value();
  }

  Placed<Produced> produce(@Nullable RequestKey key, NewItem... items) {
    return queue().produce(new Produce(List.of(items), 0, key, true), soon());
  }

  /// What may go at once, in all partitions.
  List<LeasedItem> lease() {
    List<LeasedItem> items = new ArrayList<>();
    for (PartitionSlot slot : queue().partitions()) {
      slot.call(new InspectCommand.Holders(), soon()); // a turn, by which it sees the clock
      if (slot.hasReady()
          && queue().leaseHere(new Waiter("worker", 100), slot, soon())
              instanceof LeaseAnswer.Leased leased) {
        items.addAll(leased.items());
      }
    }
    return items;
  }

  void complete(LeasedItem item) {
    end(item, new LeaseCommand.Complete(List.of(item.id())));
  }

  void retry(LeasedItem item, Duration delay) {
    end(
        item,
        new LeaseCommand.Retry(List.of(new LeaseCommand.RetryItem(item.id(), in(delay), false))));
  }

  private void end(LeasedItem item, Command<List<ItemId>> command) {
    PartitionSlot slot = Objects.requireNonNull(queue().partition(item.id().partition()));
    assertThat(done(slot.call(command, soon()))).isEmpty();
  }

  @Override
  public void close() {
    service.close();
  }
}
