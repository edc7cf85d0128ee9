package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.PartitionStore;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.state.JobFormatMark;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import io.querator.storage.state.checkpoint.DiscardRecord;
import io.querator.storage.state.checkpoint.Round;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The costs and the limits of checkpoints in one partition.
@Tag("slow")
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
    return new JobCommand.Checkpoints<>(
        new CheckpointRequest.Write(
            id, new CheckpointRecord(CheckpointRecord.Kind.STEP, name, value, 0), replace));
  }

  private static Command<WriteResult> write(ItemId id, String name, String value, Round round) {
    var checkpoint = new CheckpointRecord(CheckpointRecord.Kind.STEP, name, value, 0).with(round);
    return new JobCommand.Checkpoints<>(new CheckpointRequest.Write(id, checkpoint, false));
  }

  private static Command<WriteResult> enter(ItemId id, String loop, int round) {
    return write(id, loop, "state", new Round("", round, false));
  }

  private static Command<WriteResult> signal(ItemId id, String name, String value) {
    var signal = new CheckpointRecord(CheckpointRecord.Kind.SIGNAL, name, value, 0);
    return new JobCommand.Checkpoints<>(new CheckpointRequest.Signal(id, id.toString(), signal));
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
    harness.call(new LeaseCommand.Release(jobs, 0));
    List<ItemId> again = FlowHarness.ids(harness.lease(2));
    assertThat(again).hasSize(2).isEqualTo(jobs.stream().map(id -> id.delivery(1)).toList());
    harness.call(new LeaseCommand.Complete(again));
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
    callAll(jobs.stream().map(id -> new LeaseCommand.Split(id, wait)));
    long whileWaiting = harness.memory.usedBytes();
    harness.restart();

    assertThat(whileWaiting).isLessThan(whileLeased).isEqualTo(harness.memory.usedBytes());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWorkerThatHasReleasedAJobCannotWriteDuringItsNextLease(boolean allNodesAreNew) {
    harness.allNodesAreNew = allNodesAreNew;
    harness.call(
        new LeaseCommand.Release(leased(1), 1)); // The delay moves this count into the row.
    LeasedItem first = harness.lease(1).getFirst();
    harness.call(new LeaseCommand.Release(List.of(first.id()), 0));
    LeasedItem second = harness.lease(1).getFirst();
    harness.restart();

    assertThat(second.id().equals(first.id())).isNotEqualTo(allNodesAreNew);
    assertThat(writeAs(first)).isEqualTo(WriteResult.Refused.OUTDATED_ID);
    assertThat(writeAs(second)).isInstanceOf(WriteResult.Stored.class);
  }

  private WriteResult writeAs(LeasedItem job) {
    var step = new CheckpointRecord(CheckpointRecord.Kind.STEP, "a", "1", 0);
    OptionalInt releases = OptionalInt.of(job.extra().releases());
    return result(
        new JobCommand.Checkpoints<>(new CheckpointRequest.Write(job.id(), releases, step, false)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void jobsWithAndWithoutCheckpointsStayReleasedAfterARestart(boolean allNodesAreNew) {
    harness.allNodesAreNew = allNodesAreNew;
    List<ItemId> jobs = leased(2);
    result(write(jobs.getLast(), "a", "1", false));

    harness.call(new LeaseCommand.Release(jobs, 0));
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

    harness.call(new RemovalCommand.Delete(List.of(job)));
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
  void signalsCannotUseUpTheRoomForSteps() {
    ItemId job = leased(1).getFirst();
    String largest = "x".repeat(64 << 10);
    callAll(IntStream.range(0, 256).mapToObj(i -> signal(job, "signal " + i, largest)));

    assertThat(result(signal(job, "more", "x"))).isEqualTo(WriteResult.Refused.TOO_LARGE);
    assertThat(result(write(job, "charge", "17", false))).isInstanceOf(WriteResult.Stored.class);
  }

  @Test
  void storesTheStepThatFillsAJobAndFreesItsRoomInTheNextRound() {
    ItemId job = leased(1).getFirst();
    String largest = "x".repeat(1 << 20);
    result(enter(job, "loop", 1));
    for (int i = 0; i < 16; i++) {
      assertThat(result(write(job, "step " + i, largest, new Round("loop", 1, false))))
          .isInstanceOf(WriteResult.Stored.class);
    }
    assertThat(result(write(job, "more", "x", false))).isEqualTo(WriteResult.Refused.TOO_LARGE);
    assertThat(result(signal(job, "go", "x"))).isInstanceOf(WriteResult.Stored.class);

    result(enter(job, "loop", 2));

    assertThat(result(write(job, "more", "x", false))).isInstanceOf(WriteResult.Stored.class);
    assertThat(harness.storedState(StateKind.LARGE_CHECKPOINT)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"200,2", "5,40", "2,9999"})
  void finishedRoundsTakeNoStorage(int rounds, int steps) {
    ItemId job = leased(1).getFirst();
    result(enter(job, "loop", 1));

    for (int number = 1; number <= rounds; number++) {
      Round round = new Round("loop", number, false);
      callAll(IntStream.range(1, steps).mapToObj(i -> write(job, "step " + i, "1", round)));
      assertThat(result(write(job, "last", "1", round))).isInstanceOf(WriteResult.Stored.class);
      result(enter(job, "loop", number + 1));
    }
    harness.restart();
    harness.advance(Duration.ofSeconds(2));

    assertThat(harness.storedState(StateKind.CHECKPOINT)).hasSize(1);
    assertThat(harness.storedState(StateKind.CHECKPOINT_IDS)).isEmpty();
    assertThat(harness.storedKeys()).noneMatch(DiscardRecord::is);
  }

  @Test
  void limitsTheUnfinishedLoopsAndKeepsThemApartFromSteps() {
    ItemId job = leased(1).getFirst();
    result(write(job, "step", "", false));
    callAll(IntStream.range(0, 64).mapToObj(i -> enter(job, "loop " + i, 1)));

    assertThat(result(enter(job, "more", 1))).isEqualTo(WriteResult.Refused.TOO_MANY_LOOPS);
    result(write(job, "loop 0", "", new Round("", 2, true)));
    assertThat(result(enter(job, "step", 1))).isEqualTo(WriteResult.Refused.WRONG_ROUND);
    assertThat(result(write(job, "loop 1", "", true))).isEqualTo(WriteResult.Refused.WRONG_ROUND);
    assertThat(result(enter(job, "more", 1))).isInstanceOf(WriteResult.Stored.class);
  }

  @ParameterizedTest
  @CsvSource({"65536,0,false", "65537,0,true", "1,1,true"})
  void onlyLoopsAndLargeValuesMarkTheLoopFormat(int bytes, int round, boolean marks) {
    result(write(leased(1).getFirst(), "a", "x".repeat(bytes), new Round("", round, false)));

    harness.restart();

    assertThat(
            harness.storedState(StateKind.JOB_FORMAT).stream()
                .anyMatch(mark -> mark.key().equals(JobFormatMark.LOOPS.key())))
        .isEqualTo(marks);
  }

  @Test
  void aClearDeletesTheCheckpointsOfMoreJobsThanOneSweepTakes() {
    callAll(leased(600).stream().map(id -> write(id, "a", "1", false)));

    harness.call(new RemovalCommand.Clear(true, true, true));
    harness.settle();

    assertNoneStored();
  }

  @Test
  void checkpointsEndWithTheirJobAfterKeepWasSwitchedOff() {
    List<ItemId> jobs = leased(2);
    callAll(jobs.stream().map(id -> write(id, "a", "1", false)));
    harness.call(new LeaseCommand.Complete(jobs.subList(0, 1)));

    harness.call(new ControlCommand.Configure(PLAIN));
    harness.call(new LeaseCommand.Complete(jobs.subList(1, 2)));

    assertNoneStored();
  }
}
