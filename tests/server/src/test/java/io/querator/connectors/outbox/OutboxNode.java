package io.querator.connectors.outbox;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.access.AccessData;
import io.querator.api.outbox.OutboxCalls;
import io.querator.api.outbox.OutboxTargets;
import io.querator.api.quota.Quotas;
import io.querator.api.wiring.Wiring;
import io.querator.client.message.QueueProduceItem;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.Outcome;
import io.querator.queue.budget.MemoryPool;
import io.querator.service.ServedQueue;
import io.querator.service.TestService;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import io.querator.storage.Faults;
import io.querator.storage.FaultyPartitionStore;
import io.querator.storage.PartitionStore;
import io.querator.storage.catalog.NamePattern;
import io.querator.storage.memory.MemoryAccessLog;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import io.querator.storage.outbox.OutboxTable;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// Real partitions in memory, and drainers whose rounds a test runs by hand. Thread-safe.
final class OutboxNode implements AutoCloseable {
  /// The first storage rejects items with this payload.
  static final String POISON = "poison";

  final TestService service;
  final OutboxCalls calls;
  private final Quotas quotas;

  OutboxNode() {
    PartitionStore choosy =
        new FaultyPartitionStore(
            new MemoryPartitionStore(InstantSource.system()),
            Faults.none(),
            item ->
                Arrays.equals(item.content().payload(), POISON.getBytes(StandardCharsets.UTF_8)));
    service =
        new TestService(
            List.of(new Storage("default", choosy, 1), TestService.memory("other", 0)),
            new MemoryCatalogue());
    AccessData access = new AccessData(new MemoryAccessLog(), List::of, InstantSource.system());
    quotas = new Quotas(access, service.node.queues(), service.node.clock(), Map::of);
    calls = Wiring.outboxCalls(service.node, quotas);
    service.started();
  }

  /// Creates a drainer that makes its calls on the test's thread. The rows' `options` are the name
  /// of their group.
  static Drainer drainer(
      String name, OutboxTable table, OutboxTargets targets, InstantSource clock) {
    return drainer(name, table, targets, clock, Runnable::run);
  }

  static Drainer drainer(
      String name,
      OutboxTable table,
      OutboxTargets targets,
      InstantSource clock,
      Executor senders) {
    return new Drainer(
        table,
        new Drainer.Context(
            rules(name),
            targets,
            new MemoryPool("requests", 64 << 20),
            senders,
            clock,
            () -> ThreadLocalRandom.current().nextLong(),
            new AtomicLong()));
  }

  static OutboxRules rules(String name) {
    List<NamePattern> all = List.of(new NamePattern("*"));
    return new OutboxRules(
        name,
        "outboxes.0",
        all,
        all,
        1_000,
        group -> QueueProduceItem.newBuilder().setGroup(group).build());
  }

  void repartition(ServedQueue queue, int partitions) {
    service
        .node
        .definitions()
        .update(queue.name(), before -> TestService.with(before, "", partitions), service.soon());
  }

  /// The number of items in a queue. Partitions publish it before they acknowledge a change.
  int total(ServedQueue queue) {
    return queue.partitions().stream()
        .flatMap(slot -> Stream.ofNullable(slot.stats()))
        .mapToInt(stats -> (int) stats.total())
        .sum();
  }

  /// Leases and completes `count` items, and returns their payloads.
  List<String> take(ServedQueue queue, int count) {
    List<String> payloads = new ArrayList<>();
    while (payloads.size() < count) {
      List<LeasedItem> items = service.lease(queue, count - payloads.size()).items();
      items.forEach(item -> payloads.add(TestService.payload(item)));
      PartitionSlot slot = requireNonNull(queue.partition(items.getFirst().id().partition()));
      LeaseCommand.Complete complete =
          new LeaseCommand.Complete(items.stream().map(LeasedItem::id).toList());
      assertThat(service.node.router().onOwner(slot, complete, service.soon()))
          .isEqualTo(new Outcome.Done<>(List.of()));
    }
    return payloads;
  }

  @Override
  public void close() {
    quotas.close();
    service.close();
  }
}
