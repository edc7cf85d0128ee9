package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.model.Unique;
import io.querator.storage.Micros;
import io.querator.storage.catalog.QueueDefinition.Flow;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Waiting and delayed items can be moved to another time.
final class ReschedulingTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final FlowHarness queue = new FlowHarness(Flow.NONE, LoopHarness.small(4, 4));

  private List<ItemId> ids() {
    return queue.loop.storedRows().stream().map(head -> ItemId.of(LoopHarness.KEY, head)).toList();
  }

  private List<ItemId> move(List<ItemId> ids, Duration delay) {
    return queue.ask(new JobCommand.Reschedule(ids, queue.loop.clock.micros() + Micros.of(delay)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"//#", "//#!", "acme//#", "/g/#", "acme/g#/a"})
  void movesItemsInBothDirectionsWhetherOrNotMemoryHoldsThem(String pattern) {
    queue.produce(12, pattern);
    Duration beyondExpiry = FlowHarness.EXPIRY.multipliedBy(2);

    assertThat(move(ids(), beyondExpiry.multipliedBy(2))).isEmpty();
    assertThat(move(ids(), beyondExpiry)).isEmpty();

    queue.loop.advance(beyondExpiry.minus(MINUTE));
    assertThat(queue.workOff(20)).isEmpty();
    assertThat(queue.loop.loop.stats().scheduled()).isEqualTo(12);
    queue.loop.restart();
    queue.loop.advance(MINUTE);
    assertThat(queue.workOff(20))
        .isEqualTo(IntStream.range(0, 12).mapToObj(i -> pattern.replace("#", "" + i)).toList());
  }

  @Test
  void letsTheRestOfAGroupOvertakeAnItemThatHasNotStarted() {
    move(queue.produce("/g/first", "/g/second").ids().subList(0, 1), MINUTE);

    assertThat(queue.workOff(10)).containsExactly("/g/second");
    queue.loop.advance(MINUTE);
    assertThat(queue.workOff(10)).containsExactly("/g/first");
  }

  @Test
  void keepsARetryingItemFirstInItsGroup() {
    queue.produce("/g/first", "/g/second");
    queue.retry(queue.loop.lease(1).getFirst(), MINUTE);

    move(List.of(ids().getLast()), MINUTE.multipliedBy(3));

    queue.loop.advance(MINUTE.multipliedBy(2));
    assertThat(queue.workOff(10)).isEmpty();
    queue.loop.restart();
    queue.loop.advance(MINUTE);
    assertThat(queue.workOff(10)).containsExactly("/g/first", "/g/second");
  }

  @ParameterizedTest
  @CsvSource({"/g/a,0", "/g/a,1", "/g:key/a,0", "/g:key/a,1"})
  void stillRecognizesDuplicates(String text, int minutes) {
    queue.produce(Unique.WAITING, Duration.ofMinutes(minutes), text);

    move(ids(), MINUTE.multipliedBy(5));
    move(ids(), MINUTE.multipliedBy(10));
    queue.loop.advance(MINUTE.multipliedBy(6));

    assertThat(queue.produce(Unique.WAITING, Duration.ZERO, text).duplicates()).hasSize(1);
  }

  @Test
  void skipsLeasedItemsAndKeepsThePlaceOfItemsThatAreDueAnyway() {
    List<ItemId> ids = queue.produce("//leased", "//a", "//b").ids();
    ItemId delayed = queue.produce(null, MINUTE, "//c").ids().getFirst();
    queue.loop.lease(1);

    assertThat(move(List.of(ids.get(0), ids.get(1), delayed), MINUTE.negated()))
        .containsExactly(ids.get(0));

    assertThat(queue.workOff(10)).containsExactly("//a", "//b", "//c");
  }
}
