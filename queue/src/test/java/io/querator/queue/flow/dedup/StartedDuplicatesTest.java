package io.querator.queue.flow.dedup;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.CheckpointRequest;
import io.querator.queue.Command;
import io.querator.queue.FollowUp;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.QueueSettings;
import io.querator.queue.SplitRequest;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.model.Unique;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A job in the middle of its workflow neither swallows a new item nor is replaced by it.
final class StartedDuplicatesTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration DAY = Duration.ofDays(1);
  private static final Unique REPLACE = new Unique(Unique.While.WAITING, 0, true, 0);

  /// With these limits, further jobs are parked once this many wait.
  private static final int MARKERS = 16;

  private final LoopHarness loop =
      new LoopHarness(
          new QueueSettings("", HOUR, Duration.ofDays(30), 0, "", RetryRule.NONE, false, Flow.NONE)
              .withKeeping(new KeepRule(DAY, false, List.of())),
          LoopHarness.small(20, 20),
          10_000);

  private String key = "k";

  private AddCommand.NewItem item(String payload, Unique unique) {
    ItemFlow flow = new ItemFlow(Subqueue.PRIORITY_NORMAL, "", "g", key);
    return new AddCommand.NewItem(
        LoopHarness.content(payload, "").with(ItemExtra.NONE.with(flow)), Command.AT_ONCE, unique);
  }

  private void produce(String payload, Unique unique) {
    produce(item(payload, unique));
  }

  private void produce(AddCommand.NewItem... items) {
    assertThat(loop.call(new AddCommand.Produce(List.of(items), loop.clock.micros(), null, true)))
        .isInstanceOf(Outcome.Done.class);
  }

  private ItemId start() {
    produce("v1", Unique.WAITING);
    return loop.lease(1).getFirst().id();
  }

  /// The part never ends, so the job continues after an hour.
  private static LeaseCommand.Split gather(ItemId job) {
    FollowUp part =
        new FollowUp(
            new TransferTarget("parts", 0),
            new PartitionKey(9),
            LoopHarness.items("part").getFirst());
    return new LeaseCommand.Split(
        job, new SplitRequest(List.of(part), "", Micros.of(HOUR), false, "all", List.of(), false));
  }

  private static LeaseCommand.Split pause(ItemId job, Duration time, String... signals) {
    return new LeaseCommand.Split(
        job,
        new SplitRequest(
            List.of(), "", Micros.of(time), false, "", List.of(signals), signals.length == 0));
  }

  private void parkFurtherJobs() {
    for (int i = 0; i < MARKERS; i++) {
      ItemFlow flow = new ItemFlow(Subqueue.PRIORITY_NORMAL, "", "other " + i);
      produce(
          new AddCommand.NewItem(
              LoopHarness.content("", "").with(ItemExtra.NONE.with(flow)), Command.AT_ONCE));
      loop.call(pause(loop.lease(1).getFirst().id(), DAY, "never"));
    }
  }

  private List<String> runAll() {
    loop.advance(HOUR);
    List<String> payloads = new ArrayList<>();
    for (List<LeasedItem> next = loop.lease(1); !next.isEmpty(); next = loop.lease(1)) {
      payloads.add(LoopHarness.payload(next.getFirst()));
      loop.call(new LeaseCommand.Complete(List.of(next.getFirst().id())));
    }
    return payloads;
  }

  @ParameterizedTest
  @CsvSource({
    "k,false,false,v2", "'',false,false,v2", "k,true,false,v2", "'',true,false,v2",
    "k,false,true,v3", "'',false,true,v3", "k,true,true,v3", "'',true,true,v3"
  })
  void oneNewItemRunsAfterAJobThatWaitsForParts(
      String uniqueKey, boolean parked, boolean replace, String second) {
    key = uniqueKey;
    if (parked) {
      parkFurtherJobs();
    }
    loop.call(gather(start()));
    assertThat(loop.storedRows().stream().anyMatch(ItemHead::isScheduled)).isEqualTo(parked);

    produce("v2", replace ? REPLACE : Unique.WAITING);
    loop.restart();
    produce("v3", replace ? REPLACE : Unique.WAITING);

    assertThat(runAll()).containsExactly("v1", second);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void seesASplitOfTheSameTurn(boolean parked) {
    if (parked) {
      parkFurtherJobs();
    }
    loop.submit(gather(start()));

    produce("v2", REPLACE);

    assertThat(runAll()).containsExactly("v1", "v2");
  }

  @Test
  void protectsAJobThatWaitsForAWorkerAfterItsParts() {
    loop.call(gather(start()));
    loop.advance(HOUR);

    produce("v2", REPLACE);

    assertThat(runAll()).containsExactly("v1", "v2");
  }

  @Test
  void aJobThatWaitsForPartsIsNotDone() {
    loop.call(gather(start()));

    produce("v2", Unique.DONE);

    assertThat(runAll()).containsExactly("v1");
  }

  @ParameterizedTest
  @CsvSource({"go,false,v2", "'',false,v2", "go,true,v1 v2", "'',true,v1 v2"})
  void protectsASignalsWaitOrASleepOnlyOnRequest(String signal, boolean protects, String runs) {
    ItemId job = start();
    loop.call(signal.isEmpty() ? pause(job, HOUR) : pause(job, HOUR, signal));

    produce("v2", protects ? REPLACE.protectingStarted() : REPLACE);

    assertThat(runAll()).containsExactly(runs.split(" "));
  }

  @Test
  void resetsAReminderThatHadPartsBeforeItsSleep() {
    loop.call(gather(start()));
    loop.advance(HOUR);
    loop.call(pause(loop.lease(1).getFirst().id(), HOUR));
    loop.advance(HOUR);

    produce("v2", REPLACE);

    assertThat(runAll()).containsExactly("v2");
  }

  @ParameterizedTest
  @CsvSource({"true,v1 v2", "false,v2"})
  void protectsARetryingJobOnlyIfItHasAStep(boolean hasStep, String runs) {
    ItemId job = start();
    if (hasStep) {
      var step = new CheckpointRecord(CheckpointRecord.Kind.STEP, "reserve", "1", 0);
      loop.call(new JobCommand.Checkpoints<>(new CheckpointRequest.Write(job, step, false)));
    }
    long retryAt = loop.clock.micros() + Micros.of(HOUR);
    loop.call(new LeaseCommand.Retry(List.of(new LeaseCommand.RetryItem(job, retryAt, false))));

    produce("v2", REPLACE.protectingStarted());

    assertThat(runAll()).containsExactly(runs.split(" "));
  }

  @Test
  void eachItemOfARequestHasItsOwnRule() {
    loop.call(pause(start(), HOUR));

    produce(item("skipped", Unique.WAITING), item("v2", Unique.WAITING.protectingStarted()));

    assertThat(runAll()).containsExactly("v1", "v2");
  }
}
