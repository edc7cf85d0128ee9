package io.querator.queue;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.AddCommand.RequestKey;
import io.querator.queue.loop.Mailbox;
import io.querator.queue.loop.PartitionLoop;
import io.querator.queue.model.Unique;
import io.querator.storage.Batch;
import io.querator.storage.Faults.CommitFault;
import io.querator.storage.Micros;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.state.AffinityPinRecord;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.SqsNames;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts the queries and rows that idempotency keys and FIFO messages cost, and checks that no
/// repeat is missed where a query is skipped.
final class KeyCostsTest {
  private static final Duration PERIOD = ofMinutes(5);
  private static final int PAGE_KEYS = 50;

  private final FlowHarness queue =
      new FlowHarness(Flow.NONE, LoopHarness.small(10_000, PAGE_KEYS));
  private final LoopHarness loop = queue.loop;
  private final List<String> reads = new ArrayList<>();
  private final List<KeyEntry> written = new ArrayList<>();
  private boolean pagesTimeOut;

  @BeforeEach
  void recordTheStore() {
    loop.aroundStore = this::recorded;
    loop.restart();
    buildFilters("first");
  }

  @Test
  void readsAnIdempotencyKeyOnlyWhenItIsRepeated() {
    for (int minute = 0; minute < 40; minute++) {
      assertThat(request("key" + minute)).isEqualTo(Produced.ADDED);
      loop.clock.advance(ofMinutes(1));
    }
    assertThat(reads).isEmpty();

    for (int minute = 25; minute < 40; minute++) {
      assertThat(request("key" + minute)).isEqualTo(Produced.REPEATED);
    }
    assertThat(reads).containsOnly("keys").hasSize(15);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3 * PAGE_KEYS})
  void knowsTheIdempotencyKeysOfThePreviousOwner(int count) {
    IntStream.range(0, count).forEach(i -> request("key" + i));
    loop.restart();
    buildFilters("second");

    loop.advance(ofMinutes(15));
    for (int i = 0; i < count; i++) {
      assertThat(request("key" + i)).isEqualTo(Produced.REPEATED);
    }

    loop.advance(ofMinutes(5));
    reads.clear();
    request("new");
    assertThat(reads).isEmpty();
  }

  @Test
  void ignoresTheExpiredKeysOfThePreviousOwner() {
    IntStream.range(0, 3 * PAGE_KEYS).forEach(i -> request("key" + i));
    loop.clock.advance(ofMinutes(16));
    loop.restart();
    buildFilters("second");

    assertThat(request("new")).isEqualTo(Produced.ADDED);
    assertThat(reads).isEmpty();
  }

  @Test
  void looksEachKeyUpIfReadingTheStoredKeysTimesOut() {
    request("key");
    loop.restart();
    pagesTimeOut = true;
    buildFilters("second");
    loop.advance(ofMinutes(15));

    assertThat(request("key")).isEqualTo(Produced.REPEATED);
  }

  @Test
  void sendsReceivesAndDeletesFifoMessagesWithoutAQuery() {
    for (int i = 0; i < 100; i++) {
      assertThat(duplicates(i, 1)).isEmpty();
      assertThat(queue.work(1)).containsExactly("/g/" + i);
      loop.advance(ofSeconds(1));
      assertPinOutlasts(PERIOD.minusSeconds(1));
    }

    assertThat(reads).isEmpty();
    assertThat(written).filteredOn(AffinityPinRecord::is).hasSize(5);
    assertThat(written).hasSize(205);
  }

  @Test
  void knowsDeduplicationIdsDuringAndAfterTheScanOfANewOwner() {
    duplicates(0, 1_200);
    loop.restart();

    for (int step = 0; step < 6; step++) {
      assertThat(duplicates(0, 1_210 + 10 * step)).hasSize(1_200 + 10 * step);
      loop.advance(Duration.ofMillis(150));
    }

    reads.clear();
    assertThat(duplicates(2_000, 1)).isEmpty();
    assertThat(reads).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void pinsAGroupAgainInTheTurnThatDeletesItsPin(int sends) {
    for (int i = 0; i < sends; i++) {
      duplicates(i, 1);
      loop.advance(ofSeconds(1));
    }
    loop.clock.advance(ofMinutes(6));

    assertThat(duplicates(0, 1)).isEmpty();

    assertPinOutlasts(PERIOD);
    assertThat(duplicates(0, 1)).hasSize(1);
  }

  @Test
  void releasesKeysPinsAndMemoryAfterThePeriod() {
    long before = loop.memory.usedBytes();
    duplicates(0, 20);
    loop.advance(ofSeconds(1));
    duplicates(20, 20);
    queue.workOff(1);
    assertThat(loop.memory.usedBytes()).isGreaterThan(before);

    loop.advance(PERIOD.plusSeconds(30));

    assertThat(loop.storedKeys()).noneMatch(key -> key.minute() == KeyEntry.KEPT);
    assertThat(loop.memory.usedBytes()).isEqualTo(before);

    for (int step = 0; step < 5 && loop.memory.usedBytes() > 0; step++) {
      Duration idle = Duration.of(loop.loop.nextStep() - loop.clock.micros(), ChronoUnit.MICROS);
      assertThat(idle).isLessThan(ofMinutes(15));
      loop.advance(idle);
    }
    assertThat(loop.memory.usedBytes()).as("after the idempotency keys have expired").isZero();
  }

  @ParameterizedTest
  @EnumSource
  void addsARepeatOnceWhateverHappensToTheFirstCommit(CommitFault fault) {
    for (Produce produce : List.of(keyed("key"), messages(0, 1))) {
      loop.nextCommit = fault;
      loop.call(produce);
      loop.advance(ofSeconds(2));
      if (loop.loop.isClosed()) {
        loop.restart();
      }
      IntStream.range(0, 6).forEach(_ -> queue.ask(produce));
    }

    assertThat(queue.workOff(10)).containsExactly("key", "/g/0");
    assertPinOutlasts(PERIOD.minusSeconds(2));
  }

  @Test
  void aFormerOwnerNeitherDeniesNorAddsAKeyOfTheNewOwner() {
    PartitionLoop former = loop.loop;
    Mailbox mailbox = loop.mailbox;
    loop.takeOver(FlowHarness.settings(Flow.NONE));
    request("key");
    loop.loop = former;
    loop.mailbox = mailbox;

    assertThat(queue.ask(new AddCommand.FindKey(KeyHash.of('i', "key")))).isPresent();
    assertThat(loop.call(keyed("key"))).isInstanceOf(Outcome.NotExecuted.class);
    assertThat(loop.storedRows()).hasSize(1);
  }

  private void assertPinOutlasts(Duration time) {
    assertThat(loop.storedKeys())
        .filteredOn(AffinityPinRecord::is)
        .singleElement()
        .matches(
            row -> AffinityPinRecord.decode(row).until() >= loop.clock.micros() + Micros.of(time));
  }

  private void buildFilters(String prefix) {
    IntStream.range(0, 4).forEach(i -> request(prefix + i));
    queue.workOff(100);
    reads.clear();
    written.clear();
  }

  private Produced request(String key) {
    return queue.ask(keyed(key));
  }

  private Produce keyed(String key) {
    RequestKey hashes = new RequestKey(KeyHash.of('i', key), KeyHash.of('r', key));
    return new Produce(LoopHarness.items(key), loop.clock.micros(), hashes);
  }

  /// Sends FIFO messages with consecutive deduplication ids, and returns which were duplicates.
  private List<Integer> duplicates(int first, int count) {
    return queue.ask(messages(first, count)).duplicates();
  }

  private Produce messages(int first, int count) {
    List<NewItem> items =
        IntStream.range(first, first + count).mapToObj(KeyCostsTest::message).toList();
    return new Produce(items, loop.clock.micros(), null, true);
  }

  private static NewItem message(int id) {
    String key = SqsNames.uniqueKey(0, "", "id" + id);
    Unique unique = new Unique(Unique.While.WITHIN, Micros.of(PERIOD), false, 0, key);
    return new NewItem(FlowHarness.content("/g/" + id), Command.AT_ONCE, unique);
  }

  private PartitionStore recorded(PartitionStore store) {
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) -> {
              if (pagesTimeOut && method.getName().equals("keysAfter")) {
                throw new StorageException.Unavailable("the statement timed out", null);
              }
              switch (method.getName()) {
                case "commit" ->
                    ((List<?>) arguments[0])
                        .forEach(batch -> written.addAll(((Batch) batch).keys()));
                case "limits", "server", "setupRisks", "pruneKeys", "hashCode", "equals" -> {}
                default -> reads.add(method.getName());
              }
              return method.invoke(store, arguments);
            });
  }
}
