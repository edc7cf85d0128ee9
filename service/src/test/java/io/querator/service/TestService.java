package io.querator.service;

import io.querator.cluster.Release;
import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.AddCommand.RequestKey;
import io.querator.queue.Command;
import io.querator.queue.LeasedItem;
import io.querator.queue.Outcome;
import io.querator.queue.Produced;
import io.querator.queue.TurnObserver;
import io.querator.queue.time.DatabaseClocks;
import io.querator.queue.time.NodeClock;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.service.catalog.DefinitionResult;
import io.querator.service.lease.LeaseResult;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Placed;
import io.querator.service.storage.ClockWatch;
import io.querator.service.storage.Storage;
import io.querator.service.storage.Storages;
import io.querator.service.thread.SteadyClock;
import io.querator.service.wiring.NodeService;
import io.querator.service.wiring.NodeService.Setup;
import io.querator.storage.Micros;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.DeadLetterRule;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Pause;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import io.querator.storage.state.KeyHash;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A service on storages in memory, with calls that tests make again and again.
public final class TestService implements AutoCloseable {
  public static final DeadLetterRule DROP_DEAD = new DeadLetterRule(true, false, false);

  public static final QueueDefinition DEFINITION =
      new QueueDefinition(
              "", "", Duration.ofMinutes(1), Duration.ofHours(1), 0, 1, RetryRule.NONE, Pause.NONE)
          .withDeadQueue("", DROP_DEAD);

  public final NodeService node;

  public TestService() {
    this(List.of(memory("default", 1)), new MemoryCatalogue());
  }

  public TestService(List<Storage> storages, Catalogue catalogue) {
    this(ServiceSettings.DEFAULT, storages, catalogue);
  }

  public TestService(ServiceSettings settings, List<Storage> storages, Catalogue catalogue) {
    this(settings, storages, catalogue, new SteadyClock(InstantSource.system()));
  }

  public TestService(
      ServiceSettings settings, List<Storage> storages, Catalogue catalogue, InstantSource clock) {
    this(settings, storages, catalogue, clock, Release.CURRENT);
  }

  /// A node that announces the feature level of `release`.
  public TestService(Release release) {
    this(
        ServiceSettings.DEFAULT,
        List.of(memory("default", 1)),
        new MemoryCatalogue(),
        new SteadyClock(InstantSource.system()),
        release);
  }

  public TestService(
      ServiceSettings settings,
      List<Storage> storages,
      Catalogue catalogue,
      InstantSource clock,
      Release release) {
    node =
        new NodeService(
            new Setup(
                settings,
                storages,
                catalogue,
                clock instanceof NodeClock given ? given : new NodeClock(clock),
                TurnObserver.NONE,
                Duration.ofMillis(100),
                LoneNode.membership(release.featureLevel())),
            new Queues(),
            new AdmissionRules(_ -> null));
  }

  public static ClockWatch clockWatch(Storages storages, InstantSource clock) {
    return new ClockWatch(
        new DatabaseClocks(new NodeClock(clock), Duration.ZERO), storages.all().getFirst());
  }

  public static Storage memory(String name, double affinity) {
    return new Storage(name, new MemoryPartitionStore(InstantSource.system()), affinity);
  }

  public TestService started() {
    node.start().orTimeout(60, TimeUnit.SECONDS).join();
    return this;
  }

  public long soon() {
    return Micros.of(node.clock().instant().plusSeconds(60));
  }

  public static QueueDefinition partitions(int count) {
    return with(DEFINITION, "", count);
  }

  public static QueueDefinition with(QueueDefinition base, String deadQueue, int partitions) {
    return new QueueDefinition(
            deadQueue,
            base.reference(),
            base.leaseTimeout(),
            base.expireTimeout(),
            base.maxAttempts(),
            partitions,
            base.retries(),
            base.pause())
        .withDeadQueue(deadQueue, DROP_DEAD);
  }

  public DefinitionResult create(String name, QueueDefinition definition) {
    return node.definitions().create(name, "_system", definition, soon());
  }

  public ServedQueue queue(int partitions) {
    String name = "queue-" + UUID.randomUUID();
    create(name, partitions(partitions));
    return find(name);
  }

  public ServedQueue find(String name) {
    ServedQueue queue = node.queues().find(name);
    if (queue == null) {
      throw new AssertionError("no queue " + name);
    }
    return queue;
  }

  public void repartition(ServedQueue queue, int partitions) {
    node.definitions()
        .update(queue.name(), before -> with(before, before.deadQueue(), partitions), soon());
  }

  public static Produce items(@Nullable RequestKey key, String... payloads) {
    List<NewItem> items =
        Arrays.stream(payloads)
            .map(payload -> new NewItem(content(payload), Command.AT_ONCE))
            .toList();
    return new Produce(items, Micros.of(Instant.now()), key);
  }

  public static ItemContent content(String payload) {
    return new ItemContent("", "", "", payload.getBytes(StandardCharsets.UTF_8));
  }

  /// Adds items whose payloads begin with their priorities.
  public void produceRanked(PartitionSlot slot, List<String> payloads) {
    List<NewItem> items =
        payloads.stream()
            .map(payload ->
                content(payload).with(ItemExtra.NONE.withPriority(payload.charAt(0) - '0')))
            .map(content -> new NewItem(content, Command.AT_ONCE))
            .toList();
    if (!(slot.call(new Produce(items, 0, null), soon()) instanceof Outcome.Done<Produced>)) {
      throw new AssertionError("not produced into " + slot.index());
    }
  }

  public static RequestKey key(String key) {
    return new RequestKey(KeyHash.of('i', key), KeyHash.of('i', "request"));
  }

  /// @return the number of the partition
  public int produce(ServedQueue queue, String... payloads) {
    Placed<Produced> placed = queue.produce(items(null, payloads), soon());
    if (!placed.outcome().equals(new Outcome.Done<>(Produced.ADDED))) {
      throw new AssertionError("not produced: " + placed);
    }
    return placed.partition();
  }

  public void produceInto(ServedQueue queue, int partition, String... payloads) {
    PartitionSlot slot = queue.partition(partition);
    if (slot == null
        || !(slot.call(items(null, payloads), soon()) instanceof Outcome.Done<Produced>)) {
      throw new AssertionError("not produced into " + partition);
    }
  }

  /// @return the answer, or null if there was none for a while
  public LeaseAnswer.@Nullable Leased lease(ServedQueue queue, int max, Duration timeout) {
    Waiter waiter = new Waiter(UUID.randomUUID().toString(), max);
    long deadline = Micros.of(node.clock().instant().plus(timeout));
    LeaseResult result = queue.lease(waiter, deadline, _ -> {});
    return result instanceof LeaseResult.Answered(LeaseAnswer.Leased leased) ? leased : null;
  }

  public LeaseAnswer.Leased lease(ServedQueue queue, int max) {
    LeaseAnswer.Leased leased = lease(queue, max, Duration.ofSeconds(60));
    if (leased == null) {
      throw new AssertionError("nothing leased from " + queue.name());
    }
    return leased;
  }

  public static String payload(LeasedItem item) {
    return new String(item.content().payload(), StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    node.close();
    node.member().close();
  }
}
