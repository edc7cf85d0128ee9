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
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.Position;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.SubscriptionCursor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A topic with one partition and three subscribers, in a [SimulatedCluster] without faults.
final class SimulatedTopic {
  static final List<String> SUBSCRIBERS = List.of("a", "b", "c");

  /// The commits of all four queues.
  final List<Batch> commits = new ArrayList<>();

  final List<String> published = new ArrayList<>();
  private final long seed;
  final SimulatedCluster cluster;
  final SimulatedPartition partition;
  boolean writesOldCursors;
  private int events;

  SimulatedTopic(long seed) {
    this.seed = seed;
    cluster =
        new SimulatedCluster(new SplittableRandom(seed), TransferHistory.Defect.NONE, this::commit);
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
        name, Duration.ofMinutes(1), Duration.ofDays(30), 0, "", RetryRule.NONE, false, Flow.NONE);
  }

  private CommitResult commit(Batch batch) {
    CommitResult result =
        cluster.truth.commit(List.of(writesOldCursors ? withOldCursors(batch) : batch)).getFirst();
    commits.add(batch);
    if (result instanceof CommitResult.Committed
        && cluster.queueOf(batch.partition().key()).equals("topic")) {
      batch.items().stream()
          .filter(row -> row.head().isItem() || row.head().isKept())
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
        List.of(),
        cursor.sending());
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
  Instant publishUnderTwoOwners(int count) {
    subscribe(List.of());
    Instant start = cluster.clock.instant();
    for (int i = 0; i < count; i++) {
      if (i == count / 2) {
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

  void subscribe(List<Subscription> subscriptions) {
    KeepRule rule = partition.settings.keeping();
    partition.settings = partition.settings.withKeeping(rule.with(subscriptions));
    partition.owner().call(new ControlCommand.Configure(partition.settings));
    settle();
  }

  void publish() {
    publish(1, "");
  }

  void publish(int count, String group) {
    ItemExtra extra = ItemExtra.NONE.with(new ItemFlow(Subqueue.PRIORITY_NORMAL, "", group));
    List<AddCommand.NewItem> items =
        Stream.generate(() -> new ItemContent("", "", "", ("e" + ++events).getBytes(UTF_8)))
            .map(event -> new AddCommand.NewItem(event.with(extra), Command.AT_ONCE))
            .limit(count)
            .toList();
    partition.owner().call(new AddCommand.Produce(items, cluster.clock.micros(), null));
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
