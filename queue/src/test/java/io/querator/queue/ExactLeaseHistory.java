package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.flow.GroupHeadMarker;
import io.querator.queue.loop.Submission;
import io.querator.queue.model.Unique;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.Faults.CommitFault;
import io.querator.storage.Micros;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.state.LeaseRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Random calls of SQS clients, several in a turn, with failed commits and restarts. It compares
/// the partition with an [ExactLeaseModel].
final class ExactLeaseHistory {
  private final SplittableRandom random;
  private final FlowHarness queue;
  private final LoopHarness loop;
  private final ExactLeaseModel model;
  private final boolean fifo;
  private final boolean roomy;

  /// The ids of all leases so far.
  private final List<ItemId> ids = new ArrayList<>();

  private final List<Runnable> afterTurn = new ArrayList<>();
  private int produced;

  ExactLeaseHistory(long seed) {
    random = new SplittableRandom(seed);
    fifo = oneIn(2);
    roomy = oneIn(2);
    int maxAttempts = oneIn(2) ? 0 : 3;
    Flow flow = new Flow(Duration.ZERO, FlowLimit.NONE, fifo ? 10 : 0, List.of());
    queue = new FlowHarness(flow, roomy ? PartitionLimits.DEFAULT : LoopHarness.small(4, 2));
    loop = queue.loop;
    loop.takeOver(
        new QueueSettings(
            "",
            LoopHarness.LEASE,
            Duration.ofDays(4),
            maxAttempts,
            "dead",
            RetryRule.NONE,
            false,
            flow));
    model = new ExactLeaseModel(maxAttempts, loop.clock.micros());
  }

  void run(int steps) {
    for (int i = 0; i < steps; i++) {
      switch (random.nextInt(20)) {
        case 0 -> loop.restart();
        case 1, 2, 3 -> passTime();
        default -> turn();
      }
      loop.settle();
      PartitionStats stats = loop.loop.stats();
      assertThat(stats.leased()).as("leased").isEqualTo(model.leased());
      assertThat(stats.total()).as("total").isEqualTo(model.items.size());
    }
    finish();
  }

  private boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  /// A short poll relies on the partition showing that its counts are about to change.
  private void passTime() {
    loop.clock.advance(Duration.ofSeconds(random.nextInt(1, 40)));
    long now = loop.clock.micros();
    assertThat(loop.loop.nextReturn() <= now).as("returning").isEqualTo(model.passTo(now));
  }

  /// Time passes in whole seconds, so the grace period of a reloaded lease makes no difference.
  private Duration timeout() {
    return oneIn(3) ? Duration.ZERO : Duration.ofSeconds(random.nextInt(60)).plusMillis(500);
  }

  private void turn() {
    for (int n = random.nextInt(4); n > 0; n--) {
      command();
    }
    Duration timeout = timeout();
    Waiter waiter = oneIn(3) ? null : new Waiter("worker", random.nextInt(1, 11), timeout);
    if (waiter != null) {
      loop.room.park(waiter);
    }
    loop.nextCommit = oneIn(15) ? CommitFault.NOT_COMMITTED : CommitFault.NONE;
    for (int i = 0; i < 3; i++) {
      loop.settle();
    }
    loop.nextCommit = CommitFault.NONE;
    afterTurn.forEach(Runnable::run);
    afterTurn.clear();
    if (waiter != null) {
      loop.room.leave(waiter, Outcome.Reason.TIMEOUT);
      List<LeasedItem> lease = LoopHarness.items(waiter);
      model.leased(lease, Micros.of(timeout), roomy);
      ids.addAll(FlowHarness.ids(lease));
    }
  }

  private <R> void submit(Command<R> command, Consumer<R> answered) {
    Submission<R> submission = loop.submit(command);
    afterTurn.add(() -> answered.accept(((Outcome.Done<R>) submission.outcome.join()).value()));
  }

  private void command() {
    switch (ids.isEmpty() ? 0 : random.nextInt(3)) {
      case 0 -> produce();
      case 1 -> {
        var complete = new LeaseCommand.Complete(someIds(), !oneIn(4), !oneIn(4));
        submit(complete, lost -> model.completed(complete, lost));
      }
      default -> {
        var extend = new LeaseCommand.Extend(someIds(), Micros.of(timeout()), true, !oneIn(4));
        submit(extend, results -> model.extended(extend, results));
      }
    }
  }

  /// Mostly recent ids, which may belong to the same item.
  private List<ItemId> someIds() {
    int from = oneIn(5) ? 0 : Math.max(0, ids.size() - 15);
    return Stream.generate(() -> ids.get(random.nextInt(from, ids.size())))
        .limit(random.nextInt(1, 6))
        .toList();
  }

  private void produce() {
    String group = fifo ? "g" + random.nextInt(5) : "";
    String key = fifo ? "k" + random.nextInt(150) : "";
    String text = "/" + group + "/" + ++produced;
    Unique unique =
        fifo ? new Unique(Unique.While.WITHIN, ExactLeaseModel.PERIOD_MICROS, false, 0, key) : null;
    NewItem item = new NewItem(FlowHarness.content(text), Command.AT_ONCE, unique);
    submit(
        new AddCommand.Produce(List.of(item), 0, null, true),
        answer ->
            model.produced(
                text, group, key, answer.ids().getFirst(), !answer.duplicates().isEmpty()));
  }

  /// Every item that is left comes once, and nothing stays in the store.
  private void finish() {
    loop.advance(Duration.ofMinutes(2));
    model.passTo(loop.clock.micros());
    assertThat(queue.workOff(20))
        .containsExactlyInAnyOrderElementsOf(model.items.stream().map(item -> item.text).toList());
    for (int i = 0; i < 3; i++) {
      loop.advance(Duration.ofHours(1));
    }
    assertThat(loop.dead)
        .map(item -> new String(item.content().payload(), StandardCharsets.UTF_8))
        .containsExactlyInAnyOrderElementsOf(model.dead);
    assertThat(loop.storedRows()).isEmpty();
    assertThat(loop.storedKeys()).isEmpty();
    assertThat(loop.storedLeases())
        .noneMatch(row -> LeaseRecord.decode(row) == null || GroupHeadMarker.is(row));
    assertThat(loop.leases.used()).isZero();
  }
}
