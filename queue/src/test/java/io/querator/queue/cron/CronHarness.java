package io.querator.queue.cron;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.ControlCommand;
import io.querator.queue.CronRequest;
import io.querator.queue.FlowHarness;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.PartitionLimits;
import io.querator.queue.QueueSettings;
import io.querator.queue.RunTargets;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.state.ScheduleDefinition;
import io.querator.storage.state.ScheduleDefinition.Overlap;
import io.querator.storage.state.ScheduleDefinition.Timing;
import io.querator.storage.state.ScheduleProgress;
import io.querator.storage.state.StoredSchedule;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The first partition of a queue, and a second one that may be the affinity key of the items of
/// its schedules. Their clocks begin at midnight.
final class CronHarness implements RunTargets {
  static final String NAME = "the report";
  static final Duration MINUTE = Duration.ofMinutes(1);
  static final Duration HOUR = Duration.ofHours(1);
  static final Timing MINUTELY = new Timing("* * * * *", Duration.ZERO, "UTC");

  private static final QueueSettings SETTINGS = new QueueSettings(HOUR, Duration.ofDays(1), 0, "");
  private static final String AFFINITY_KEY = "queue~1";

  final LoopHarness first;
  final LoopHarness affinityKey;
  boolean admits = true;

  /// @param elsewhere false: [#affinityKey] is [#first]
  CronHarness(boolean elsewhere) {
    first = new LoopHarness(SETTINGS, LoopHarness.small(5, 5), 10_000, this);
    affinityKey = elsewhere ? new LoopHarness(SETTINGS, PartitionLimits.DEFAULT, 10_000) : first;
    first.recipient = affinityKey::call;
  }

  @Override
  public boolean admits(String queue) {
    return admits;
  }

  @Override
  public Optional<String> target(String queue, ItemFlow flow) {
    return affinityKey.equals(first) ? Optional.empty() : Optional.of(AFFINITY_KEY);
  }

  static ScheduleDefinition minutely(String name, Overlap overlap, String payload) {
    return new ScheduleDefinition(
        name, MINUTELY, LoopHarness.content(payload, ""), overlap, HOUR, Duration.ZERO, false, "");
  }

  void put(Overlap overlap) {
    assertThat(put(minutely(NAME, overlap, "x"))).isTrue();
  }

  void put(Timing timing, Duration jitter, boolean paused) {
    assertThat(
            put(
                new ScheduleDefinition(
                    NAME,
                    timing,
                    LoopHarness.content("x", ""),
                    Overlap.ALLOW,
                    HOUR,
                    jitter,
                    paused,
                    "")))
        .isTrue();
  }

  /// @return whether there was room for it
  boolean put(ScheduleDefinition definition) {
    return ask(new CronRequest.Put(definition, false)).isPresent();
  }

  <R> R ask(CronRequest<R> request) {
    return ((Outcome.Done<R>) first.call(new ControlCommand.Schedules<>(request))).value();
  }

  List<StoredSchedule> list() {
    return ask(new CronRequest.Page("", Integer.MAX_VALUE, false, false));
  }

  ScheduleProgress progress() {
    return list().getFirst().progress();
  }

  /// Makes only the turns that the loop asks for.
  void advance(Duration time) {
    first.clock.advance(time);
    if (!affinityKey.equals(first)) {
      affinityKey.advance(time);
    }
    while (first.loop.nextStep() <= first.clock.micros()) {
      first.settle();
    }
  }

  /// Leases and completes all items.
  ///
  /// @return their due times, such as `00:01`
  List<String> workOff() {
    List<String> times = new ArrayList<>();
    for (List<LeasedItem> items = affinityKey.lease(1_000);
        !items.isEmpty();
        items = affinityKey.lease(1_000)) {
      items.forEach(item -> times.add(time(item)));
      complete(items);
    }
    return times;
  }

  void complete(List<LeasedItem> items) {
    assertThat(affinityKey.call(new LeaseCommand.Complete(FlowHarness.ids(items))))
        .isEqualTo(new Outcome.Done<>(List.of()));
  }

  private static String time(LeasedItem item) {
    String time = ItemExtra.decode(item.content().extra()).headers().get(RunItems.TIME_HEADER);
    return OffsetDateTime.parse(requireNonNull(time)).toLocalTime().toString();
  }
}
