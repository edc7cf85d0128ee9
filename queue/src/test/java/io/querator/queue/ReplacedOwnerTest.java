package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.CheckpointRequest.Write;
import io.querator.queue.JobCommand.Checkpoints;
import io.querator.queue.LeaseCommand.CheckLeases;
import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.LeaseCommand.Extend;
import io.querator.queue.LeaseCommand.Release;
import io.querator.queue.LeaseCommand.Retry;
import io.querator.queue.LeaseCommand.RetryItem;
import io.querator.storage.BatchBuilder;
import io.querator.storage.TurnToken;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// An owner that has not learned of its replacement does not know the leases of the new owner.
final class ReplacedOwnerTest {
  static Stream<Function<ItemId, Command<?>>> commands() {
    CheckpointRecord step = new CheckpointRecord(CheckpointRecord.Kind.STEP, "s", "1", 0);
    return Stream.of(
        id -> new Complete(List.of(id), false, false, Map.of()),
        id -> new Retry(List.of(new RetryItem(id, Command.AT_ONCE, false, "")), false),
        id -> new Release(List.of(id), 0),
        id -> new Extend(List.of(id), 1_000_000),
        id -> new CheckLeases(List.of(id)),
        id -> new Checkpoints<>(new Write(id, step, false)));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void doesNotSayThatALeaseIsLost(Function<ItemId, Command<?>> command) {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a");
    ItemId id = partition.lease(1).getFirst().id();
    partition.call(new Release(List.of(id), 0));
    assertThat(partition.call(command.apply(id))).isInstanceOf(Outcome.Done.class);

    partition.write(opened -> new BatchBuilder(opened, new TurnToken(0)).build());

    assertThat(partition.call(command.apply(id)))
        .isEqualTo(new Outcome.NotExecuted<>(Outcome.Reason.MOVED));
  }
}
