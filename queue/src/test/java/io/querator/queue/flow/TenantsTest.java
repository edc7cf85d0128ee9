package io.querator.queue.flow;

import static io.querator.queue.FlowHarness.tenants;
import static io.querator.queue.FlowHarness.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.ControlCommand;
import io.querator.queue.FlowHarness;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.storage.Micros;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.TenantRule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class TenantsTest {
  private record Job(long endsAt, List<LeasedItem> items) {}

  private static Flow limited(String tenant, FlowLimit limit) {
    return tenants(new TenantRule(tenant, 0, limit));
  }

  @Test
  void servesASmallTenantBehindALargeOne() {
    FlowHarness queue = new FlowHarness(Flow.NONE);
    queue.produce(1_000, "large//#");
    queue.produce(1_000, "//#");
    queue.work(100);

    queue.produce("small//1");

    assertThat(queue.work(5)).contains("small//1");
  }

  @Test
  void doesNotChargeANewTenantWithTheLongJobOfAnother() {
    FlowHarness queue = new FlowHarness(Flow.NONE);
    queue.produce("slow//1");
    List<LeasedItem> slow = queue.loop.lease(1);
    queue.produce(100, "large//#");
    queue.loop.advance(Duration.ofSeconds(50));
    queue.complete(slow);

    queue.produce("small//1");

    assertThat(queue.work(3)).contains("small//1");
  }

  @Test
  void servesALargeTenantAmongEverNewOnes() {
    FlowHarness queue = new FlowHarness(Flow.NONE);
    queue.produce(100, "large//#");
    List<String> done = new ArrayList<>();

    for (int i = 0; i < 50; i++) {
      queue.produce("new" + i + "//1");
      done.addAll(queue.work(1));
    }

    assertThat(done).contains("large//5");
  }

  @ParameterizedTest
  @CsvSource({
    "1, 100, 100",
    "2, 100, 100",
    "64, 100, 100",
    "1, 10000, 100",
    "2, 10000, 100",
    "64, 10000, 100",
    "8, 100, 2000"
  })
  void sharesWorkerTimeByWeight(int workers, int heavyMillis, int lightMillis) {
    FlowHarness queue = new FlowHarness(tenants(new TenantRule("heavy", 3, FlowLimit.NONE)));
    queue.produce(200, "heavy//#");
    queue.produce(200, "light//#");
    PriorityQueue<Job> jobs = new PriorityQueue<>(Comparator.comparingLong(Job::endsAt));
    double heavy = 0;
    double all = 0;

    for (int i = 0; i < 2_000 + 250 * workers; i++) {
      if (jobs.size() == workers) {
        Job job = jobs.remove();
        queue.loop.clock.advance(Micros.duration(job.endsAt() - queue.loop.clock.micros()));
        queue.complete(job.items());
      }
      List<LeasedItem> items = queue.loop.lease(1);
      String text = texts(items).getFirst();
      queue.produce(text);
      int millis = text.startsWith("heavy") ? heavyMillis : lightMillis;
      heavy += text.startsWith("heavy") ? millis : 0;
      all += millis;
      jobs.add(new Job(queue.loop.clock.micros() + 1_000L * millis, items));
    }

    assertThat(heavy / all).isBetween(0.72, 0.78);
  }

  @Test
  void keepsMaxLeasedOfEachTenantOverOwners() {
    FlowHarness queue = new FlowHarness(limited("", new FlowLimit(2, 0, 0, false)));
    queue.produce("a//1", "a/g/2", "a//3", "b//1", "//1", "//2", "//3");
    List<LeasedItem> first = queue.loop.lease(10);

    queue.loop.restart();

    assertThat(texts(first)).hasSize(6).doesNotContain("a//3");
    assertThat(queue.loop.lease(10)).isEmpty();
    queue.complete(first);
    assertThat(queue.work(10)).containsExactly("a//3");
  }

  @Test
  void keepsARateAndBeginsEmptyUnderANewOwner() {
    FlowHarness queue = new FlowHarness(limited("mail", new FlowLimit(0, 10, 3, false)));
    queue.produce(20, "mail//#");
    queue.loop.advance(Duration.ofMinutes(1));

    assertThat(queue.workOff(10)).hasSize(3);
    assertThat(queue.loop.loop.nextStep()).isEqualTo(queue.loop.clock.micros() + 100_000);
    queue.loop.advance(Duration.ofMillis(250));
    assertThat(queue.workOff(10)).hasSize(2);
    queue.loop.advance(Duration.ofMinutes(1));
    queue.loop.restart();
    assertThat(queue.workOff(10)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "true, 2", "false, 1", "false, 2"})
  void exceedsNoBurstAfterASlowRead(boolean ofTenant, int batch) {
    FlowLimit limit = new FlowLimit(0, 3, 2, false);
    FlowHarness queue =
        new FlowHarness(
            ofTenant ? limited("mail", limit) : new Flow(Duration.ZERO, limit, 0, List.of()));
    queue.produce(20, "mail//#");
    queue.loop.restart(); // The new owner must read the payloads.
    queue.loop.advance(Duration.ofMinutes(1));
    long startedAt = queue.loop.clock.micros();
    queue.loop.duringRead = () -> queue.loop.clock.advance(Duration.ofMillis(600));

    assertThat(queue.loop.lease(batch)).hasSize(batch);
    queue.loop.duringRead = () -> {};

    assertThat(queue.loop.clock.micros()).isGreaterThan(startedAt);
    assertThat(queue.workOff(10)).hasSize(2 - batch);
    queue.loop.advance(Duration.ofMillis(333));
    assertThat(queue.workOff(10)).isEmpty();
    queue.loop.advance(Duration.ofMillis(1));
    assertThat(queue.workOff(10)).hasSize(1);
  }

  @Test
  void returnsTheTokenOfWhatNobodyReceivedOnlyBeforeTheNextDelivery() {
    FlowHarness queue = new FlowHarness(limited("mail", new FlowLimit(0, 10, 1, false)));
    queue.produce(20, "mail//#");
    queue.loop.advance(Duration.ofMinutes(1));

    queue.ask(queue.loop.giveBack(FlowHarness.ids(queue.loop.lease(1))));
    List<LeasedItem> again = queue.loop.lease(1);
    LeaseCommand.GiveBack againBack = queue.loop.giveBack(FlowHarness.ids(again));
    queue.loop.advance(Duration.ofMillis(100));
    List<String> later = queue.workOff(10);
    queue.ask(againBack);

    assertThat(texts(again)).containsExactly("mail//0");
    assertThat(later).containsExactly("mail//1");
    assertThat(queue.workOff(10)).isEmpty();
  }

  @Test
  void remembersTheBucketOfATenantWithoutItems() {
    FlowHarness queue = new FlowHarness(limited("", new FlowLimit(0, 1, 0, false)));
    queue.loop.advance(Duration.ofMinutes(1));
    queue.produce("a//1");
    assertThat(queue.workOff(10)).hasSize(1);

    queue.produce("a//2");

    assertThat(queue.workOff(10)).isEmpty();
  }

  @Test
  void countsEarlierLeasesForANewLimitOfTheQueue() {
    FlowHarness queue = new FlowHarness(Flow.NONE);
    queue.produce(10, "//#");
    queue.loop.lease(2);

    queue.ask(
        new ControlCommand.Configure(
            FlowHarness.settings(
                new Flow(Duration.ZERO, new FlowLimit(3, 0, 0, false), 0, List.of()))));

    assertThat(texts(queue.loop.lease(10))).containsExactly("//2");
    assertThat(queue.loop.loop.stats().hasReady()).isFalse();
  }

  @Test
  void letsItemsExpireBehindALimit() {
    FlowHarness queue =
        new FlowHarness(limited("a", new FlowLimit(0, 0.0001, 0, false)), LoopHarness.small(4, 4));
    queue.produce(30, "a/g#/1");
    queue.produce(30, "b/g#/1");
    assertThat(queue.workOff(10)).hasSize(30).allMatch(text -> text.startsWith("b"));

    queue.loop.advance(FlowHarness.EXPIRY);

    assertThat(queue.loop.dead).hasSize(30);
  }
}
