package io.querator.queue;

import static io.querator.queue.FlowHarness.ids;
import static io.querator.queue.FlowHarness.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.LeaseCommand.Extend;
import io.querator.queue.LeaseCommand.Extended;
import io.querator.queue.model.Unique;
import io.querator.storage.Micros;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.item.FirstTimes;
import io.querator.storage.item.ItemExtra;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Leases whose client chooses the deadline, and the other behaviour that SQS clients rely on.
final class ExactLeaseTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MICROSECOND = Duration.ofNanos(1_000);

  private final FlowHarness queue = new FlowHarness(Flow.NONE);
  private final LoopHarness loop = queue.loop;

  private List<ItemId> completeLate(List<LeasedItem> items) {
    return queue.ask(new Complete(ids(items), true, true));
  }

  @Test
  void endsAtItsDeadlineWithoutAGracePeriod() {
    queue.produce("//a");
    long deadline = loop.lease(1, SECOND).getFirst().deadline();
    assertThat(loop.loop.nextStep()).isEqualTo(deadline);

    loop.advance(SECOND.minus(MICROSECOND));
    assertThat(loop.lease(1)).isEmpty();
    loop.advance(MICROSECOND);

    assertThat(loop.lease(1)).extracting(LeasedItem::attempts).containsExactly(2);
  }

  @Test
  void doesNotIsolateTheItemsOfAnExpiredLease() {
    queue.produce("//a", "//b");

    for (int attempt = 1; attempt <= 5; attempt++) {
      assertThat(loop.lease(2, Duration.ZERO))
          .extracting(LeasedItem::attempts)
          .containsExactly(attempt, attempt);
      loop.settle();
    }
  }

  @Test
  void endsAnOrdinaryLeaseInTheTurnThatShortensItToZero() {
    queue.produce("//a", "//b");
    ItemId id = loop.lease(2).getFirst().id();

    List<Extended> results = queue.ask(new Extend(List.of(id), 0, true, false));

    assertThat(results).containsExactly(new Extended(id, loop.clock.micros()));
    assertThat(loop.loop.stats().waiting()).isEqualTo(1);
    assertThat(texts(loop.lease(2))).containsExactly("//a");
  }

  @Test
  void storesAShortenedLease() {
    queue.produce("//a");
    queue.ask(new Extend(ids(loop.lease(1)), Micros.of(SECOND), true, false));

    loop.restart();
    loop.advance(SECOND.multipliedBy(2));

    assertThat(texts(loop.lease(1))).containsExactly("//a");
  }

  @Test
  void followsAnItemThatMovesInTheSameTurn() {
    queue.produce("//a", "/g/b");
    List<LeasedItem> leased = loop.lease(2, SECOND);
    loop.clock.advance(SECOND);

    assertThat(completeLate(leased)).isEmpty();

    assertThat(loop.storedRows()).isEmpty();
    assertThat(loop.loop.stats().total()).isZero();
    assertThat(loop.lease(2)).isEmpty();
  }

  @Test
  void followsAnItemThroughALaterRetryWithADelay() {
    queue.produce("//a", "//b");
    List<LeasedItem> first = loop.lease(2, SECOND);
    loop.advance(SECOND);
    loop.lease(2).forEach(item -> queue.retry(item, SECOND));

    assertThat(completeLate(first.subList(0, 1))).isEmpty();
    loop.advance(SECOND);
    assertThat(loop.loop.stats().waiting()).isEqualTo(1);
    assertThat(completeLate(first.subList(1, 2))).isEmpty();

    assertThat(loop.storedRows()).isEmpty();
  }

  @Test
  void doesNotCompleteAnItemThatWasNeverLeased() {
    List<ItemId> ids = queue.produce("//a").ids();

    assertThat(queue.ask(new Complete(ids, true, true))).isEqualTo(ids);
    assertThat(queue.work(1)).containsExactly("//a");
  }

  @Test
  void doesNotFollowAClearedItem() {
    queue.produce("//a");
    List<LeasedItem> leased = loop.lease(1, SECOND);
    loop.advance(SECOND);
    queue.ask(new RemovalCommand.Clear(true, true, true));

    assertThat(completeLate(leased)).isEqualTo(ids(leased));
    assertThat(loop.loop.stats().total()).isZero();
  }

  @Test
  void keepsNoTrailForOrdinaryLeases() {
    queue.produce("//a");
    List<LeasedItem> leased = loop.lease(1);
    loop.advance(Duration.ofMinutes(2));

    assertThat(completeLate(leased)).isEqualTo(ids(leased));
    assertThat(loop.lease(1).getFirst().extra().firstTimes()).isEqualTo(FirstTimes.NONE);
  }

  @Test
  void keepsTheTimesOfTheFirstLeaseAndOfTheProduceInTheDeadQueue() {
    long producedAt = loop.clock.micros();
    queue.produce("//a");
    loop.advance(SECOND);
    long leasedAt = loop.clock.micros();
    for (int i = 0; i < 2; i++) {
      loop.lease(1, SECOND);
      loop.advance(SECOND);
    }
    ItemId last = loop.lease(1, SECOND).getFirst().id();

    queue.ask(
        new LeaseCommand.Retry(List.of(new LeaseCommand.RetryItem(last, Command.AT_ONCE, true))));
    loop.settle();

    ItemExtra extra = ItemExtra.decode(loop.dead.getFirst().content().extra());
    assertThat(extra.firstTimes()).isEqualTo(new FirstTimes(leasedAt, producedAt));
    assertThat(extra.revived().firstTimes()).isEqualTo(FirstTimes.NONE);
  }

  @Test
  void servesOtherGroupsBeforeAGroupWhoseFirstItemCameBack() {
    queue.produce("/a/1", "/a/2", "/b/1", "/c/1");

    assertThat(texts(loop.lease(1, Duration.ZERO))).containsExactly("/a/1");

    assertThat(queue.workOff(1)).containsExactly("/b/1", "/c/1", "/a/1", "/a/2");
  }

  @Test
  void deduplicatesAcrossGroupsForExactlyThePeriodEvenAfterARestart() {
    Unique unique =
        new Unique(Unique.While.WITHIN, Micros.of(Duration.ofMinutes(5)), false, 0, "key");
    List<ItemId> first = queue.produce(unique, SECOND, "/a/first").ids();
    loop.advance(SECOND);
    assertThat(queue.work(1)).containsExactly("/a/first");
    loop.restart();

    loop.advance(Duration.ofSeconds(298));
    Produced at459 = queue.produce(unique, Duration.ZERO, "/b/early", "other/b/other tenant");
    loop.advance(Duration.ofSeconds(2));
    Produced at501 = queue.produce(unique, Duration.ZERO, "/b/late", "/c/same request");

    assertThat(at459.duplicates()).containsExactly(0);
    assertThat(at459.ids().getFirst()).isEqualTo(first.getFirst());
    assertThat(at501.duplicates()).containsExactly(1);
    assertThat(queue.workOff(1)).containsExactlyInAnyOrder("other/b/other tenant", "/b/late");
  }
}
