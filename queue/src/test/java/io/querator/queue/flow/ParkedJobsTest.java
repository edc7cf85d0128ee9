package io.querator.queue.flow;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.CheckpointRequest;
import io.querator.queue.Command;
import io.querator.queue.FollowUp;
import io.querator.queue.InspectCommand;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.QueueSettings;
import io.querator.queue.RemovalCommand;
import io.querator.queue.SplitRequest;
import io.querator.queue.inspect.Lineup;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.model.Unique;
import io.querator.storage.Faults.CommitFault;
import io.querator.storage.Micros;
import io.querator.storage.Seeds;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;
import io.querator.storage.state.cancel.CancelScope;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import io.querator.storage.state.checkpoint.ParkedJobRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// With these limits, a partition parks jobs from 16 markers on, and allows 160 markers.
@Tag("slow")
final class ParkedJobsTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final int MANY = 16;

  private static LoopHarness withManyMarkers(int groupBatch) {
    QueueSettings settings =
        new QueueSettings(
                "",
                Duration.ofHours(1),
                Duration.ofDays(30),
                0,
                "",
                RetryRule.NONE,
                false,
                new Flow(Duration.ZERO, FlowLimit.NONE, groupBatch, List.of()))
            .withKeeping(new KeepRule(DAY, false, List.of()));
    LoopHarness loop = new LoopHarness(settings, LoopHarness.small(20, 20), 10_000);
    startWaiting(loop, "marked ", MANY, Duration.ofDays(20));
    return loop;
  }

  private static void startWaiting(LoopHarness loop, String prefix, int jobs, Duration timeout) {
    for (int i = 0; i < jobs; i++) {
      loop.call(produce(loop, "first", group(prefix + i), null));
      loop.call(waitFor(loop.lease(1).getFirst(), timeout));
    }
  }

  private static ItemFlow group(String name) {
    return new ItemFlow(Subqueue.PRIORITY_NORMAL, "", name);
  }

  private static AddCommand.Produce produce(
      LoopHarness loop, String payload, ItemFlow flow, @Nullable Unique unique) {
    ItemContent content = LoopHarness.content(payload, "").with(ItemExtra.NONE.with(flow));
    var item = new AddCommand.NewItem(content, Command.AT_ONCE, unique);
    return new AddCommand.Produce(List.of(item), loop.clock.micros(), null, true);
  }

  private static LeaseCommand.Split waitFor(LeasedItem job, Duration timeout) {
    return new LeaseCommand.Split(
        job.id(),
        new SplitRequest(List.of(), "", Micros.of(timeout), false, "", List.of("go"), false));
  }

  private static List<ItemId> parked(LoopHarness loop) {
    return ids(loop, ItemHead::isScheduled);
  }

  private static List<ItemId> ids(LoopHarness loop, Predicate<ItemHead> filter) {
    return loop.storedRows().stream()
        .filter(filter)
        .map(row -> ItemId.of(LoopHarness.KEY, row))
        .toList();
  }

  private static void assertNoRecords(LoopHarness loop) {
    assertThat(loop.storedKeys()).noneMatch(key -> KeyKind.PARKED_JOB.isPrefixOf(key.hash()));
  }

  /// Completes everything that can be leased, and returns the payloads.
  private static List<String> drain(LoopHarness loop) {
    List<String> payloads = new ArrayList<>();
    for (List<LeasedItem> jobs = loop.lease(50); !jobs.isEmpty(); jobs = loop.lease(50)) {
      jobs.forEach(job -> payloads.add(LoopHarness.payload(job)));
      loop.call(new LeaseCommand.Complete(jobs.stream().map(LeasedItem::id).toList()));
    }
    return payloads;
  }

  @Test
  void moreJobsThanTheLimitOnMarkersWaitAndWakeWithoutMarkers() {
    LoopHarness loop = withManyMarkers(1);
    startWaiting(loop, "early ", 20, DAY);
    long few = loop.memory.usedBytes();

    startWaiting(loop, "late ", 180, DAY);
    long many = loop.memory.usedBytes();
    loop.advance(DAY);

    assertThat(many).isEqualTo(few);
    assertThat(loop.storedLeases()).filteredOn(GroupHeadMarker::is).hasSize(MANY);
    assertThat(drain(loop)).hasSize(200);
    assertNoRecords(loop);
  }

  @Test
  void morePlainSplitsThanTheLimitOnMarkersLeaveRoomForTheirParts() {
    LoopHarness loop = withManyMarkers(1);
    var part =
        new FollowUp(
            new TransferTarget("parts", 0), LoopHarness.KEY, LoopHarness.items("").getFirst());
    for (int i = 0; i < 200; i++) {
      loop.call(produce(loop, "parent", group("" + i), null));
      loop.call(
          new LeaseCommand.Split(
              loop.lease(1).getFirst().id(), new SplitRequest(List.of(part), "", Micros.of(DAY))));
    }
    loop.restart();

    loop.call(produce(loop, "behind", group("199"), null));
    loop.call(produce(loop, "part", group("other"), null));

    assertThat(drain(loop)).containsExactly("part");
    loop.advance(DAY);
    assertThat(drain(loop)).hasSize(201).endsWith("behind");
  }

  @Test
  void itemsInBackOffDoNotMakeAPlainSplitPark() {
    LoopHarness loop = withManyMarkers(1);
    long retryAt = loop.clock.micros() + Micros.of(DAY);
    for (int i = 0; i < 130; i++) {
      loop.call(produce(loop, "failing", group("" + i), null));
      var retry = new LeaseCommand.RetryItem(loop.lease(1).getFirst().id(), retryAt, false, "");
      loop.call(new LeaseCommand.Retry(List.of(retry)));
    }
    var part =
        new FollowUp(
            new TransferTarget("parts", 0), LoopHarness.KEY, LoopHarness.items("").getFirst());
    loop.call(produce(loop, "parent", group("parent"), null));

    loop.call(
        new LeaseCommand.Split(
            loop.lease(1).getFirst().id(), new SplitRequest(List.of(part), "", Micros.of(DAY))));

    assertNoRecords(loop);
  }

  @Test
  void groupsWithFurtherItemsCountTowardsTheLimitAndAllContinue() {
    LoopHarness loop = withManyMarkers(1);
    startWaiting(loop, "", 200, DAY);
    for (int i = 0; i < 200; i++) {
      loop.call(produce(loop, "second", group("" + i), null));
    }

    assertThat(drain(loop)).isEmpty();
    assertThat(lineup(loop).tooManyMarkers()).isTrue();
    loop.advance(DAY);
    assertThat(drain(loop)).hasSize(400);
  }

  @ParameterizedTest
  @ValueSource(strings = {"clear", "delete"})
  void aGroupStopsCountingTowardsTheLimitWhenItsFurtherItemsAreGone(String how) {
    LoopHarness loop = withManyMarkers(1);
    startWaiting(loop, "", 200, Duration.ofDays(100));
    for (int i = 0; i < 200; i++) {
      loop.call(produce(loop, "second", group("" + i), null));
    }
    assertThat(drain(loop)).isEmpty();

    List<ItemId> queued = ids(loop, ItemHead::isQueued);
    Command<?> removal =
        how.equals("clear")
            ? new RemovalCommand.ClearPage(queued, new RemovalCommand.Clear(true, false, false))
            : new RemovalCommand.Delete(queued);
    loop.call(removal);
    loop.call(produce(loop, "third", group("0"), null));
    loop.call(produce(loop, "other", group("other"), null));

    assertThat(drain(loop)).containsExactly("other");
  }

  @Test
  void leasesNeedNoFurtherReadsOnceTheLastParkedJobHasEnded() {
    LoopHarness loop = withManyMarkers(1);
    int before = readsOfALease(loop);
    startWaiting(loop, "a", 1, DAY);
    loop.advance(DAY);
    drain(loop);

    loop.advance(Duration.ofMinutes(1));

    assertThat(readsOfALease(loop)).isEqualTo(before);
  }

  @Test
  void aParkedJobPinsItsGroupToThePartition() {
    LoopHarness loop = withManyMarkers(1);
    startWaiting(loop, "a", 1, DAY);

    loop.restart();
    loop.advance(Duration.ofHours(23));

    assertThat(loop.storedKeys()).anyMatch(key -> KeyKind.AFFINITY_PIN.isPrefixOf(key.hash()));
  }

  private static int readsOfALease(LoopHarness loop) {
    loop.call(produce(loop, "job", group("counted"), null));
    loop.settle();
    AtomicInteger reads = new AtomicInteger();
    loop.duringRead = reads::incrementAndGet;
    assertThat(drain(loop)).containsExactly("job");
    return reads.get();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a"})
  void aJobThatWakesOnAnOwnerWithAnEarlierClockGetsAFullExpireTimeout(String group) {
    LoopHarness loop = withManyMarkers(1);
    loop.call(produce(loop, "first", group(group), null));
    loop.call(waitFor(loop.lease(1).getFirst(), DAY));
    loop.clock.advance(Duration.ofSeconds(-5));
    loop.restart();

    loop.call(new JobCommand.RunNow(parked(loop)));
    loop.advance(Duration.ofMinutes(1));

    assertThat(drain(loop)).containsExactly("first");
  }

  private static Lineup lineup(LoopHarness loop) {
    loop.settle();
    return ((Outcome.Done<Lineup>) loop.call(new InspectCommand.WhoIsNext())).value();
  }

  @Test
  void aParkedJobBlocksAllPrioritiesOfItsGroupUntilItsSignal() {
    LoopHarness loop = withManyMarkers(1);
    loop.call(produce(loop, "first", group("a"), null));
    LeasedItem job = loop.lease(1).getFirst();
    loop.call(waitFor(job, DAY));
    loop.call(produce(loop, "second", group("a"), null));
    loop.call(produce(loop, "urgent", group("a").withPriority(1), null));
    loop.call(produce(loop, "other", group("b"), null));
    loop.restart();

    assertThat(drain(loop)).containsExactly("other");
    var signal = new CheckpointRecord(CheckpointRecord.Kind.SIGNAL, "go", "", 0);
    loop.call(
        new JobCommand.Checkpoints<>(
            new CheckpointRequest.Signal(parked(loop).getFirst(), job.id().toString(), signal)));
    assertThat(drain(loop)).containsExactly("urgent", "first", "second");
  }

  @Test
  void theLineupNamesAParkedJobThatBlocksItsGroup() {
    LoopHarness loop = withManyMarkers(1);
    startWaiting(loop, "a", 1, DAY);
    loop.call(new RemovalCommand.Delete(ids(loop, ItemHead::isQueued)));
    loop.call(produce(loop, "second", group("a0"), null));

    assertThat(drain(loop)).isEmpty();
    assertThat(lineup(loop).groups()).map(Lineup.GroupWait::item).isEqualTo(parked(loop));
  }

  @ParameterizedTest
  @ValueSource(strings = {"cancel", "delete", "clear"})
  void theGroupContinuesWhenItsParkedJobIsRemoved(String how) {
    LoopHarness loop = withManyMarkers(1);
    startWaiting(loop, "a", 1, DAY);
    loop.call(produce(loop, "second", group("a0"), null));
    assertThat(drain(loop)).isEmpty();

    Command<?> removal =
        switch (how) {
          case "cancel" -> new JobCommand.Cancel(parked(loop), "", CancelScope.ALL);
          case "delete" -> new RemovalCommand.Delete(parked(loop));
          default -> new RemovalCommand.Clear(false, true, false);
        };
    loop.call(removal);

    assertThat(drain(loop)).containsExactly("second");
    assertNoRecords(loop);
  }

  @ParameterizedTest
  @CsvSource({"'',false,first", "key,false,first", "'',true,last", "key,true,last"})
  void deduplicationFindsAParkedJob(String key, boolean replace, String survivor) {
    LoopHarness loop = withManyMarkers(1);
    ItemFlow flow = new ItemFlow(Subqueue.PRIORITY_NORMAL, "tenant", "a", key);
    loop.call(produce(loop, "first", flow, Unique.DONE));

    loop.submit(waitFor(loop.lease(1).getFirst(), DAY));
    loop.call(produce(loop, "while it is parked", flow, Unique.DONE));
    loop.restart();
    loop.call(produce(loop, "after a restart", flow, Unique.DONE));
    loop.clock.advance(DAY);
    loop.call(produce(loop, "last", flow, new Unique(Unique.While.WAITING, 0, replace, 0)));

    assertThat(drain(loop)).containsExactly(survivor);
    assertNoRecords(loop);
  }

  @Test
  void groupsKeepTheirOrderInRandomHistories() {
    Seeds.run(Seeds.count(4), seed -> new History(seed).run());
  }

  /// Jobs of a few groups wait, wake, fail and complete, with failed commits and new owners.
  private static final class History {
    /// Two of these tenants have the same hash.
    private static final List<String> TENANTS = List.of("", "customer-1112", "customer-14445");

    private final SplittableRandom random;
    private final LoopHarness loop;

    /// The payloads of the unfinished jobs of each group, in order.
    private final Map<ItemFlow, List<String>> groups = new HashMap<>();

    private final List<LeasedItem> leased = new ArrayList<>();

    History(long seed) {
      random = new SplittableRandom(seed);
      loop = withManyMarkers(random.nextInt(1, 3));
    }

    void run() {
      for (int step = 0; step < 400; step++) {
        switch (random.nextInt(13)) {
          case 0, 1 -> add("job " + step);
          case 2, 3 -> lease();
          case 4, 5, 6, 7 -> settleOldestLease();
          case 8 -> {
            loop.settle();
            loop.clock.advance(Duration.ofSeconds(random.nextInt(10)));
          }
          case 9 -> runOrReschedule();
          case 10 -> loop.nextCommit = CommitFault.NOT_COMMITTED;
          case 11 -> cancelOrDelete();
          default -> {
            loop.settle();
            loop.restart();
          }
        }
      }
      loop.settle();
      do {
        leased.forEach(this::complete);
        leased.clear();
        loop.advance(Duration.ofMinutes(2));
        lease();
      } while (!leased.isEmpty());
      assertThat(groups.values()).allMatch(List::isEmpty);
      assertNoRecords(loop);
    }

    private ItemFlow randomGroup() {
      return new ItemFlow(
          Subqueue.PRIORITY_NORMAL, TENANTS.get(random.nextInt(3)), "g" + random.nextInt(8));
    }

    private void add(String payload) {
      ItemFlow flow = randomGroup();
      List<String> jobs = groups.computeIfAbsent(flow, _ -> new ArrayList<>());
      boolean isUnique = random.nextInt(4) == 0;
      loop.submit(produce(loop, payload, flow, isUnique ? Unique.DONE : null));
      if (!isUnique || jobs.isEmpty()) {
        jobs.add(payload);
      }
    }

    private void lease() {
      for (LeasedItem job : loop.lease(random.nextInt(1, 6))) {
        assertThat(jobsOf(job).indexOf(LoopHarness.payload(job)))
            .as("the place in its group")
            .isEqualTo(leasedWith(job).size());
        leased.add(job);
      }
    }

    private void settleOldestLease() {
      if (leased.isEmpty()) {
        return;
      }
      LeasedItem job = leased.removeFirst();
      if (random.nextInt(3) == 0) {
        complete(job);
        return;
      }
      leased.removeAll(leasedWith(job));
      if (random.nextInt(4) == 0) {
        loop.submit(new LeaseCommand.Release(List.of(job.id()), 0));
      } else {
        loop.submit(waitFor(job, Duration.ofSeconds(random.nextInt(1, 60))));
      }
    }

    private void runOrReschedule() {
      List<Long> positions =
          loop.storedKeys().stream()
              .filter(key -> KeyKind.PARKED_JOB.isPrefixOf(key.hash()) && random.nextInt(3) == 0)
              .map(key -> ParkedJobRecord.decode(key).position())
              .toList();
      List<ItemId> ids = ids(loop, row -> positions.contains(row.position()));
      Command<?> command =
          random.nextBoolean()
              ? new JobCommand.RunNow(ids)
              : new JobCommand.Reschedule(ids, loop.clock.micros() + 5_000_000);
      loop.submit(command);
    }

    private void cancelOrDelete() {
      loop.settle();
      ItemFlow flow = randomGroup();
      KeyHash hash = ParkedJobRecord.hash(flow);
      for (KeyEntry key : loop.storedKeys()) {
        if (key.hash().equals(hash) || key.hash().equals(hash.twin())) {
          List<ItemId> job =
              ids(loop, row -> row.position() == ParkedJobRecord.decode(key).position());
          Command<?> removal =
              random.nextBoolean()
                  ? new JobCommand.Cancel(job, "", CancelScope.ALL)
                  : new RemovalCommand.Delete(job);
          loop.call(removal);
          requireNonNull(groups.get(flow)).removeFirst();
        }
      }
    }

    private void complete(LeasedItem job) {
      loop.call(new LeaseCommand.Complete(List.of(job.id())));
      jobsOf(job).removeFirst();
    }

    private List<String> jobsOf(LeasedItem job) {
      return requireNonNull(groups.get(job.extra().flow()));
    }

    private List<LeasedItem> leasedWith(LeasedItem job) {
      return leased.stream().filter(one -> one.extra().flow().equals(job.extra().flow())).toList();
    }
  }
}
