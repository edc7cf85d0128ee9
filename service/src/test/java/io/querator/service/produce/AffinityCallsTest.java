package io.querator.service.produce;

import static io.querator.service.produce.AffinityHarness.content;
import static io.querator.service.produce.AffinityHarness.done;
import static io.querator.service.produce.AffinityHarness.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.AddCommand.RequestKey;
import io.querator.queue.Command;
import io.querator.queue.LeasedItem;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Produced;
import io.querator.queue.model.Unique;
import io.querator.service.TestService;
import io.querator.service.routing.KeyPlacement;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Placed;
import io.querator.service.routing.QueueView;
import io.querator.storage.Micros;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.state.KeyHash;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class AffinityCallsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration HOUR = Duration.ofHours(1);

  /// Tenants that belong in the first and in the second of two partitions.
  private static final String STAYS = tenantIn(0);

  private static final String MOVES = tenantIn(1);

  /// Three at once, then one an hour.
  @AutoClose
  private final AffinityHarness affinityKeys =
      new AffinityHarness(1, new FlowLimit(0, 1.0 / HOUR.toSeconds(), 3, false));

  private static String tenantIn(int partition) {
    return IntStream.range(0, 100)
        .mapToObj(i -> "t" + i)
        .filter(name -> AffinityKey.of(content(name + "//")).partition(2) == partition)
        .findFirst()
        .orElseThrow();
  }

  /// @return the number of its partition
  private int produce(String tenant) {
    Placed<Produced> placed = affinityKeys.produce(null, item(tenant + "//"));
    done(placed.outcome());
    return placed.partition();
  }

  private RequestKey keyIn(int partition) {
    return IntStream.range(0, 1_000)
        .mapToObj(i -> TestService.key("k" + i))
        .filter(one ->
            KeyPlacement.partition(one.key(), affinityKeys.queue().partitions()).index()
                == partition)
        .findFirst()
        .orElseThrow();
  }

  private int work() {
    List<LeasedItem> items = affinityKeys.lease();
    items.forEach(affinityKeys::complete);
    return items.size();
  }

  private boolean isVacated(int index) {
    return affinityKeys
        .queue()
        .affinityKeys()
        .isVacated(affinityKeys.queue().partitions().get(index), affinityKeys.soon());
  }

  @Test
  void movesATenantWhenItHasNothingLeftAndTakesItsBucketAlong() {
    produce(MOVES);
    affinityKeys.repartition(2);
    assertThat(produce(MOVES)).isZero();
    affinityKeys.advance(HOUR.multipliedBy(10));
    assertThat(work()).isEqualTo(2);
    assertThat(isVacated(0)).isFalse();

    assertThat(List.of(produce(MOVES), produce(MOVES), produce(MOVES))).containsOnly(1);

    assertThat(work()).isEqualTo(1);
  }

  @Test
  void asksNobodyOnceTheOldPartitionIsVacated() {
    produce(MOVES);
    affinityKeys.repartition(2);
    affinityKeys.advance(HOUR.multipliedBy(10));
    work();
    produce(STAYS);
    produce(MOVES);
    assertThat(affinityKeys.queue().affinityKeys().candidates(MOVES, "")).hasSize(2);

    affinityKeys.advance(HOUR.multipliedBy(10));
    produce(MOVES);

    assertThat(affinityKeys.queue().affinityKeys().candidates(MOVES, ""))
        .extracting(PartitionSlot::index)
        .containsExactly(1);
  }

  @Test
  void keepsAnEmptyPartitionUntilItsTimesOfUniquenessHaveEnded() {
    Unique daily = new Unique(Unique.While.WITHIN, Micros.of(Duration.ofDays(1)), false, 0);
    NewItem item = new NewItem(content(MOVES + "/report/"), Command.AT_ONCE, daily);
    affinityKeys.repartition(2);
    affinityKeys.produce(null, item);
    affinityKeys.advance(HOUR.multipliedBy(10));
    assertThat(work()).isEqualTo(1);

    affinityKeys.repartition(1);
    assertThat(isVacated(1)).isFalse();
    affinityKeys.advance(HOUR.multipliedBy(10));

    await().during(Duration.ofMillis(700)).atMost(PATIENCE).until(affinityKeys.queue()::isDraining);
    assertThat(done(affinityKeys.produce(null, item).outcome()).duplicates()).containsExactly(0);
    affinityKeys.advance(HOUR.multipliedBy(10));
    await().atMost(PATIENCE).until(() -> !affinityKeys.queue().isDraining());
  }

  @Test
  void addsWhatIsMissingAfterAPartHasFailed() {
    affinityKeys.repartition(2);
    List<PartitionSlot> slots = affinityKeys.queue().partitions();
    RequestKey key = keyIn(0);
    NewItem[] items = {item(MOVES + "//a"), item(STAYS + "//b"), item(MOVES + "//c")};
    produce(MOVES); // from now on the first partition is known to be vacated
    slots.getLast().close(Reason.FAILING).join();
    assertThat(affinityKeys.produce(key, items).outcome()).isInstanceOf(Outcome.Unknown.class);
    affinityKeys.restart();
    affinityKeys.repartition(5);

    Produced second = done(affinityKeys.produce(key, items).outcome());
    Produced third = done(affinityKeys.produce(key, items).outcome());

    assertThat(second.result()).isEqualTo(Produced.Result.ADDED);
    assertThat(third).isEqualTo(new Produced(Produced.Result.REPEATED, second.ids()));
    affinityKeys.advance(HOUR.multipliedBy(10));
    assertThat(affinityKeys.lease())
        .extracting(LeasedItem::id)
        .hasSize(4)
        .containsAll(second.ids());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void remembersAKeyFromWhenThereWasOnePartition(int partitions) {
    RequestKey key = TestService.key("key");
    RequestKey reused = new RequestKey(key.key(), KeyHash.of('i', "other items"));
    affinityKeys.produce(key, item(MOVES + "//"), item("//"));
    affinityKeys.repartition(partitions);

    assertThat(done(affinityKeys.produce(key, item(MOVES + "//"), item("//")).outcome()).result())
        .isEqualTo(Produced.Result.REPEATED);
    assertThat(done(affinityKeys.produce(reused, item(STAYS + "//")).outcome()))
        .isEqualTo(Produced.KEY_REUSED);

    affinityKeys.advance(HOUR.multipliedBy(10));
    assertThat(work()).isEqualTo(2);
  }

  @Test
  void addsNoPlainItemTwiceForASenderThatKnowsOnePartition() {
    QueueView stale = affinityKeys.view();
    affinityKeys.repartition(2);
    Produce command = new Produce(List.of(item(MOVES + "//"), item("//")), 0, keyIn(1));
    done(affinityKeys.queue().produce(command, affinityKeys.soon()).outcome());

    Placed<Produced> repeat = affinityKeys.behind(stale).produce(command, affinityKeys.soon());

    assertThat(done(repeat.outcome())).isEqualTo(Produced.REPEATED);
  }

  @Test
  void refusesAnOldLayoutAfterARestartOfAnEmptyPartition() {
    QueueRecord before = affinityKeys.queue().record();
    affinityKeys.repartition(2);
    produce(MOVES);
    affinityKeys.restart();
    QueueView stale =
        QueueView.of(
            before,
            affinityKeys.queue().settings(),
            affinityKeys.queue().partitions().subList(0, 1));

    Placed<Produced> placed =
        affinityKeys
            .behind(stale)
            .produce(new Produce(List.of(item(MOVES + "//")), 0, null), affinityKeys.soon());

    assertThat(placed).isEqualTo(new Placed<>(1, new Outcome.Done<>(Produced.ADDED)));
  }

  @Test
  void tellsARepeatTheDuplicatesOfAllAffinityKeys() {
    affinityKeys.repartition(2);
    RequestKey key = keyIn(0);
    NewItem[] items =
        Stream.of(MOVES, STAYS, STAYS, MOVES)
            .map(tenant -> new NewItem(content(tenant + "/page/"), Command.AT_ONCE, Unique.WAITING))
            .toArray(NewItem[]::new);
    Produced first = done(affinityKeys.produce(key, items).outcome());

    affinityKeys.repartition(5);

    assertThat(done(affinityKeys.produce(key, items).outcome()))
        .isEqualTo(new Produced(Produced.Result.REPEATED, first.ids(), List.of(2, 3)));
  }

  @Test
  void dropsNoPartitionBelowOneThatKnowsAKey() {
    affinityKeys.repartition(8);
    RequestKey key = keyIn(6);
    done(affinityKeys.produce(key, item("//")).outcome());

    affinityKeys.repartition(1);
    await().atMost(PATIENCE).until(() -> affinityKeys.queue().partition(7) == null);

    assertThat(affinityKeys.queue().partitions()).hasSize(7);
    affinityKeys.repartition(8);
    assertThat(done(affinityKeys.produce(key, item("//")).outcome()).result())
        .isEqualTo(Produced.Result.REPEATED);
  }
}
