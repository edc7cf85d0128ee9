package io.querator.queue.flow;

import static io.querator.queue.FlowHarness.tenants;
import static io.querator.queue.FlowHarness.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.FlowHarness;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.RemovalCommand;
import io.querator.queue.model.Layout;
import io.querator.queue.model.Presence;
import io.querator.queue.model.Unique;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.TenantRule;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.item.Subqueue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Two tenants whose names have the same hash.
class TenantNumbersTest {
  private static final String A = "customer-1112";
  private static final String B = "customer-14445";

  private static Flow paused(String tenant) {
    return tenants(new TenantRule(tenant, 0, new FlowLimit(0, 0, 0, true)));
  }

  @Test
  void theNamesOfThisTestHaveTheSameHash() {
    assertThat(Subqueue.key(A, "")).isEqualTo(Subqueue.key(B, ""));
  }

  @ParameterizedTest
  @CsvSource({A + "," + B, B + "," + A})
  void pausesOnlyTheNamedTenantUnderAnyOwner(String paused, String other) {
    FlowHarness queue = new FlowHarness(Flow.NONE);
    queue.produce(A + "/g/1", B + "/g/1");

    queue.loop.takeOver(FlowHarness.settings(paused(paused)));
    queue.produce(B + "/g/2", A + "/g/2");
    queue.produce(null, Duration.ofSeconds(1), B + "/g/3", A + "/g/3");
    queue.loop.advance(Duration.ofSeconds(1));

    assertThat(queue.workOff(10)).containsExactly(other + "/g/1", other + "/g/2", other + "/g/3");
  }

  @Test
  void doesNotApplyARuleToTheOnlyTenantWithItsHash() {
    FlowHarness queue = new FlowHarness(paused(A));
    queue.produce(B + "//1", B + "//2");

    assertThat(queue.work(1)).hasSize(1);
    queue.loop.restart();
    assertThat(queue.work(1)).hasSize(1);
  }

  @Test
  void givesEachItsOwnDefaultLimit() {
    FlowHarness queue =
        new FlowHarness(tenants(new TenantRule("", 0, new FlowLimit(1, 0, 0, false))));
    queue.produce(A + "//1", A + "//2", B + "//1", B + "//2");

    assertThat(texts(queue.loop.lease(10))).containsExactlyInAnyOrder(A + "//1", B + "//1");
  }

  @Test
  void keepsAGroupTogetherAfterTheOtherTenantHasLeft() {
    FlowHarness queue = new FlowHarness(Flow.NONE);
    queue.produce(A + "//1", B + "/g/1");
    List<LeasedItem> both = queue.loop.lease(10);
    queue.complete(both.stream().filter(item -> item.extra().flow().tenant().equals(A)).toList());
    queue.loop.restart();

    queue.produce(B + "/g/2");

    assertThat(queue.loop.lease(10)).isEmpty();
    assertThat(queue.produce(Unique.WAITING, Duration.ZERO, B + "/g/3").duplicates()).hasSize(1);
  }

  @Test
  void ignoresTheClearedRowsOfAnEarlierOwnerOfTheNumber() {
    FlowHarness queue = new FlowHarness(paused(A));
    queue.produce(20, A + "//#");
    queue.ask(new RemovalCommand.Clear(true, true, true));
    queue.produce(B + "//1");

    queue.loop.restart();

    assertThat(queue.workOff(10)).containsExactly(B + "//1");
  }

  @Test
  void keepsThemApartWhenMemoryHoldsOnlySomeTenants() {
    FlowHarness queue = new FlowHarness(paused(A), LoopHarness.small(4, 4));
    queue.produce(100, "t#//1");
    queue.produce(A + "//1");
    queue.loop.settle();

    queue.produce(B + "//1");

    assertThat(queue.workOff(10)).hasSize(101).contains(B + "//1");
  }

  @Test
  void staysInItsOldAffinityKeyUntilItsRowsAreGone() {
    FlowHarness queue = new FlowHarness(paused(B));
    queue.produce(A + "//1", B + "//1");
    queue.workOff(10);
    queue.loop.restart();
    AffinityKey affinityKey = new AffinityKey(Subqueue.key(B, ""));
    Layout elsewhere = new Layout(1, 2, 1 - affinityKey.partition(2));

    Optional<Presence> presence =
        queue.ask(new AddCommand.FindAffinityKeys(elsewhere, Set.of(affinityKey), Set.of()));

    assertThat(presence.orElseThrow().displacedKeys()).isEqualTo(Set.of(affinityKey));
  }
}
