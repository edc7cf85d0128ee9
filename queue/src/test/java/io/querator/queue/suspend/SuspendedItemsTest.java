package io.querator.queue.suspend;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.FlowHarness;
import io.querator.queue.FollowUp;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LoopHarness;
import io.querator.queue.RemovalCommand;
import io.querator.queue.SplitRequest;
import io.querator.queue.model.BlockedJoins;
import io.querator.queue.model.SuspendedCounts;
import io.querator.queue.model.SuspendedStats;
import io.querator.queue.model.TransferTarget;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.item.ItemChain;
import io.querator.storage.state.PartReport;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SuspendedItemsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final FollowUp PART =
      new FollowUp(
          new TransferTarget("parts", 0),
          new PartitionKey(7),
          LoopHarness.items("part").getFirst());

  private final FlowHarness flow = new FlowHarness(Flow.NONE);

  private List<ItemId> split(int count, String pattern, int parts) {
    flow.produce(count, pattern);
    List<ItemId> ids = FlowHarness.ids(flow.loop.lease(count));
    SplitRequest request =
        new SplitRequest(Collections.nCopies(parts, PART), "", Micros.of(TIMEOUT));
    ids.forEach(id -> flow.ask(new LeaseCommand.Split(id, request)));
    return ids;
  }

  private void assertJoins(long all, long inGroups) {
    assertThat(flow.loop.loop.stats().chains().suspended())
        .isEqualTo(new SuspendedStats(new SuspendedCounts(all, 0, 0), inGroups, BlockedJoins.NONE));
  }

  @Test
  void countsJoinsUntilTheirTimeout() {
    split(2, "//#", 1);
    split(3, "/g#/a", 1);
    flow.produce(null, TIMEOUT, "//delayed");
    assertJoins(5, 3);

    flow.loop.restart();
    flow.loop.settle();
    assertJoins(5, 3);

    flow.loop.advance(TIMEOUT.plusSeconds(1));
    assertJoins(0, 0);
  }

  @Test
  void forgetsClearedJoins() {
    split(2, "//#", 1);
    split(3, "/g#/a", 1);

    assertThat(flow.ask(new RemovalCommand.Clear(true, false, false))).isFalse();
    assertJoins(5, 3);
    flow.ask(new RemovalCommand.Clear(false, true, false));
    assertJoins(0, 0);
    split(1, "//later", 1);
    flow.loop.advance(Duration.ofMinutes(1));

    assertJoins(1, 0);
  }

  @Test
  void countsAJoinOnceThatBeginsWhileTheStoredRowsAreRead() {
    split(2, "//#", 1);
    for (int i = 0; i < 3; i++) {
      flow.produce(
          null, TIMEOUT.dividedBy(2), Collections.nCopies(500, "//delayed").toArray(String[]::new));
    }
    flow.loop.restart();

    split(1, "//later", 1);
    assertJoins(0, 0);
    IntStream.range(0, 3).forEach(_ -> flow.loop.advance(Duration.ofSeconds(1)));

    assertJoins(3, 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void countsAPartOnceThatIsFailedAndAlsoReports(boolean failedFirst) {
    String parent = split(1, "/g/a", 2).getFirst().toString();
    long join = flow.ask(new JobCommand.JoinsInGroups()).getFirst();
    PartReport failed =
        new PartReport(parent, join, 0, "", ItemChain.Ending.failed("no_queue"), "", "parts", 0);
    PartReport completed =
        new PartReport(parent, join, 0, "origin", ItemChain.Ending.completed(""), "", "parts", 0);

    flow.ask(new JobCommand.FailParts(Collections.nCopies(2, failedFirst ? failed : completed)));
    flow.ask(new JobCommand.FailParts(List.of(failedFirst ? completed : failed)));

    assertJoins(1, 1);
  }
}
