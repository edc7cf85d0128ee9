package io.querator.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.damage.DamageFilter;
import io.querator.storage.BatchBuilder;
import io.querator.storage.Micros;
import io.querator.storage.PartitionStore;
import io.querator.storage.TurnToken;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.StoredItem;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The housekeeping of a partition leaves damaged rows alone.
@Tag("slow")
final class DamagedItemsTest {
  private final LoopHarness harness =
      new LoopHarness(
          new QueueSettings(LoopHarness.LEASE, Duration.ofHours(1), 0, ""),
          LoopHarness.small(4, 2),
          1_000);

  /// Stores items with the payloads 0, 1 and so on, of which some have `extra`.
  private void store(int count, String extra, IntPredicate damaged) {
    long now = harness.clock.micros();
    harness.write(opened -> {
      List<StoredItem> rows = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        ItemHead head =
            new ItemHead(
                Position.ready(opened.epoch(), i + 1),
                now,
                now,
                now + Micros.of(Duration.ofHours(1)),
                ItemHead.READY,
                0,
                0,
                "");
        byte[] json = (damaged.test(i) ? extra : "{}").getBytes(UTF_8);
        rows.add(
            new StoredItem(
                head, new ItemContent("", "", "", Integer.toString(i).getBytes(UTF_8), json)));
      }
      return new BatchBuilder(opened, new TurnToken(1)).items(rows).build();
    });
    harness.restart();
    harness.settle();
  }

  private List<String> processAll() {
    List<String> payloads = new ArrayList<>();
    for (List<LeasedItem> items = harness.lease(50); !items.isEmpty(); items = harness.lease(50)) {
      items.forEach(item -> payloads.add(LoopHarness.payload(item)));
      harness.call(new LeaseCommand.Complete(items.stream().map(LeasedItem::id).toList()));
      harness.advance(Duration.ofSeconds(11));
    }
    return payloads;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{",
        "null",
        "{} {}",
        "{\"headers\": {\"a\": {}}}",
        "{\"priority\": 9}",
        "{\"origin\": \"x\"}",
        "{\"attributes\": [null]}"
      })
  void deliversOnlyTheOtherItems(String extra) {
    store(3, extra, i -> i == 1);

    assertThat(processAll()).containsExactly("0", "2");
    assertThat(harness.loop.store().damage().size()).isEqualTo(1);
  }

  @Test
  void keepsTheLowWaterMarkBelowDamagedRowsAndLeavesThemOutOfTheCounts() {
    IntPredicate damaged = i -> i % 100 >= 90;
    store(600, "{", damaged);

    assertThat(processAll())
        .isEqualTo(
            IntStream.range(0, 600).filter(damaged.negate()).mapToObj(Integer::toString).toList());
    assertThat(harness.loop.stats().total()).isZero();
    harness.restart();
    harness.advance(Duration.ofMinutes(2));
    assertThat(harness.storedRows()).hasSize(60);
    assertThat(harness.loop.store().damage().size()).isEqualTo(60);
    assertThat(harness.lossesReported).isZero();
  }

  @Test
  void doesNotExpireADamagedRowThatNobodyHasRead() {
    store(600, "{", i -> i == 599);
    assertThat(harness.loop.store().damage().isEmpty()).isTrue();

    for (int i = 0; i < 20; i++) {
      harness.advance(Duration.ofHours(1));
    }

    assertThat(harness.storedRows()).hasSize(1);
    assertThat(harness.loop.store().damage().size()).isEqualTo(1);
  }

  @Test
  void stopsWhenTooManyRowsAreDamaged() {
    store(1_001, "{", _ -> true);

    assertThat(harness.loop.stats().status()).isEqualTo(PartitionStats.Status.FAILING);
    assertThat(harness.storedRows()).hasSize(1_001);
  }

  @Test
  void forwardsEveryMethodOfTheStore() {
    assertThat(DamageFilter.class.getMethods())
        .filteredOn(method -> method.getDeclaringClass() == PartitionStore.class)
        .extracting(Method::getName)
        .containsExactly("count");
  }
}
