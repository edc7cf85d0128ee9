package io.querator.queue.cancel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.CancelResult;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.QueueSettings;
import io.querator.queue.RemovalCommand;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PartQueues;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.cancel.CancelScope;
import io.querator.storage.state.cancel.Cancellation;
import io.querator.storage.state.cancel.CancelledJobRecord;
import io.querator.storage.state.cancel.OutgoingCancellation;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The cases of a single partition that random histories with small items rarely reach.
final class CancelTest {
  private static final String PARENT = "parent";

  private final LoopHarness queue =
      new LoopHarness(
          new QueueSettings(LoopHarness.LEASE, Duration.ofHours(1), 0, "dead")
              .withKeeping(new KeepRule(Duration.ofDays(1), false, List.of())),
          LoopHarness.small(2_000, 2_000),
          2_000);

  private <R> R done(Command<R> command) {
    return ((Outcome.Done<R>) queue.call(command)).value();
  }

  private List<ItemId> produce(int count, ItemContent content) {
    return done(new AddCommand.Produce(
            Collections.nCopies(count, new AddCommand.NewItem(content, Command.AT_ONCE)),
            0,
            null,
            true))
        .ids();
  }

  private List<ItemId> produceParts(int count) {
    ItemChain chain =
        ItemChain.sent(
                new ItemChain.Parent("q", PARENT, ""),
                new ItemChain.Part(1, 1, 0, false),
                new ItemChain.Send("q", 1, 0, 0, null, false))
            .arrived();
    return produce(count, LoopHarness.content("part", "").with(ItemExtra.NONE.with(chain)));
  }

  private List<ItemId> lease(int count) {
    return queue.lease(count).stream().map(LeasedItem::id).toList();
  }

  private CancelResult cancel(List<ItemId> ids) {
    return done(new JobCommand.Cancel(ids, "stop", CancelScope.ALL));
  }

  private void cancelParent() {
    done(
        new JobCommand.CancelParts(
            List.of(new Cancellation(List.of(PARENT), "stop", CancelScope.ALL)), false));
  }

  @Test
  void checksLeasesWithoutAReadOrACommit() {
    queue.produce("a", "b");
    List<ItemId> ids = lease(2);
    cancel(ids.subList(0, 1));
    AtomicInteger accesses = new AtomicInteger();
    queue.duringCommit = accesses::incrementAndGet;
    queue.duringRead = accesses::incrementAndGet;

    assertThat(done(new LeaseCommand.CheckLeases(ids)))
        .extracting(LeaseCommand.Extended::cancelReason)
        .containsExactly("stop", null);
    assertThat(accesses).hasValue(0);
  }

  @Test
  void waitsOnlyForTheLeasedPartsOfTheGivenJobs() {
    produceParts(1);
    lease(1);
    cancelParent();
    done(untilEnded("another"));
    queue.restart();

    assertThat(IntStream.range(0, 20).anyMatch(_ -> done(untilEnded("another")).isPresent()))
        .as("ended once the sweep has finished")
        .isTrue();
    assertThat(done(untilEnded(PARENT))).isEmpty();
  }

  private static JobCommand.CancelParts untilEnded(String job) {
    return new JobCommand.CancelParts(
        List.of(new Cancellation(List.of(job), "stop", CancelScope.ALL)), false, List.of(), true);
  }

  @Test
  void marksMoreLeasedPartsThanFitIntoOnePage() {
    List<ItemId> ids = produceParts(1_100);
    lease(1_000);
    lease(100);

    cancelParent();
    queue.restart();

    assertThat(done(new LeaseCommand.CheckLeases(ids)))
        .allMatch(lease -> "stop".equals(lease.cancelReason()));
  }

  @Test
  void doesNotDeadLetterPartsThatExpireBeforeTheSweepReachesThem() {
    produceParts(20);
    cancelParent();

    queue.clock.advance(Duration.ofHours(1).plusSeconds(1));
    queue.loop.step();

    assertThat(queue.loop.stats().dead()).isZero();
    assertThat(queue.loop.stats().chains().cancelled()).isEqualTo(20);
  }

  @Test
  void keepsACancellationWhileItsDeadPartsDoNotExpire() {
    produceParts(1);
    cancelParent();

    queue.clock.advance(Duration.ofDays(400));
    queue.restart();
    queue.loop.step();

    assertThat(queue.storedKeys()).anyMatch(CancelledJobRecord::is);
  }

  @Test
  void cancelsLargeItemsInSeveralTurns() {
    ItemContent large = new ItemContent("", "", "", new byte[600_000]);
    List<ItemId> ids = IntStream.range(0, 3).mapToObj(_ -> produce(1, large).getFirst()).toList();

    assertThat(cancel(ids).states()).hasSize(3).containsOnly(CancelResult.State.CANCELLED);
    assertThat(queue.storedRows()).hasSize(3).allMatch(ItemHead::isKept);
  }

  @Test
  void returnsOnlyTheOtherItemsOfAnUndeliveredLease() {
    queue.produce("a", "b");
    List<ItemId> ids = lease(2);
    cancel(ids.subList(1, 2));

    done(queue.giveBack(ids));
    queue.restart();

    assertThat(lease(2)).containsExactly(ids.getFirst());
  }

  @Test
  void leavesTheOtherItemsOfARefusedCompleteLeased() {
    queue.produce("a", "b");
    List<ItemId> ids = lease(2);
    cancel(ids.subList(0, 1));

    assertThat(done(new LeaseCommand.Complete(ids))).containsExactly(ids.getFirst());
    assertThat(done(new LeaseCommand.CheckLeases(ids)))
        .extracting(LeaseCommand.Extended::isLost)
        .containsExactly(true, false);
  }

  @Test
  void deletesTheMarksOfClearedLeases() {
    queue.produce("a");
    cancel(lease(1));

    done(new RemovalCommand.Clear(true, false, true));

    assertThat(queue.storedState(StateKind.CANCEL_MARK)).isEmpty();
  }

  @Test
  void asksAllQueuesForThePartsOfASplitThatListsNone() {
    String stored =
        """
        {"origin":"%s","chain":{"split":{"step":1,"join":-5,"total":2}}}\
        """
            .formatted(ItemId.of(LoopHarness.KEY, 0, 1));

    cancel(produce(1, new ItemContent("", "", "", new byte[0], stored.getBytes(UTF_8))));

    assertThat(queue.storedState(StateKind.OUTGOING_CANCELLATION))
        .singleElement()
        .matches(entry -> OutgoingCancellation.decode(entry).queues().contains(PartQueues.ANY));
  }

  @Test
  void makesSendersWaitWhileItHasTooManyTombstones() {
    List<Cancellation> many =
        IntStream.range(0, 25)
            .mapToObj(page ->
                new Cancellation(
                    IntStream.range(0, 1_000).mapToObj(job -> page + "/" + job).toList(),
                    "",
                    CancelScope.ALL))
            .toList();

    assertThat(done(new JobCommand.CancelParts(many, false))).isEmpty();
    queue.settle();
    assertThat(done(new JobCommand.CancelParts(many, false))).isPresent();
  }
}
