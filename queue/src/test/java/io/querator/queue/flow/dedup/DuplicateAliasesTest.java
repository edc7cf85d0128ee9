package io.querator.queue.flow.dedup;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.FlowHarness;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.PartitionLimits;
import io.querator.queue.model.Unique;
import io.querator.storage.Faults.CommitFault;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.item.ItemAlias;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.KeyKind;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The records for the aliases of duplicates last as long as the job that they name.
final class DuplicateAliasesTest {
  private static final Duration SWEEP = Duration.ofMinutes(11);
  private static final Duration KEEP = Duration.ofHours(1);

  private final LoopHarness loop =
      new LoopHarness(
          FlowHarness.settings(Flow.NONE).withKeeping(new KeepRule(KEEP, false, List.of())),
          PartitionLimits.DEFAULT,
          100);

  private void produce(String... aliases) {
    ItemExtra extra = ItemExtra.NONE.with(new ItemFlow(Subqueue.PRIORITY_NORMAL, "", "g"));
    List<AddCommand.NewItem> items =
        Stream.of(aliases)
            .map(alias -> LoopHarness.content("", "").with(extra.with(new ItemAlias(alias, 0))))
            .map(content -> new AddCommand.NewItem(content, Command.AT_ONCE, Unique.DONE))
            .toList();
    assertThat(loop.call(new AddCommand.Produce(items, loop.clock.micros(), null, true)))
        .isInstanceOf(Outcome.Done.class);
  }

  private void assertAliasesAfterSweep(int own, int extra) {
    loop.advance(SWEEP);
    loop.advance(SWEEP);
    assertThat(loop.storedKeys())
        .filteredOn(key -> KeyKind.ALIAS.isPrefixOf(key.hash()))
        .hasSize(own + extra);
    assertThat(loop.storedKeys())
        .filteredOn(key -> KeyKind.EXTRA_ALIAS.isPrefixOf(key.hash()))
        .hasSize(extra);
  }

  @Test
  void staysWhileTheJobWaitsMovesAndIsKept() {
    produce("own", "own", "second", "second");
    loop.nextCommit = CommitFault.NOT_COMMITTED;
    produce("second", "third");
    assertAliasesAfterSweep(1, 2);

    loop.call(new LeaseCommand.Release(FlowHarness.ids(loop.lease(1)), 0));
    assertAliasesAfterSweep(1, 2);

    loop.call(new LeaseCommand.Complete(FlowHarness.ids(loop.lease(1))));
    loop.restart();
    assertAliasesAfterSweep(1, 2);

    loop.advance(KEEP);
    assertAliasesAfterSweep(0, 0);
  }
}
