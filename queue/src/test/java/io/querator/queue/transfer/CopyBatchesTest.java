package io.querator.queue.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.RemovalCommand;
import io.querator.queue.TransferCommand;
import io.querator.storage.BatchBuilder;
import io.querator.storage.TurnToken;
import io.querator.storage.catalog.Subscription;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.JobFormatMark;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.SubscriptionCursor;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks the copies that travel in batches of kept rows, without outgoing rows of their own.
@ExtendWith(SilentLog.class)
final class CopyBatchesTest {
  private final SimulatedTopic topic = new SimulatedTopic(1);

  @ParameterizedTest
  @CsvSource({"true,'',4", "true,g,4", "false,'',7"})
  void writesOneRowForTheEventAndOneForEachSubscriber(
      boolean allNodesAreNew, String group, int rows) {
    topic.cluster.network.allNodesAreNew = allNodesAreNew;

    topic.publish(25, group);
    topic.settle();

    topic.assertAllHaveEveryEvent();
    assertThat(
            topic.commits.stream()
                .mapToInt(batch -> batch.items().size() + batch.moves().size())
                .sum())
        .isEqualTo(25 * rows);
    assertThat(
            topic.partition.state(StateKind.JOB_FORMAT).stream()
                .anyMatch(mark -> mark.key().equals(JobFormatMark.COMPACT_CHAINS.key())))
        .isEqualTo(allNodesAreNew);
  }

  @Test
  void storesTheSameCopyWithAndWithoutAnOutgoingRow() {
    topic.cluster.network.silent.add("b");
    topic.publish(1, "g");
    topic.settle();

    answerAgain();

    StoredItem direct = topic.cluster.partitions("a").getFirst().rows().getFirst();
    StoredItem rewritten = topic.cluster.partitions("b").getFirst().rows().getFirst();
    assertThat(direct.content().extra()).isEqualTo(rewritten.content().extra());
  }

  @Test
  void answersARepeatedProduceWithTheIdsOfTheKeptRows() {
    AddCommand.NewItem event =
        new AddCommand.NewItem(new ItemContent("", "", "", new byte[1]), Command.AT_ONCE);
    AddCommand.RequestKey key = new AddCommand.RequestKey(new KeyHash(1, 2), new KeyHash(3, 4));
    AddCommand.Produce produce =
        new AddCommand.Produce(List.of(event, event), topic.cluster.clock.micros(), key, true);
    List<ItemId> first = value(topic.partition.owner().call(produce)).ids();

    topic.cluster.replaceOwner(topic.partition);
    List<ItemId> second = value(topic.partition.owner().call(produce)).ids();

    assertThat(second)
        .hasSize(2)
        .isEqualTo(first)
        .allMatch(id -> topic.partition.chains().kept(id).isPresent());
    assertThat(topic.partition.rows()).hasSize(2);
  }

  private static <R> R value(Outcome<R> outcome) {
    return ((Outcome.Done<R>) outcome).value();
  }

  @Test
  void finishesCopiesThatThePreviousReleaseHasBegunInOrder() {
    topic.cluster.network.allNodesAreNew = false;
    publishWhileBIsSilent();

    topic.cluster.network.allNodesAreNew = true;
    topic.cluster.replaceOwner(topic.partition);
    topic.publish(25, "g");
    answerAgain();

    assertThat(topic.received("b")).hasSize(28).isEqualTo(topic.published);
  }

  @Test
  void countsTheCopiesOfAnOpenBatchAsOutgoing() {
    publishWhileBIsSilent();
    topic.cluster.replaceOwner(topic.partition);
    topic.settle();

    assertThat(topic.partition.owner().loop.stats().chains())
        .matches(stats ->
            stats.outgoing() == 3 && stats.waitsFor().equals("b") && stats.behindMicros() > 0);
    assertThat(cursors()).filteredOn(SubscriptionCursor::hasUndelivered).hasSize(1);

    answerAgain();

    assertThat(topic.partition.owner().loop.stats().chains().outgoing()).isZero();
    assertThat(cursors()).noneMatch(SubscriptionCursor::hasUndelivered);
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void keepsTheRowsOfAnOpenBatchBeyondTheirTime(boolean unsubscribes) {
    publishWhileBIsSilent();
    if (unsubscribes) {
      topic.subscribe(List.of());
    }
    topic.cluster.replaceOwner(topic.partition);
    topic.cluster.clock.advance(Duration.ofDays(2));
    topic.settle();

    answerAgain();

    assertThat(topic.received("b")).isEqualTo(topic.published);
    assertThat(topic.partition.rows()).isEmpty();
    assertThat(cursors()).hasSize(unsubscribes ? 0 : 3);
  }

  @Test
  void copiesNoEventThatWasDeletedBeforeItsTargetHadAcceptedIt() {
    topic.cluster.network.paused.add("c");
    publishWhileBIsSilent();
    ItemId second = ItemId.of(topic.partition.key, topic.partition.rows().get(1).head());

    topic.partition.owner().call(new RemovalCommand.Delete(List.of(second)));
    topic.cluster.network.paused.clear();
    answerAgain();

    assertThat(topic.received("b")).containsExactly("e1", "e3");
    assertThat(topic.received("c")).containsExactly("e1", "e3");
    assertThat(cursors()).map(SubscriptionCursor::copied).containsExactly(3L, 2L, 2L);
  }

  @Test
  void givesUpTheCopiesForADeletedQueue() {
    publishWhileBIsSilent();

    topic.cluster.create(topic.cluster.partitions("b").getFirst().settings);
    answerAgain();

    assertThat(topic.received("b")).isEmpty();
    assertThat(topic.partition.rows()).allMatch(row -> row.head().isKept());
    assertThat(topic.partition.state(StateKind.TRANSFER_BATCH)).isEmpty();
  }

  @Test
  void servesTwoSubscriptionsToOneQueue() {
    long anchor = topic.cluster.anchor("a").bits();
    topic.subscribe(
        List.of(
            new Subscription(8, "one", "a", anchor, List.of(), null, null, false),
            new Subscription(9, "two", "a", anchor, List.of(), null, null, false)));

    topic.publish(25, "g");
    topic.settle();

    assertThat(topic.received("a")).hasSize(50).hasSameElementsAs(topic.published);
    assertThat(cursors()).map(SubscriptionCursor::copied).containsExactly(25L, 25L);
  }

  @Test
  void sendsAPageAgainIfItsDamagedBatchIsDeleted() {
    publishWhileBIsSilent();
    StateEntry batch = topic.partition.state(StateKind.TRANSFER_BATCH).getFirst();
    edit(new StateChanges(List.of(new StateEntry(batch.key(), "{".getBytes(UTF_8))), List.of()));
    topic.publish(2, "g");
    answerAgain();
    assertThat(topic.received("b")).isEmpty();

    edit(new StateChanges(List.of(), List.of(batch.key())));
    topic.settle();

    assertThat(topic.received("b")).hasSize(5).isEqualTo(topic.published);
  }

  @Test
  void copiesNothingTwiceAfterADamagedCursorIsRepaired() {
    publishWhileBIsSilent();
    StateEntry cursor = topic.partition.state(StateKind.SUBSCRIPTION_CURSOR).get(1);
    edit(new StateChanges(List.of(new StateEntry(cursor.key(), "{".getBytes(UTF_8))), List.of()));
    answerAgain();

    edit(new StateChanges(List.of(cursor), List.of()));
    topic.settle();

    topic.assertAllHaveEveryEvent();
  }

  private void publishWhileBIsSilent() {
    topic.cluster.network.silent.add("b");
    topic.publish(3, "g");
    topic.settle();
  }

  private void answerAgain() {
    topic.cluster.network.silent.clear();
    topic.settle();
  }

  private List<SubscriptionCursor> cursors() {
    return value(topic.partition.owner().call(new TransferCommand.Cursors()));
  }

  private void edit(StateChanges changes) {
    topic.cluster.truth.commit(
        List.of(new BatchBuilder(topic.partition.open(), new TurnToken(1)).state(changes).build()));
    topic.cluster.replaceOwner(topic.partition);
  }
}
