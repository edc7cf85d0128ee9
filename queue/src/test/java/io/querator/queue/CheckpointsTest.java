package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.chain.SplitRequest;
import io.querator.queue.checkpoint.CheckpointRequest;
import io.querator.queue.checkpoint.WriteResult;
import io.querator.storage.PartitionStore;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import io.querator.storage.state.checkpoint.DiscardRecord;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The costs and the limits of checkpoints in one partition.
final class CheckpointsTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final QueueSettings PLAIN = new QueueSettings(LoopHarness.LEASE, HOUR, 0, "");

  private final LoopHarness harness =
      new LoopHarness(
          PLAIN.withKeeping(new KeepRule(HOUR, false, List.of())), PartitionLimits.DEFAULT, 10_000);

  private List<ItemId> leased(int count) {
    harness.produce(Collections.nCopies(count, "job").toArray(String[]::new));
    return harness.lease(count).stream().map(LeasedItem::id).toList();
  }

  private static Command<WriteResult> write(ItemId id, String name, String value, boolean replace) {
    return new Command.Checkpoints<>(
        new CheckpointRequest.Write(
            id, new CheckpointRecord(CheckpointRecord.Kind.STEP, name, value, 0), replace));
  }

  private WriteResult result(Command<WriteResult> command) {
    return ((Outcome.Done<WriteResult>) harness.call(command)).value();
  }

  /// Runs the commands in as few turns as possible.
  private void callAll(Stream<Command<?>> commands) {
    commands
        .gather(Gatherers.windowFixed(200))
        .forEach(batch -> {
          batch.forEach(harness::submit);
          do {
            harness.loop.step();
          } while (harness.mailbox.depth() > 0);
        });
  }

  private void assertNoneStored() {
    harness.advance(Duration.ofSeconds(2));
    assertThat(Stream.of(StateKind.values()).filter(StateKind::isCheckpoint))
        .flatMap(harness::storedState)
        .isEmpty();
    assertThat(harness.storedKeys()).noneMatch(DiscardRecord::is);
  }

  @Test
  void theWritesOfManyJobsShareOneCommitAndAtMostOneRead() {
    result(write(leased(1).getFirst(), "first use", "", false));
    List<ItemId> jobs = leased(50);
    List<String> statements = new ArrayList<>();
    harness.duringRead = () -> statements.add("read");
    harness.duringCommit = () -> statements.add("commit");

    for (int step = 0; step < 20; step++) {
      String name = "step " + step;
      callAll(jobs.stream().map(id -> write(id, name, "1", false)));

      assertThat(statements)
          .isEqualTo(
              step < CheckpointIndex.PAGE_IDS ? List.of("commit") : List.of("read", "commit"));
      statements.clear();
    }
  }

  @Test
  void aQueueWithoutCheckpointsNeverLooksForThem() {
    List<String> calls = new ArrayList<>();
    harness.aroundStore =
        store ->
            (PartitionStore)
                Proxy.newProxyInstance(
                    PartitionStore.class.getClassLoader(),
                    new Class<?>[] {PartitionStore.class},
                    (_, method, arguments) -> {
                      calls.add(method.getName());
                      return method.invoke(store, arguments);
                    });
    harness.restart();
    calls.clear();

    List<ItemId> jobs = leased(2);
    harness.call(new Command.Release(jobs, 0));
    assertThat(harness.lease(2)).extracting(LeasedItem::id).isEqualTo(jobs);
    harness.call(new Command.Complete(jobs));
    harness.advance(HOUR.plusSeconds(1));

    assertThat(calls).contains("commit").doesNotContain("state");
    assertThat(harness.storedRows()).isEmpty();
    assertThat(harness.storedState(StateKind.JOB_FORMAT)).isEmpty();
  }

  @Test
  void aWaitingJobLeavesTheCache() {
    List<ItemId> jobs = leased(20);
    callAll(jobs.stream().map(id -> write(id, "a", "1", false)));
    long whileLeased = harness.memory.usedBytes();

    var wait = new SplitRequest(List.of(), "", 0, false, "", List.of("go"), false);
    callAll(jobs.stream().map(id -> new Command.Split(id, wait)));
    long whileWaiting = harness.memory.usedBytes();
    harness.restart();

    assertThat(whileWaiting).isLessThan(whileLeased).isEqualTo(harness.memory.usedBytes());
  }

  @Test
  void aWorkerThatHasReleasedAJobCannotWriteDuringItsNextLease() {
    harness.call(new Command.Release(leased(1), 1)); // The delay moves this count into the row.
    LeasedItem first = harness.lease(1).getFirst();
    harness.call(new Command.Release(List.of(first.id()), 0));
    LeasedItem second = harness.lease(1).getFirst();
    harness.restart();

    assertThat(second.id()).isEqualTo(first.id());
    assertThat(writeAs(first)).isEqualTo(WriteResult.Refused.OUTDATED_ID);
    assertThat(writeAs(second)).isInstanceOf(WriteResult.Stored.class);
  }

  private WriteResult writeAs(LeasedItem job) {
    var step = new CheckpointRecord(CheckpointRecord.Kind.STEP, "a", "1", 0);
    OptionalInt releases = OptionalInt.of(job.extra().releases());
    return result(
        new Command.Checkpoints<>(new CheckpointRequest.Write(job.id(), releases, step, false)));
  }

  @Test
  void jobsWithAndWithoutCheckpointsStayReleasedAfterARestart() {
    List<ItemId> jobs = leased(2);
    result(write(jobs.getLast(), "a", "1", false));

    harness.call(new Command.Release(jobs, 0));
    harness.restart();

    assertThat(harness.lease(2)).extracting(LeasedItem::attempts).containsExactly(1, 1);
  }

  @Test
  void refusesOnlyTheWriteBeyondTheCount() {
    ItemId job = leased(1).getFirst();
    callAll(IntStream.range(1, 10_000).mapToObj(i -> write(job, "step " + i, "", false)));

    assertThat(result(write(job, "last", "", false))).isInstanceOf(WriteResult.Stored.class);
    assertThat(result(write(job, "more", "", false))).isEqualTo(WriteResult.Refused.TOO_MANY);
    assertThat(result(write(job, "step 1", "new", true))).isInstanceOf(WriteResult.Stored.class);

    harness.call(new Command.Delete(List.of(job)));
    harness.loop.step();
    harness.restart();
    assertNoneStored();
  }

  @Test
  void refusesOnlyTheWriteBeyondTheSize() {
    ItemId job = leased(1).getFirst();
    String largest = "x".repeat(64 << 10);
    callAll(IntStream.range(0, 256).mapToObj(i -> write(job, "step " + i, largest, false)));

    assertThat(result(write(job, "more", "x", false))).isEqualTo(WriteResult.Refused.TOO_LARGE);
    result(write(job, "step 0", "", true));
    assertThat(result(write(job, "more", largest, false))).isInstanceOf(WriteResult.Stored.class);
  }

  @Test
  void aClearDeletesTheCheckpointsOfMoreJobsThanOneSweepTakes() {
    callAll(leased(600).stream().map(id -> write(id, "a", "1", false)));

    harness.call(new Command.Clear(true, true, true));
    harness.settle();

    assertNoneStored();
  }

  @Test
  void checkpointsEndWithTheirJobAfterKeepWasSwitchedOff() {
    List<ItemId> jobs = leased(2);
    callAll(jobs.stream().map(id -> write(id, "a", "1", false)));
    harness.call(new Command.Complete(jobs.subList(0, 1)));

    harness.call(new Command.Configure(PLAIN));
    harness.call(new Command.Complete(jobs.subList(1, 2)));

    assertNoneStored();
  }
}
