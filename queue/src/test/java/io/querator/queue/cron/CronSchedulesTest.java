package io.querator.queue.cron;

import static io.querator.queue.cron.CronHarness.HOUR;
import static io.querator.queue.cron.CronHarness.MINUTE;
import static io.querator.queue.cron.CronHarness.MINUTELY;
import static io.querator.queue.cron.CronHarness.NAME;
import static io.querator.queue.cron.CronHarness.minutely;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.Command;
import io.querator.queue.CronRequest;
import io.querator.queue.FlowHarness;
import io.querator.queue.ItemId;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.RemovalCommand;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.state.ScheduleDefinition;
import io.querator.storage.state.ScheduleDefinition.Overlap;
import io.querator.storage.state.ScheduleDefinition.Timing;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// When schedules run, and that their rows are no items.
@Tag("slow")
final class CronSchedulesTest {
  private final CronHarness queue = new CronHarness(false);

  @Test
  void followsAJumpOnlyWhenBothClocksShowIt() {
    queue.put(Overlap.ALLOW);

    queue.first.databaseLead = Duration.ofHours(1);
    queue.first.heartbeat();
    assertThat(queue.workOff()).isEmpty();
    queue.first.systemLead = Duration.ofHours(1);
    queue.first.heartbeat();
    queue.first.settle();
    queue.first.advance(MINUTE);

    assertThat(queue.workOff()).containsExactly("01:00", "01:01");
  }

  @Test
  void runsAtEachDueTimeUntilItIsDeleted() {
    queue.put(Overlap.ALLOW);

    queue.advance(MINUTE.minusNanos(1_000));
    assertThat(queue.workOff()).isEmpty();
    queue.advance(Duration.ofNanos(1_000));
    queue.advance(MINUTE);
    queue.ask(new CronRequest.Delete(NAME));
    queue.advance(MINUTE);

    assertThat(queue.workOff()).containsExactly("00:01", "00:02");
    assertThat(queue.first.storedRows()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "SKIP,false,2,''",
    "SKIP,true,2,''",
    "QUEUE,false,1,00:02",
    "QUEUE,true,1,00:02",
    "ALLOW,false,0,00:02 00:03",
    "ALLOW,true,0,00:02 00:03"
  })
  void followsItsOverlapWhileAnItemIsLeased(
      Overlap overlap, boolean elsewhere, int skipped, String later) {
    CronHarness busy = new CronHarness(elsewhere);
    busy.put(overlap);
    busy.advance(MINUTE);
    List<LeasedItem> held = busy.affinityKey.lease(1);
    assertThat(busy.progress().lastId()).isEqualTo(held.getFirst().id().toString());

    busy.advance(MINUTE);
    busy.advance(MINUTE);
    List<String> beside = busy.workOff();
    busy.complete(held);

    assertThat(String.join(" ", overlap == Overlap.ALLOW ? beside : busy.workOff()))
        .isEqualTo(later);
    assertThat(busy.progress().skipped()).isEqualTo(skipped);
    assertThat(busy.first.loop.stats().skippedRuns()).isEqualTo(skipped);
    assertThat(busy.progress().isSkipping()).isEqualTo(skipped > 0);
    busy.advance(MINUTE);
    assertThat(busy.workOff()).containsExactly("00:04");
    assertThat(busy.progress().isSkipping()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"SKIP,false,''", "SKIP,true,''", "QUEUE,false,00:03", "QUEUE,true,00:03"})
  void overlapsOnlyWithItsOwnRunsInASharedGroup(Overlap overlap, boolean elsewhere, String later) {
    CronHarness shared = new CronHarness(elsewhere);
    ItemContent item =
        LoopHarness.content("x", "").with(ItemExtra.NONE.with(new ItemFlow(2, "", "db")));
    for (String name : List.of("backup", "invoice")) {
      shared.put(
          new ScheduleDefinition(name, MINUTELY, item, overlap, HOUR, Duration.ZERO, false, ""));
    }

    shared.advance(MINUTE);
    shared.advance(MINUTE);
    List<LeasedItem> held = shared.affinityKey.lease(1);
    shared.advance(MINUTE);
    shared.complete(held);

    assertThat(String.join(" ", shared.workOff())).isEqualTo(("00:01 " + later).strip());
    shared.advance(MINUTE);
    assertThat(shared.workOff()).containsExactly("00:04", "00:04");
  }

  @ParameterizedTest
  @CsvSource({
    "* * * * *,PT0S,PT5M30S,00:05,4",
    "* * * * *,PT0S,P30DT1M,00:01,43200",
    "'',PT1S,P3650DT7.5S,00:00:07,315360006",
    "0 2 * * *,PT0S,P1DT3H,02:00,1",
    "0 2 * * *,PT0S,P1DT3H1S,'',2"
  })
  void catchesUpWithTheNewestTimeOnly(
      String cron, Duration every, Duration away, String run, long missed) {
    queue.put(new Timing(cron, every, "UTC"), Duration.ZERO, false);

    queue.first.clock.advance(away);
    queue.first.restart();
    queue.advance(Duration.ZERO);

    assertThat(String.join(" ", queue.workOff())).isEqualTo(run);
    assertThat(queue.progress().missed()).isEqualTo(missed);
  }

  @Test
  void listsAScheduleAsMissingForADayAfterItsLatestMissedRun() {
    CronRequest.Page missing = new CronRequest.Page("", 10, false, true);
    long start = queue.first.clock.micros();
    queue.put(new Timing("@hourly", Duration.ZERO, "UTC"), Duration.ZERO, false);
    assertThat(queue.ask(missing)).isEmpty();

    queue.advance(HOUR.multipliedBy(3));
    queue.first.restart();

    assertThat(queue.progress().missedAt()).isEqualTo(start + 2 * Micros.of(HOUR));
    assertThat(queue.ask(missing)).hasSize(1);
    IntStream.range(0, 24).forEach(_ -> queue.advance(HOUR));
    assertThat(queue.ask(missing)).isEmpty();
  }

  @Test
  void storesAnExtendedExpressionSoThatOlderNodesOnlySkipItsSchedule() {
    Timing lastDay = new Timing("0 0 L * ?", Duration.ZERO, "Europe/Berlin");
    queue.put(lastDay, Duration.ZERO, false);

    queue.first.restart();

    assertThat(queue.list().getFirst().definition().timing()).isEqualTo(lastDay);
    assertThat(queue.list().getFirst().encode().extra())
        .asString(StandardCharsets.UTF_8)
        .contains("\"time_zone\":\"this cron expression needs feature level 6\"");
  }

  @Test
  void missesNothingWhileItIsPausedAndCanBeRunThen() {
    queue.put(MINUTELY, Duration.ZERO, true);
    queue.advance(HOUR.plusSeconds(5));

    queue.ask(new CronRequest.RunNow(NAME));
    queue.put(MINUTELY, Duration.ZERO, false);
    queue.advance(MINUTE);

    assertThat(queue.workOff()).containsExactly("01:00:05", "01:01");
    assertThat(queue.progress().missed()).isZero();
  }

  @Test
  void waitsWhileTheQueueTakesNoItems() {
    queue.put(Overlap.ALLOW);
    queue.admits = false;
    queue.advance(MINUTE);
    queue.admits = true;
    queue.first.full = true;
    queue.advance(MINUTE);
    assertThat(queue.workOff()).isEmpty();

    queue.first.full = false;
    queue.advance(Duration.ofSeconds(1));

    assertThat(queue.workOff()).containsExactly("00:02");
    assertThat(queue.progress().missed()).isOne();
  }

  @Test
  void countsAWaitingRunAsMissedWhenTheTimesChange() {
    queue.put(Overlap.ALLOW);
    queue.admits = false;
    queue.advance(MINUTE);

    queue.put(new Timing("", CronHarness.HOUR, "UTC"), Duration.ZERO, false);
    queue.admits = true;
    queue.advance(MINUTE);

    assertThat(queue.workOff()).isEmpty();
    assertThat(queue.progress().missed()).isOne();
  }

  @Test
  void countsAWaitingRunAsMissedWhenTheScheduleIsPaused() {
    Timing every = new Timing("", MINUTE, "UTC");
    queue.put(every, Duration.ZERO, false);
    queue.admits = false;
    queue.advance(MINUTE);

    queue.put(every, Duration.ZERO, true);
    queue.admits = true;
    queue.put(every, Duration.ZERO, false);

    assertThat(queue.workOff()).isEmpty();
    assertThat(queue.progress().missed()).isOne();
  }

  @Test
  void countsNoDueTimeOfAPausedScheduleAsMissed() {
    Timing every = new Timing("", MINUTE, "UTC");
    queue.put(every, Duration.ZERO, true);
    queue.advance(CronHarness.HOUR);

    queue.put(every, Duration.ZERO, false);

    assertThat(queue.progress().missed()).isZero();
  }

  @Test
  void pilesUpOnlyFewRunsWhileTheirAffinityKeyIsAway() {
    CronHarness apart = new CronHarness(true);
    Function<Command<?>, Outcome<?>> affinityKey = requireNonNull(apart.first.recipient);
    apart.first.recipient = _ -> new Outcome.Unknown<>();
    apart.put(Overlap.ALLOW);
    IntStream.range(0, 20).forEach(_ -> apart.advance(MINUTE));

    apart.first.recipient = affinityKey;
    IntStream.range(0, 2).forEach(_ -> apart.advance(Duration.ofSeconds(1)));

    assertThat(apart.workOff())
        .containsExactly("00:01", "00:02", "00:03", "00:04", "00:05", "00:06", "00:20");
    assertThat(apart.progress().missed()).isEqualTo(13);
  }

  @Test
  void keepsItsJitterOverRestartsAndPuts() {
    queue.put(MINUTELY, HOUR, false);
    long[] runs = RunTimes.next(queue.list().getFirst(), 9).toArray();

    for (int i = 0; i < runs.length; i++) {
      queue.advance(Micros.duration(runs[i] - 1 - queue.first.clock.micros()));
      queue.first.restart();
      queue.put(MINUTELY, HOUR, false);
      assertThat(queue.workOff()).isEmpty();
      queue.advance(Micros.duration(1));
      assertThat(queue.workOff()).containsExactly("00:0" + (i + 1));
    }
    assertThat(LongStream.of(runs).map(run -> run % Micros.of(MINUTE))).doesNotHaveDuplicates();
  }

  @Test
  void repeatsNothingWhenTheClockIsSetBack() {
    queue.put(Overlap.ALLOW);
    queue.advance(MINUTE);

    queue.first.clock.advance(MINUTE.negated());
    queue.first.restart();
    queue.put(new Timing("", MINUTE, "UTC"), Duration.ZERO, false);
    queue.advance(MINUTE);
    queue.advance(MINUTE);

    assertThat(queue.workOff()).containsExactly("00:01", "00:02");
  }

  /// With many items, the rows are counted by the store.
  @ParameterizedTest
  @CsvSource({"1,0", "1,20", "20,0", "20,20"})
  void isNoItemAndOutlivesClearAndExpiry(int schedules, int items) {
    LoopHarness first = queue.first;
    IntStream.range(0, schedules).forEach(i -> queue.put(minutely("s" + i, Overlap.SKIP, "")));
    first.call(new RemovalCommand.Clear(true, true, true));
    queue.put(Overlap.SKIP);
    first.settle();
    first.call(
        new RemovalCommand.Delete(
            first.storedRows().stream().map(row -> ItemId.of(LoopHarness.KEY, row)).toList()));
    IntStream.range(0, items).forEach(_ -> first.produce("plain"));

    first.restart();
    first.settle();

    assertThat(first.loop.stats().exact()).isTrue();
    assertThat(first.loop.stats().total()).isEqualTo(items);
    assertThat(first.loop.stats().scheduled()).isZero();
    queue.advance(Duration.ofDays(2));
    assertThat(queue.workOff()).hasSize(schedules + 1);
    assertThat(first.storedRows()).hasSize(schedules + 1);
  }

  @Test
  void runsAThousandAtOnceAndTakesNoMore() {
    IntStream.range(0, 1_000).forEach(i -> queue.put(minutely("s" + i, Overlap.ALLOW, "")));

    assertThat(queue.put(minutely("more", Overlap.ALLOW, ""))).isFalse();
    assertThat(queue.put(minutely("s1", Overlap.ALLOW, "x".repeat(3 << 20)))).isTrue();
    assertThat(queue.put(minutely("s1", Overlap.ALLOW, "y".repeat(3 << 20)))).isTrue();
    assertThat(queue.put(minutely("s2", Overlap.ALLOW, "x".repeat(1 << 20)))).isFalse();
    queue.first.restart();
    queue.ask(new CronRequest.Delete("s1"));
    assertThat(queue.put(minutely("more", Overlap.ALLOW, ""))).isTrue();
    queue.advance(MINUTE);

    assertThat(queue.first.loop.stats().total()).isEqualTo(1_000);
  }

  @Test
  void servesItemsBesideAScheduleWhoseZoneIsNotKnown() {
    queue.put(new Timing("* * * * *", Duration.ZERO, "Mars/Olympus"), Duration.ZERO, false);
    queue.first.produce("plain");

    queue.first.restart();
    queue.advance(HOUR);

    assertThat(FlowHarness.texts(queue.first.lease(5))).containsExactly("plain");
    assertThat(queue.list()).hasSize(1);
  }

  /// By that its node keeps older nodes out.
  @Test
  void countsAsFlowControlBeforeItHasRun() {
    assertThat(queue.first.loop.stats().flow()).isNull();

    queue.put(Overlap.ALLOW);
    assertThat(queue.first.loop.stats().flow()).isNotNull();

    queue.first.restart();
    assertThat(queue.first.loop.stats().flow()).isNotNull();
  }

  @Test
  void runsAndListsSchedulesForWhichTheCacheHasNoRoom() {
    String payload = "x".repeat(200_000);
    for (int i = 0; i < 15; i++) {
      queue.put(CronHarness.minutely("large" + i, Overlap.ALLOW, payload));
    }
    queue.first.restart();
    assertThat(queue.first.memory.usedBytes()).isLessThan(1_000_000);

    queue.advance(MINUTE);

    assertThat(queue.list())
        .hasSize(15)
        .allMatch(stored -> stored.definition().item().payload().length == payload.length());
    for (int i = 0; i < 15; i++) {
      assertThat(LoopHarness.payload(queue.first.lease(1).getFirst())).isEqualTo(payload);
    }
  }
}
