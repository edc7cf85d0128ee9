package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.LeaseCommand.Extend;
import io.querator.queue.LeaseCommand.Extended;
import io.querator.queue.LeaseCommand.Release;
import io.querator.queue.Outcome.Done;
import io.querator.storage.Batch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Consumers that need longer keep their items.
final class ExtendTest {
  private static final long MINUTE = 60_000_000;

  private static List<ItemId> ids(List<LeasedItem> items) {
    return items.stream().map(LeasedItem::id).toList();
  }

  private static List<Extended> extend(LoopHarness partition, List<ItemId> ids, long micros) {
    Outcome<List<Extended>> outcome = partition.call(new Extend(ids, micros));
    assertThat(outcome).isInstanceOf(Done.class);
    return ((Done<List<Extended>>) outcome).value();
  }

  /// What is written from now on.
  private static List<Batch> written(LoopHarness partition) {
    List<Batch> batches = new ArrayList<>();
    partition.loop.listen(
        new CommitListener() {
          @Override
          public void committed(Batch batch) {
            batches.add(batch);
          }

          @Override
          public void lost() {}
        });
    return batches;
  }

  @Test
  void keepsItemsFromOthersForAsLongAsItSays() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b");
    List<ItemId> ids = ids(partition.lease(2));

    partition.advance(Duration.ofSeconds(8));
    List<Extended> extended = extend(partition, ids, MINUTE);

    long until = partition.clock.micros() + MINUTE;
    assertThat(extended)
        .containsExactly(new Extended(ids.get(0), until), new Extended(ids.get(1), until));
    partition.advance(Duration.ofSeconds(59));
    assertThat(partition.lease(5)).isEmpty();
    partition.advance(Duration.ofSeconds(2));
    assertThat(partition.lease(5)).extracting(LeasedItem::attempts).containsExactly(2, 2);
  }

  @Test
  void writesOneLeaseWhateverTheNumberOfItsItems() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b", "c", "d");
    List<ItemId> ids = ids(partition.lease(4));
    List<Batch> written = written(partition);

    extend(partition, ids, MINUTE);

    assertThat(written).hasSize(1);
    assertThat(written.getFirst().leases()).hasSize(1);
    assertThat(written.getFirst().endedLeases()).hasSize(1);
    assertThat(written.getFirst().removed()).isEmpty();
    assertThat(written.getFirst().moves()).isEmpty();
  }

  @Test
  void neverShortensALease() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a");
    LeasedItem leased = partition.lease(1).getFirst();
    List<Batch> written = written(partition);

    List<Extended> extended = extend(partition, List.of(leased.id()), 1_000_000);

    assertThat(extended).containsExactly(new Extended(leased.id(), leased.deadline()));
    assertThat(written).isEmpty();
  }

  @Test
  void lastsAsLongAsNewLeasesIfNoTimeIsGiven() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a");
    List<ItemId> ids = ids(partition.lease(1));
    partition.advance(Duration.ofSeconds(5));

    List<Extended> extended = extend(partition, ids, 0);

    long until = partition.clock.micros() + LoopHarness.LEASE.toNanos() / 1_000;
    assertThat(extended).extracting(Extended::deadline).containsExactly(until);
  }

  @Test
  void endsWithItsItemUnlessItLastedLongerAnyway() {
    QueueSettings settings = new QueueSettings(LoopHarness.LEASE, Duration.ofSeconds(15), 0, "");
    LoopHarness partition = new LoopHarness(settings, PartitionLimits.DEFAULT, 10);
    partition.produce("expires before its lease ends");
    partition.advance(Duration.ofSeconds(10));
    partition.produce("expires later");
    long expireAt = partition.clock.micros() + 15_000_000;
    List<LeasedItem> leased = partition.lease(2);

    List<Extended> extended = extend(partition, ids(leased), MINUTE);

    assertThat(extended)
        .extracting(Extended::deadline)
        .containsExactly(leased.getFirst().deadline(), expireAt);
  }

  @Test
  void tellsWhichItemsAreLostAndExtendsTheOthers() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b", "c");
    List<ItemId> ids = ids(partition.lease(3));
    partition.call(new Complete(ids.subList(1, 2)));

    List<Extended> extended = extend(partition, ids, MINUTE);

    assertThat(extended).extracting(Extended::isLost).containsExactly(false, true, false);
  }

  @Test
  void leavesTheOtherItemsOfTheLeaseAsTheyWere() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b", "c");
    List<ItemId> ids = ids(partition.lease(3));

    extend(partition, ids.subList(1, 2), MINUTE);
    partition.advance(Duration.ofSeconds(11));

    assertThat(partition.lease(5)).extracting(LoopHarness::payload).containsExactly("a", "c");
    assertThat(partition.leases.used()).isEqualTo(3);
  }

  @Test
  void costsTheSameForOneItemOfALeaseWhateverItsSize() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("x".repeat(500).split(""));
    List<ItemId> ids = ids(partition.lease(500));
    extend(partition, ids.subList(7, 8), MINUTE);
    List<Batch> written = written(partition);

    extend(partition, ids.subList(300, 301), MINUTE);
    partition.call(new Release(ids.subList(400, 401), 0));

    assertThat(written).hasSize(2);
    assertThat(written)
        .flatExtracting(Batch::leases)
        .hasSize(3)
        .allMatch(lease -> lease.positions().length <= 32);
    assertThat(partition.loop.stats().leased()).isEqualTo(499);
  }

  @Test
  void isKnownToTheNextOwner() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b");
    List<ItemId> ids = ids(partition.lease(2));
    extend(partition, ids.subList(0, 1), MINUTE);

    partition.restart();
    partition.advance(Duration.ofSeconds(11));

    assertThat(partition.lease(5)).extracting(LoopHarness::payload).containsExactly("b");
    assertThat(partition.call(new Complete(ids.subList(0, 1)))).isEqualTo(new Done<>(List.of()));
  }
}
