package io.querator.queue.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.ControlCommand;
import io.querator.queue.QueueSettings;
import io.querator.storage.Batch;
import io.querator.storage.CommitResult;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.catalog.Subscription;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.Position;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.SubscriptionCursor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks how the subscriptions of one topic share their reads, and keep their places.
@Tag("slow")
final class SharedCopiesTest {
  private static final List<String> SUBSCRIBERS = List.of("a", "b", "c");

  @Test
  void sendsCopiesWithoutReadingThemBack() {
    Topic topic = new Topic(1);
    topic.cluster.reads.clear();

    topic.publishAndSettle();

    topic.assertAllHaveEveryEvent();
    assertThat(topic.cluster.reads).containsOnlyOnce("items").doesNotContain("subqueue");
  }

  @Test
  void aTargetThatDoesNotAnswerCostsTwoPagesAndHoldsUpNoOther() {
    Topic topic = new Topic(1);
    topic.cluster.network.silent.add("b");

    for (int page = 0; page < 5; page++) {
      topic.publishAndSettle();
    }
    topic.cluster.replaceOwner(topic.partition);
    topic.publishAndSettle();

    assertThat(topic.received("a")).isEqualTo(topic.published);
    assertThat(topic.partition.rows())
        .filteredOn(row -> ChainRows.isLane(row.head().dueAt()))
        .hasSize(2);

    topic.cluster.network.silent.clear();
    topic.settle();

    topic.assertAllHaveEveryEvent();
  }

  @Test
  void everySubscriberGetsEachEventOnceDespiteFailures() {
    for (int seed = 0; seed < 10; seed++) {
      Topic topic = new Topic(seed);
      topic.cluster.network.reliable = false;

      for (int step = 1; step <= 30; step++) {
        topic.publish();
        topic.cluster.stepSome(List.of(topic.partition));
        topic.cluster.network.deliverLateCopy();
        topic.cluster.clock.advance(Duration.ofMillis(400));
        if (step % 11 == 0) {
          topic.cluster.replaceOwner(topic.partition);
        }
      }
      topic.cluster.network.reliable = true;
      topic.settle();

      topic.assertAllHaveEveryEvent();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void continuesInTheMiddleOfAPageWhenTheEndIsRemoved(boolean endedInOlderVersion) {
    Topic topic = new Topic(1);
    topic.cluster.network.silent.addAll(SUBSCRIBERS);
    for (int i = 0; i < 3; i++) {
      topic.publishAndSettle();
    }
    List<String> beforeTheEnd = List.copyOf(topic.published);
    topic.endAt(topic.cluster.clock.instant().minusSeconds(1));
    for (int i = 0; i < 3; i++) {
      topic.publishAndSettle();
    }
    topic.writesOldCursors = endedInOlderVersion;
    topic.cluster.network.silent.clear();
    topic.settle();
    topic.writesOldCursors = false;
    topic.cluster.replaceOwner(topic.partition);
    topic.settle();
    assertThat(topic.received("a")).isEqualTo(beforeTheEnd);
    assertThat(topic.published).hasSizeGreaterThan(beforeTheEnd.size());

    topic.endAt(null);

    topic.assertAllHaveEveryEvent();
  }

  @Test
  void copiesNothingTwiceAfterTheEndWasMovedIntoThePast() {
    Topic topic = new Topic(1);
    topic.publishAndSettle();
    topic.endAt(Instant.EPOCH);
    topic.publishAndSettle();
    topic.cluster.replaceOwner(topic.partition);
    topic.settle();
    assertThat(topic.received("a")).hasSize(1);

    topic.endAt(topic.cluster.clock.instant());

    topic.assertAllHaveEveryEvent();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 255, 256, 257, 300, 599, 600})
  void aReplayBeginsAtItsStartAmongTheEventsOfSeveralOwners(int first) {
    Topic topic = new Topic(1);
    Instant start = topic.publishUnderTwoOwners(600);

    topic.replay(start.plusSeconds(first));
    // The simulation's transfers are small, so these copies need more time.
    topic.settle();
    topic.settle();

    assertThat(topic.received("a"))
        .containsExactlyInAnyOrderElementsOf(topic.published.subList(first, 600));
  }

  @Test
  void findsTheStartOfAReplayInAFewEventsWithAFewReads() {
    Topic topic = new Topic(1);
    Instant start = topic.publishUnderTwoOwners(10);
    topic.cluster.reads.clear();

    topic.replay(start.plusSeconds(3));

    assertThat(topic.received("a")).hasSize(7);
    assertThat(topic.cluster.reads).filteredOn("heads"::equals).hasSizeBetween(1, 3);
  }

  private static final class Topic {
    private final List<String> published = new ArrayList<>();
    private final long seed;
    private final SimulatedCluster cluster;
    private final SimulatedPartition partition;
    private boolean writesOldCursors;

    Topic(long seed) {
      this.seed = seed;
      cluster =
          new SimulatedCluster(
              new SplittableRandom(seed), TransferHistory.Defect.NONE, this::commit);
      cluster.network.reliable = true;
      List<Subscription> subscriptions = new ArrayList<>();
      for (String name : SUBSCRIBERS) {
        cluster.create(settings(name));
        subscriptions.add(
            new Subscription(
                subscriptions.size() + 1,
                name,
                name,
                cluster.anchor(name).bits(),
                List.of(),
                null,
                null,
                false));
      }
      cluster.create(
          settings("topic").withKeeping(new KeepRule(Duration.ofDays(1), true, subscriptions)));
      partition = cluster.partitions("topic").getFirst();
      settle();
    }

    private static QueueSettings settings(String name) {
      return new QueueSettings(
          name, Duration.ofMinutes(1), Duration.ofDays(1), 0, "", RetryRule.NONE, false, Flow.NONE);
    }

    private CommitResult commit(Batch batch) {
      CommitResult result =
          cluster
              .truth
              .commit(List.of(writesOldCursors ? withOldCursors(batch) : batch))
              .getFirst();
      if (result instanceof CommitResult.Committed
          && cluster.queueOf(batch.partition().key()).equals("topic")) {
        batch.items().stream()
            .filter(row -> row.head().isItem())
            .forEach(row -> published.add(ChainLedger.payload(row.content())));
      }
      return result;
    }

    private Batch withOldCursors(Batch batch) {
      List<StateEntry> puts =
          batch.state().puts().stream()
              .map(entry ->
                  entry.key().kind() == StateKind.SUBSCRIPTION_CURSOR
                      ? asOldCursor(SubscriptionCursor.decode(entry)).encode()
                      : entry)
              .toList();
      return new Batch(
          batch.partition(),
          batch.token(),
          batch.items(),
          batch.moves(),
          batch.removed(),
          batch.leases(),
          batch.endedLeases(),
          batch.keys(),
          batch.removedKeys(),
          batch.lowWater(),
          new StateChanges(puts, batch.state().deletes()),
          batch.workBytes(),
          batch.movedBytes());
    }

    /// Version 0.4.0 stored no `until`, and left an ended cursor after its last page.
    private SubscriptionCursor asOldCursor(SubscriptionCursor cursor) {
      long last =
          partition.rows().stream()
              .filter(row -> row.head().isKept())
              .mapToLong(row -> Position.number(row.position()))
              .max()
              .orElseThrow();
      return new SubscriptionCursor(
          cursor.id(),
          cursor.ended() ? last : cursor.after(),
          cursor.pending(),
          cursor.copied(),
          cursor.missed(),
          cursor.behindSince(),
          cursor.ended(),
          null,
          List.of());
    }

    void endAt(@Nullable Instant until) {
      KeepRule rule = partition.settings.keeping();
      List<Subscription> changed =
          rule.subscriptions().stream()
              .map(one ->
                  new Subscription(
                      one.id(), one.name(), one.to(), one.anchor(), List.of(), null, until, false))
              .toList();
      subscribe(changed);
    }

    /// Removes the subscriptions, and publishes one event per second.
    ///
    /// @return the time of the first event
    Instant publishUnderTwoOwners(int events) {
      subscribe(List.of());
      Instant start = cluster.clock.instant();
      for (int i = 0; i < events; i++) {
        if (i == events / 2) {
          cluster.replaceOwner(partition);
        }
        publish();
        cluster.stepAll(List.of(partition));
        cluster.clock.advance(Duration.ofSeconds(1));
      }
      return start;
    }

    void replay(Instant since) {
      long anchor = cluster.anchor("a").bits();
      subscribe(List.of(new Subscription(9, "replay", "a", anchor, List.of(), since, null, false)));
    }

    private void subscribe(List<Subscription> subscriptions) {
      KeepRule rule = partition.settings.keeping();
      partition.settings = partition.settings.withKeeping(rule.with(subscriptions));
      partition.owner().call(new ControlCommand.Configure(partition.settings));
      settle();
    }

    void publish() {
      long now = cluster.clock.micros();
      ItemContent event = new ItemContent("", "", "", Long.toString(now).getBytes(UTF_8));
      partition
          .owner()
          .call(
              new AddCommand.Produce(
                  List.of(new AddCommand.NewItem(event, Command.AT_ONCE)), now, null));
    }

    void publishAndSettle() {
      publish();
      settle();
    }

    void settle() {
      for (int i = 0; i < 40; i++) {
        cluster.stepAll(cluster.partitions("topic", "a", "b", "c"));
        cluster.clock.advance(Duration.ofSeconds(1));
      }
    }

    List<String> received(String queue) {
      return cluster.partitions(queue).getFirst().rows().stream()
          .map(row -> ChainLedger.payload(row.content()))
          .toList();
    }

    void assertAllHaveEveryEvent() {
      for (String name : SUBSCRIBERS) {
        assertThat(received(name))
            .as("queue %s with seed %d", name, seed)
            .isNotEmpty()
            .containsExactlyInAnyOrderElementsOf(published);
      }
    }
  }
}
