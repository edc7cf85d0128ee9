package io.querator.service.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.LeaseCommand;
import io.querator.queue.Outcome;
import io.querator.queue.flow.FlowStats;
import io.querator.queue.flow.limit.LimitPart;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.service.ServedQueue;
import io.querator.service.ServiceSettings;
import io.querator.service.TestService;
import io.querator.service.lease.NextResult;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.Pause;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.catalog.TenantRule;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.Subqueue;
import io.querator.storage.memory.MemoryCatalogue;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Shares of tenants whose items lie in different partitions. The draw is random: bounds are at
/// least six standard deviations wide.
class TenantSharesTest {
  /// Stands still, so that all leases last equally long.
  @AutoClose
  private final TestService service =
      new TestService(
              ServiceSettings.DEFAULT,
              List.of(TestService.memory("default", 1)),
              new MemoryCatalogue(),
              InstantSource.fixed(Instant.now()))
          .started();

  /// Partition 0 has the oldest items, of a paused tenant; 1 has most, with weight 1; 2 has weight
  /// 3.
  private ServedQueue queue() {
    List<TenantRule> rules =
        List.of(
            new TenantRule("paused", 1000, new FlowLimit(0, 0, 0, true)),
            new TenantRule("heavy", 3, FlowLimit.NONE));
    Duration hour = Duration.ofHours(1);
    service.create(
        "shared",
        new QueueDefinition(
            "",
            "",
            hour,
            hour,
            0,
            3,
            RetryRule.NONE,
            Pause.NONE,
            null,
            new Flow(Duration.ZERO, FlowLimit.NONE, 0, rules)));
    ServedQueue queue = service.find("shared");
    produce(queue.partitions().get(0), "paused", 100);
    produce(queue.partitions().get(1), "large", 5_000);
    produce(queue.partitions().get(2), "heavy", 3_000);
    return queue;
  }

  private void produce(PartitionSlot slot, String tenant, int count) {
    ItemExtra extra = ItemExtra.NONE.with(new ItemFlow(Subqueue.PRIORITY_NORMAL, tenant, ""));
    var item = new AddCommand.NewItem(TestService.content("").with(extra), Command.AT_ONCE);
    var produce =
        new AddCommand.Produce(Stream.generate(() -> item).limit(count).toList(), 0, null);
    assertThat(slot.call(produce, service.soon())).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void leasesByWeight() {
    ServedQueue queue = queue();

    long heavy =
        IntStream.range(0, 1_000).filter(_ -> service.lease(queue, 1).partition() == 2).count();

    assertThat(heavy).isBetween(660L, 840L);
  }

  @Test
  void hintsByWeight() {
    ServedQueue queue = queue();

    List<@Nullable PartitionSlot> hinted =
        Stream.generate(queue::partitionForHint).limit(10_000).toList();

    assertThat(hinted).doesNotContain(queue.partition(0));
    assertThat(hinted.stream().filter(slot -> slot == queue.partition(2)).count())
        .isBetween(7_200L, 7_800L);
  }

  @Test
  void movesAWorkerThatAsksForTheNextItemByWeight() {
    ServedQueue queue = queue();

    long heavy =
        Stream.iterate(service.lease(queue, 1), last -> next(queue, last))
            .limit(3_000)
            .filter(leased -> leased.partition() == 2)
            .count();

    assertThat(heavy).isBetween(1_850L, 2_650L);
  }

  private LeaseAnswer.Leased next(ServedQueue queue, LeaseAnswer.Leased last) {
    var command =
        new LeaseCommand.Next(
            List.of(last.items().getFirst().id()), List.of(), new Waiter("worker", 1));
    NextResult result =
        queue.next(queue.partitions().get(last.partition()), command, true, service.soon());
    return result instanceof NextResult.Executed(_, LeaseAnswer.Leased leased)
        ? leased
        : service.lease(queue, 1);
  }

  @Test
  void drawsPartitionsOfOtherNodesByTheirPull() {
    List<PartitionSlot> slots =
        service.queue(3).partitions().stream()
            .map(slot -> new PartitionSlot("queue", slot.record(), service.node.clock(), () -> {}))
            .toList();
    for (PartitionSlot slot : slots) {
      slot.ownedBy(new NodeId("other"), true);
      slot.load().remoteReady(new PartitionLoad.Ready(1, 0, Subqueue.PRIORITY_NORMAL));
    }
    slots
        .get(0)
        .load()
        .remoteFlow(new FlowStats(Subqueue.PRIORITY_NORMAL, 1, 0.9, LimitPart.NONE, 0, 1, 0));
    slots
        .get(1)
        .load()
        .remoteFlow(new FlowStats(Subqueue.PRIORITY_NORMAL, 1, 0.1, LimitPart.NONE, 0, 1, 0));
    PartitionSelector choice =
        new PartitionSelector(() -> 0, new TenantSelector(new SplittableRandom(1)));

    int[] drawn = new int[3];
    IntStream.range(0, 15_000).forEach(_ -> drawn[slots.indexOf(choice.forLease(slots))]++);

    assertThat(Arrays.stream(drawn).map(count -> Math.round(count / 1000f)))
        .containsExactly(9, 1, 5);
  }
}
