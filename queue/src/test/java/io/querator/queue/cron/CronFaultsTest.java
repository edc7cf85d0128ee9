package io.querator.queue.cron;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.queue.Command;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.TransferCommand;
import io.querator.storage.Faults.CommitFault;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.ScheduleDefinition.Overlap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// A due time runs exactly once, whichever of its commits fails in whichever way.
@Tag("slow")
final class CronFaultsTest {
  /// The commits of a run.
  enum Step {
    /// The only commit, if the first partition is also the item's partition.
    ADD(1),
    /// Otherwise the first partition queues the item for a transfer,
    SEND(1),
    /// opens a batch,
    OPEN(2),
    /// the item's partition accepts the batch,
    TAKE(3),
    /// and the schedule records the result.
    NOTE(4),
    /// The protocol of 0.2.0 has the same steps without the batch.
    LEGACY_SEND(1),
    LEGACY_TAKE(2),
    LEGACY_NOTE(3);

    private final int commit;

    Step(int commit) {
      this.commit = commit;
    }
  }

  private int commits;

  static Stream<Arguments> faults() {
    return Stream.of(Step.values())
        .flatMap(step ->
            Stream.of(CommitFault.values())
                .flatMap(fault ->
                    Stream.of(Arguments.of(step, fault, false), Arguments.of(step, fault, true))));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void runsOnce(Step step, CommitFault fault, boolean failover) {
    for (Overlap overlap : Overlap.values()) {
      CronHarness queue = new CronHarness(step != Step.ADD);
      queue.first.startsBatches = !step.name().startsWith("LEGACY");
      queue.put(overlap);
      assertRunsOnce(queue, step, fault, failover);
    }
  }

  /// The defect: the target forgets that it has accepted a batch.
  @Test
  void findsATargetThatTakesAnItemTwice() {
    CronHarness queue = new CronHarness(true);
    Function<Command<?>, Outcome<?>> target = requireNonNull(queue.first.recipient);
    queue.first.recipient =
        command ->
            command instanceof TransferCommand.Accept accept && accept.isCancellation()
                ? new Outcome.Done<>(BatchDecision.declined(accept.batch()))
                : target.apply(command);
    queue.put(Overlap.ALLOW);

    assertThatThrownBy(() -> assertRunsOnce(queue, Step.NOTE, CommitFault.FENCED, true))
        .hasMessageContaining("[\"00:01\", \"00:01\", \"00:02\"]");
  }

  private void assertRunsOnce(CronHarness queue, Step step, CommitFault fault, boolean failover) {
    List<LoopHarness> partitions = Stream.of(queue.affinityKey, queue.first).distinct().toList();
    commits = 0;
    for (LoopHarness partition : partitions) {
      partition.duringCommit =
          () -> partition.nextCommit = ++commits == step.commit ? fault : CommitFault.NONE;
    }

    queue.first.clock.advance(CronHarness.MINUTE);
    queue.first.loop.step();
    for (int task = 0; task < 2 && commits < step.commit; task++) {
      queue.first.background.removeFirst().run();
      if (commits < step.commit) {
        queue.first.loop.step();
      }
    }
    assertThat(commits).isGreaterThanOrEqualTo(step.commit);
    partitions.stream()
        .filter(one -> failover || one.loop.isClosed())
        .forEach(LoopHarness::restart);

    assertThat(workFor90Seconds(queue)).containsExactly("00:01", "00:02");
    assertThat(queue.progress().skipped() + queue.progress().missed()).isZero();
    assertThat(queue.first.storedRows()).hasSize(1);
  }

  /// Items are completed as early as can be, so that no overlap hides a second one.
  private static List<String> workFor90Seconds(CronHarness queue) {
    List<String> times = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      times.addAll(queue.workOff());
      queue.first.settle();
      queue.advance(Duration.ofSeconds(10));
    }
    return times;
  }
}
