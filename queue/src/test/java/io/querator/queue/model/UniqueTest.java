package io.querator.queue.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.Command;
import io.querator.queue.FlowHarness;
import io.querator.queue.ItemId;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.Produced;
import io.querator.queue.RemovalCommand;
import io.querator.storage.BatchBuilder;
import io.querator.storage.Micros;
import io.querator.storage.TurnToken;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.KeyHash;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UniqueTest {
  private static final Duration NOW = Duration.ZERO;
  private static final Duration DELAY = Duration.ofSeconds(10);
  private static final Unique REPLACE = new Unique(Unique.While.WAITING, 0, true, 0);

  private final FlowHarness queue = new FlowHarness(Flow.NONE);

  @Test
  void runsOnceMoreAfterTheOneThatRuns() {
    Produced first = queue.produce(Unique.WAITING, NOW, "/a/1", "/a/2!");
    List<LeasedItem> running = queue.loop.lease(10);

    Produced meanwhile = queue.produce(Unique.WAITING, NOW, "/a/3", "t/a/1", "/a/4");

    assertThat(first.ids()).hasSize(2).containsOnly(running.getFirst().id());
    assertThat(meanwhile.duplicates()).containsExactly(2);
    assertThat(queue.workOff(10)).containsExactly("t/a/1");
    queue.complete(running);
    assertThat(queue.workOff(10)).containsExactly("/a/3");
  }

  private Produced produceWithKeyOfKind(Unique unique, String kind, String text) {
    ItemContent plain = FlowHarness.content(text);
    ItemFlow flow = ItemExtra.decode(plain.extra()).flow().withKeyOfKind(kind);
    NewItem item = new NewItem(plain.with(ItemExtra.NONE.with(flow)), Command.AT_ONCE, unique);
    return queue.ask(new AddCommand.Produce(List.of(item), 0, null, true));
  }

  @Test
  void theStoredKeyOfAGroupCountsForItemsWithTheKeyOfTheirKind() {
    Unique within = new Unique(Unique.While.WITHIN, Micros.of(DELAY), false, 0);
    String kind = FlowHarness.content("/a/1").kind();
    List<ItemId> inPeriod = queue.produce(within, NOW, "/a/1").ids();
    queue.produce(REPLACE, DELAY, "/b/1");
    queue.workOff(10);
    queue.loop.restart();

    assertThat(produceWithKeyOfKind(within, kind, "/a/2").ids()).isEqualTo(inPeriod);
    assertThat(produceWithKeyOfKind(Unique.WAITING, "other", "/b/2").duplicates()).isEmpty();
    assertThat(produceWithKeyOfKind(REPLACE, kind, "/b/3").duplicates()).isEmpty();
    queue.loop.advance(DELAY);

    assertThat(queue.workOff(10)).containsExactly("/b/2", "/b/3");
  }

  @Test
  void takesOneUntilItIsDone() {
    queue.produce(Unique.DONE, DELAY, "/a/1");
    queue.loop.restart();
    assertThat(queue.produce(Unique.DONE, NOW, "/a/2").duplicates()).containsExactly(0);
    queue.loop.advance(DELAY);
    List<LeasedItem> running = queue.loop.lease(10);
    queue.loop.restart();

    assertThat(queue.produce(Unique.DONE, NOW, "/a/3").duplicates()).containsExactly(0);
    queue.complete(running);
    assertThat(queue.produce(Unique.DONE, NOW, "/a/4").duplicates()).isEmpty();
  }

  @Test
  void takesOneWithinATimeAndThenForgetsIt() {
    Unique within = new Unique(Unique.While.WITHIN, Micros.of(DELAY), false, 0);
    List<ItemId> first = queue.produce(within, NOW, "/a/1").ids();
    queue.workOff(1);
    queue.loop.restart();

    assertThat(queue.produce(within, NOW, "/a/2").ids()).isEqualTo(first);
    queue.loop.clock.advance(DELAY);
    assertThat(queue.produce(within, NOW, "/a/3", "/a/4").duplicates()).containsExactly(1);
    assertThat(queue.loop.storedKeys()).as("its key and its anchor").hasSize(2);
    queue.loop.advance(DELAY);
    assertThat(queue.loop.storedKeys()).isEmpty();
  }

  @Test
  void replacesAnItemInItsTurn() {
    long createdAt = queue.loop.clock.micros();
    queue.produce("/a/1", "/b/1");
    queue.loop.advance(DELAY);

    queue.produce(REPLACE, NOW, "/a/3", "/a/4");
    queue.loop.restart();

    List<LeasedItem> first = queue.loop.lease(10);
    assertThat(FlowHarness.texts(first)).containsExactly("/a/4", "/b/1");
    assertThat(first.getFirst().createdAt()).isEqualTo(createdAt);
  }

  @Test
  void letsAnItemBecomeOverdueThatIsReplacedAgainAndAgain() {
    FlowHarness patient = new FlowHarness(new Flow(DELAY, FlowLimit.NONE, 0, List.of()));
    patient.produce("/a/1", "/b/1");
    patient.produce(100, "//#!");
    patient.loop.advance(DELAY.multipliedBy(2));

    patient.produce(REPLACE, NOW, "/a/2");

    assertThat(patient.work(16)).contains("/a/2", "/b/1");
  }

  @Test
  void readsNoKeysWithoutPauseForTheFewThatHaveRunOut() {
    Unique within = new Unique(Unique.While.WITHIN, Micros.of(DELAY), false, 0);
    queue.produce(within, NOW, groups(0, 150));
    queue.loop.advance(DELAY.dividedBy(2));
    IntStream.range(1, 4).forEach(i -> queue.produce(within, NOW, groups(i * 1_000, 1_000)));
    int before = queue.loop.storedKeys().size();

    queue.loop.advance(DELAY.dividedBy(2));

    assertThat(before - queue.loop.storedKeys().size())
        .as("keys and anchors removed at once, of 300")
        .isBetween(1, 150);
  }

  private static String[] groups(int from, int count) {
    return IntStream.range(from, from + count).mapToObj(i -> "/g" + i + "/").toArray(String[]::new);
  }

  @Test
  void hasTheNewestOfReplacedItemsDoneLast() {
    queue.produce(REPLACE, NOW, "/a/1");
    LeasedItem running = queue.loop.lease(1).getFirst();
    queue.produce(REPLACE, NOW, "/a/2");
    queue.retry(running, NOW);

    queue.produce(REPLACE, NOW, "/a/3");

    assertThat(queue.workOff(10)).containsExactly("/a/2", "/a/3");
  }

  @Test
  void debouncesUpToTheMaxDelay() {
    Unique debounce = new Unique(Unique.While.WAITING, 0, true, Micros.of(Duration.ofSeconds(24)));

    for (int i = 0; i < 3; i++) {
      assertThat(queue.workOff(10)).isEmpty();
      queue.produce(debounce, DELAY, "/a/passing", "/a/" + i);
      queue.loop.advance(Duration.ofSeconds(8));
    }

    assertThat(queue.workOff(10)).containsExactly("/a/2");
    assertThat(queue.loop.storedRows()).isEmpty();
  }

  @Test
  void dropsNothingForAnItemThatWasCleared() {
    queue.produce(Unique.WAITING, DELAY, "/a/1");
    queue.produce(Unique.WAITING, NOW, "/b/1");

    queue.loop.submit(new RemovalCommand.Clear(true, true, false));

    assertThat(queue.produce(Unique.WAITING, NOW, "/a/2", "/b/2").duplicates()).isEmpty();
  }

  @Test
  void findsDuplicatesThatMemoryDoesNotHold() {
    FlowHarness small = new FlowHarness(Flow.NONE, LoopHarness.small(4, 4));
    String[] texts = groups(0, 100);
    List<ItemId> ids = small.produce(texts).ids();

    assertThat(small.produce(Unique.WAITING, NOW, texts).ids()).isEqualTo(ids);
  }

  @Test
  void dropsNothingForAnotherNameOfTheSameSubqueue() {
    Map<Long, String> names = new HashMap<>();
    String one = "";
    String other = null;
    while (other == null) {
      one = "g" + names.size();
      other = names.put(Subqueue.key("", one), one);
    }
    queue.produce("/" + one + "/1");

    queue.produce(REPLACE, NOW, "/" + other + "/1");

    assertThat(queue.workOff(10)).hasSize(2);
  }

  @Test
  void dropsNothingOnTheWordOfADeposedOwner() {
    long position = queue.produce("/a/1").ids().getFirst().position();
    queue.loop.write(opened -> new BatchBuilder(opened, new TurnToken(1)).build());

    Outcome<Produced> outcome =
        queue.loop.call(
            new AddCommand.Produce(
                List.of(new NewItem(FlowHarness.content("/a/2"), Command.AT_ONCE, Unique.WAITING)),
                0,
                null));

    assertThat(outcome).isEqualTo(new Outcome.NotExecuted<>(Outcome.Reason.MOVED));
    assertThat(queue.loop.storedRows()).extracting(ItemHead::position).containsExactly(position);
  }

  /// @param groups a letter for each item
  private static AddCommand.Produce withKey(Unique unique, String groups) {
    List<NewItem> items =
        groups
            .chars()
            .mapToObj(group ->
                new NewItem(FlowHarness.content("/" + (char) group + "/"), Command.AT_ONCE, unique))
            .toList();
    KeyHash key = KeyHash.of('i', groups);
    return new AddCommand.Produce(items, 0, new AddCommand.RequestKey(key, key), true);
  }

  @ParameterizedTest
  @CsvSource({"a, false, 2", "bcd, false, 1", "bacba, false, 4", "ab, true, 2", "bbc, true, 3"})
  void answersARepeatAsTheFirstTime(String groups, boolean replace, int keys) {
    queue.produce("/a/1");
    queue.loop.advance(DELAY);
    AddCommand.Produce produce = withKey(replace ? REPLACE : Unique.WAITING, groups);
    Produced first = queue.ask(produce);
    queue.workOff(10);
    queue.loop.restart();
    queue.loop.advance(Duration.ofMinutes(15));

    assertThat(queue.ask(produce))
        .isEqualTo(new Produced(Produced.Result.REPEATED, first.ids(), first.duplicates()));
    assertThat(queue.loop.storedKeys()).hasSize(keys);
  }

  @Test
  void tellsDuplicatesToARepeatInTheSameTurn() {
    AddCommand.Produce produce = withKey(Unique.WAITING, "bb");
    queue.loop.submit(produce);

    assertThat(queue.ask(produce).duplicates()).containsExactly(1);
  }
}
