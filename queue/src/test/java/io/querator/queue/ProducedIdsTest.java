package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.AddCommand.RequestKey;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Produced.Result;
import io.querator.queue.RemovalCommand.Delete;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a producer is told of its items, the first time and when it asks again.
final class ProducedIdsTest {
  private static final RequestKey KEY =
      new RequestKey(KeyHash.of('i', "key"), KeyHash.of('r', "request"));

  private final LoopHarness partition = LoopHarness.simple();

  /// A letter an item: `r`eady, `s`cheduled, or with a time that has `c`ome.
  private Produce produce(String kinds) {
    long now = partition.clock.micros();
    List<NewItem> items = new ArrayList<>();
    for (char kind : kinds.toCharArray()) {
      long at =
          switch (kind) {
            case 's' -> now + 3_600_000_000L;
            case 'c' -> now - 1;
            default -> Command.AT_ONCE;
          };
      items.add(new NewItem(LoopHarness.content(kinds, ""), at));
    }
    return new Produce(items, now, KEY, true);
  }

  private Produced call(Produce produce) {
    return partition.call(produce) instanceof Done<Produced>(var produced)
        ? produced
        : Produced.KEY_REUSED;
  }

  @ParameterizedTest
  @ValueSource(strings = {"r", "rrr", "s", "ss", "c", "rc", "srsr", "rrsrss"})
  void tellsTheIdsOfARepeatWhenTheItemsHaveGone(String kinds) {
    Produce produce = produce(kinds);

    Produced added = call(produce);
    assertThat(added.result()).isEqualTo(Result.ADDED);
    assertThat(added.ids()).hasSize(kinds.length()).doesNotHaveDuplicates();
    partition.call(new Delete(added.ids()));
    assertThat(partition.loop.stats().total() + partition.loop.stats().scheduled()).isZero();
    partition.restart();
    partition.advance(Duration.ofMinutes(3));

    assertThat(call(produce)).isEqualTo(new Produced(Result.REPEATED, added.ids()));
  }

  /// Which of them were scheduled cannot be told from the request alone.
  @Test
  void leavesOutWhatItDoesNotKnowAnyMore() {
    Produce produce = produce("sc");

    assertThat(call(produce).ids()).hasSize(2);

    assertThat(call(produce)).isEqualTo(Produced.REPEATED);
  }

  @Test
  void knowsNoIdsOfWhatAnOlderVersionHasKept() {
    Produce produce = produce("rr");
    KeyEntry entry = new KeyEntry(KEY.key(), 5, KEY.request(), 1L << 40 | 1, 2);

    assertThat(Produced.seen(entry, LoopHarness.KEY, produce, KEY)).isEqualTo(Produced.REPEATED);
  }

  @Test
  void tellsNothingToWhoDoesNotAsk() {
    Produce produce = new Produce(LoopHarness.items("a"), partition.clock.micros(), KEY);

    assertThat(call(produce)).isSameAs(Produced.ADDED);
    assertThat(call(produce)).isSameAs(Produced.REPEATED);
  }
}
