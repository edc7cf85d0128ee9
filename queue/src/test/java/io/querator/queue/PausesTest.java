package io.querator.queue;

import static io.querator.queue.FlowHarness.EXPIRY;
import static io.querator.queue.FlowHarness.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.flow.limit.LimitScope;
import io.querator.queue.model.Unique;
import io.querator.storage.Micros;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.PauseHistory;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.Pause;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.catalog.TenantRule;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Time during which a queue or a tenant is paused does not count towards the expiry of items.
class PausesTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration WEEKEND = Duration.ofDays(2);
  private static final int ITEMS = 20;

  /// Most items are beyond its memory.
  private final FlowHarness queue = new FlowHarness(Flow.NONE, LoopHarness.small(4, 4));

  private PauseHistory pauses = PauseHistory.NONE;

  private QueueSettings settings(boolean paused, Flow flow) {
    Pause pause = new Pause(paused, false, "");
    QueueDefinition definition =
        new QueueDefinition("dead", "", MINUTE, EXPIRY, 0, 1, RetryRule.NONE, pause, null, flow);
    pauses = pauses.follow(definition, queue.loop.clock.micros());
    return new QueueSettings(
        "",
        MINUTE,
        EXPIRY,
        0,
        "dead",
        RetryRule.NONE,
        paused,
        flow,
        pauses,
        LimitScope.ALONE,
        false,
        KeepRule.NONE,
        "",
        false,
        false,
        false,
        false);
  }

  /// @param what `queue`, a tenant's name, or `*` for all tenants
  private QueueSettings paused(String what) {
    TenantRule rule = new TenantRule(what.replace("*", ""), 0, new FlowLimit(0, 0, 0, true));
    return what.equals("queue")
        ? settings(true, Flow.NONE)
        : settings(false, FlowHarness.tenants(rule));
  }

  private void resume() {
    queue.ask(new ControlCommand.Configure(settings(false, Flow.NONE)));
  }

  /// In steps, since the searches for expired rows pause between pages.
  private void advance(Duration time) {
    queue.loop.advance(time.minus(MINUTE));
    for (int second = 0; second < MINUTE.toSeconds(); second++) {
      queue.loop.advance(Duration.ofSeconds(1));
    }
  }

  @ParameterizedTest
  @CsvSource({"queue, //#", "queue, //#!", "queue, /g#/1", "queue, a//#", "a, a/g#/1", "*, t#//1"})
  void itemsKeepExactlyTheTimeThatTheyHadLeft(String what, String pattern) {
    queue.produce(ITEMS, pattern);
    advance(EXPIRY.dividedBy(2));
    QueueSettings paused = paused(what);
    queue.ask(new ControlCommand.Configure(paused));

    advance(WEEKEND);
    queue.loop.takeOver(paused);
    advance(WEEKEND);
    assertThat(queue.loop.loop.nextStep()).isGreaterThan(queue.loop.clock.micros());
    resume();
    advance(EXPIRY.dividedBy(2).minus(MINUTE));

    assertThat(queue.loop.dead).isEmpty();
    assertThat(queue.work(1)).hasSize(1);
    advance(MINUTE.multipliedBy(2));
    assertThat(queue.loop.dead).hasSize(ITEMS - 1);
  }

  @Test
  void theItemsOfOtherTenantsStillExpire() {
    queue.produce("customer-1112//1", "customer-14445//1", "//1");
    queue.loop.takeOver(paused("customer-1112"));

    advance(WEEKEND);
    resume();

    assertThat(queue.loop.dead).hasSize(2);
    assertThat(queue.workOff(10)).containsExactly("customer-1112//1");
  }

  @Test
  void aPausedItemStillMakesALaterOneADuplicate() {
    queue.ask(new ControlCommand.Configure(paused("queue")));
    queue.produce("/g/1");

    advance(WEEKEND);

    assertThat(queue.produce(Unique.WAITING, Duration.ZERO, "/g/2").duplicates()).hasSize(1);
  }

  @Test
  void aLeaseAfterAPauseCanBeExtendedAndCanExpire() {
    queue.ask(new ControlCommand.Configure(paused("queue")));
    queue.produce("//1");
    advance(WEEKEND);
    resume();
    List<LeasedItem> leased = queue.loop.lease(1);
    long longer = 2 * Micros.of(MINUTE);

    List<LeaseCommand.Extended> extended = queue.ask(new LeaseCommand.Extend(ids(leased), longer));

    assertThat(extended.getFirst().deadline()).isEqualTo(queue.loop.clock.micros() + longer);
    advance(MINUTE.multipliedBy(3));
    assertThat(queue.work(1)).containsExactly("//1");
  }
}
