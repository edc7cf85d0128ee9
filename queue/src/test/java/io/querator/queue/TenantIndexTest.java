package io.querator.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.Samples;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.StoredItem;
import io.querator.storage.job.JobPhase;
import io.querator.storage.state.KeptTenantRecord;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKind;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The keys that lead from a tenant to its kept rows.
final class TenantIndexTest {
  private static final Duration KEEP = Duration.ofMinutes(10);

  private final FlowHarness flow = new FlowHarness(Flow.NONE);
  private final LoopHarness harness = flow.loop;

  TenantIndexTest() {
    harness.takeOver(
        FlowHarness.settings(Flow.NONE).withKeeping(new KeepRule(KEEP, false, List.of())));
  }

  private void end(int count, String pattern) {
    flow.produce(count, pattern);
    assertThat(flow.workOff(1_000)).hasSize(count);
  }

  private List<KeyEntry> keys() {
    return harness.storedKeys().stream().filter(KeptTenantRecord::is).toList();
  }

  private ItemHead firstKept() {
    return harness.storedRows().stream().filter(ItemHead::isKept).findFirst().orElseThrow();
  }

  private void letTimePass() {
    IntStream.range(0, 20).forEach(_ -> harness.advance(Duration.ofMillis(50)));
  }

  private boolean isIndexed() {
    InspectCommand.KeptRange range = flow.ask(new InspectCommand.KeptRows(false));
    return range.indexedFrom() == range.first();
  }

  /// Leaves what version 0.4.0 would have, if it had written the rows of `missing` and deleted
  /// those of `orphans`.
  private void runOlderOwner(List<KeyEntry> missing, List<KeyEntry> orphans) {
    StateEntry summary = harness.storedState(StateKind.CHAIN_SUMMARY).getFirst();
    String older =
        new String(summary.value(), UTF_8).replaceAll(",\"(indexed_from|tenant_keys)\":\\w+", "");
    harness.write(opened ->
        Samples.batch(opened)
            .removedKeys(missing.stream().map(KeyEntry::hash).toList())
            .keys(orphans)
            .state(
                new StateChanges(
                    List.of(new StateEntry(summary.key(), older.getBytes(UTF_8))), List.of()))
            .build());
    harness.restart();
    letTimePass();
  }

  @Test
  void hasAKeyForAsLongAsAKeptRowWithATenantExists() {
    end(3, "acme//#");
    end(2, "/group/#");
    flow.produce("acme//dies");
    flow.ask(
        new LeaseCommand.Retry(
            List.of(
                new LeaseCommand.RetryItem(harness.lease(1).getFirst().id(), 0, true, "broken"))));
    assertThat(keys()).hasSize(4).allMatch(key -> KeptTenantRecord.isFor("acme", key));

    harness.restart();
    flow.ask(new RemovalCommand.Delete(List.of(ItemId.of(LoopHarness.KEY, firstKept()))));
    assertThat(keys()).hasSize(3);

    harness.advance(KEEP);
    letTimePass();
    assertThat(harness.storedRows()).noneMatch(ItemHead::isKept);
    assertThat(keys()).isEmpty();
  }

  @Test
  void writesNoKeyAndRepairsNothingWithoutTenants() {
    end(5, "//#");
    assertThat(isIndexed()).isTrue();

    runOlderOwner(List.of(), List.of());
    end(5, "//#");
    letTimePass();

    assertThat(harness.storedKeys()).isEmpty();
    assertThat(isIndexed()).isFalse();
  }

  @Test
  void repairsTheKeysAfterAnOlderOwnerWhenASearchAsksForATenant() {
    end(1_100, "acme//#");
    end(300, "//#");
    end(100, "globex//#");
    List<KeyEntry> all = keys();
    KeyEntry orphan = new KeptTenantRecord(1, 1).encode("gone", JobPhase.DEAD);
    runOlderOwner(all.subList(50, 190), List.of(orphan));
    assertThat(keys()).contains(orphan).hasSize(1_061);

    flow.ask(new InspectCommand.KeptRows(true));
    letTimePass();
    harness.restart();

    assertThat(keys()).isEqualTo(all);
    assertThat(isIndexed()).isTrue();
  }

  @Test
  void removesTheKeyOfADamagedRowThatIsDeleted() {
    end(1, "acme//#");
    ItemHead old = firstKept();
    KeyHash oldKey = keys().getFirst().hash();
    // A store accepts new rows only in the current epoch, so the row and its key get a new
    // position.
    harness.write(opened -> {
      long position = Position.notReady(opened.epoch(), 1);
      ItemHead head =
          new ItemHead(
              position, old.placedAt(), old.createdAt(), old.expireAt(), old.dueAt(), 0, 0, "");
      return Samples.batch(opened)
          .removed(old.position())
          .removedKeys(oldKey)
          .items(
              new StoredItem(head, new ItemContent("", "", "", new byte[0], "{".getBytes(UTF_8))))
          .keys(
              new KeptTenantRecord(Position.number(position), old.placedAt())
                  .encode("acme", JobPhase.COMPLETED))
          .build();
    });
    harness.restart();
    end(1, "//#");
    harness.advance(KEEP);
    letTimePass();
    end(1, "globex//#");
    assertThat(keys()).hasSize(2);

    flow.ask(new RemovalCommand.Delete(List.of(ItemId.of(LoopHarness.KEY, firstKept()))));
    letTimePass();

    assertThat(keys()).singleElement().matches(key -> KeptTenantRecord.isFor("globex", key));
    assertThat(isIndexed()).isTrue();
  }

  @Test
  void repairsTheKeysWhenAJobWithATenantEnds() {
    end(3, "acme//#");
    runOlderOwner(keys(), List.of());

    end(1, "globex//#");
    letTimePass();

    assertThat(keys()).hasSize(4);
    assertThat(isIndexed()).isTrue();
  }
}
