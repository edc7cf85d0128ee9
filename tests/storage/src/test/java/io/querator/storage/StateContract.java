package io.querator.storage;

import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.claim;
import static io.querator.storage.Samples.item;
import static io.querator.storage.Samples.putAndDelete;
import static io.querator.storage.Samples.puts;
import static io.querator.storage.Samples.state;
import static io.querator.storage.Samples.stateKey;
import static io.querator.storage.Samples.states;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.querator.storage.OpenResult.Opened;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// How every [PartitionStore] must keep the `state` table of a partition.
abstract class StateContract extends ContractPart {
  StateContract(PartitionStoreContract suite) {
    super(suite);
  }

  private static List<StateEntry> readAll(PartitionStore store, Opened opened, int max) {
    List<StateEntry> all = new ArrayList<>();
    List<StateEntry> page;
    do {
      String after = all.isEmpty() ? "" : all.getLast().key().name();
      page = store.state(opened, StateKind.TRANSFER_RECEIPT, after, max);
      assertThat(page).hasSizeLessThanOrEqualTo(max);
      all.addAll(page);
    } while (page.size() == max);
    return all;
  }

  @Test
  void putsReplacesAndDeletesRecords() {
    Opened opened = opened();
    committed(batch(opened).state(puts(state("a", "1"), state("b", "1"), state("c", "1"))));

    committed(batch(opened).state(putAndDelete(state("a", "2"), "b")));
    committed(batch(opened).state(putAndDelete(state("b", "again"), "c")));
    committed(batch(opened).state(new StateChanges(List.of(), List.of(stateKey("missing")))));

    List<StateEntry> expected = List.of(state("a", "2"), state("b", "again"));
    assertThat(states(store(), opened)).isEqualTo(expected);
    Opened next = (Opened) open(another(), opened.key(), claim(2));
    assertThat(states(another(), next)).isEqualTo(expected);
  }

  @Test
  void looksUpRecordsOfSeveralKindsByTheirKeys() {
    Opened opened = opened();
    StateEntry checkpoint =
        new StateEntry(new StateKey(StateKind.CHECKPOINT, "a'"), new byte[] {1});
    committed(
        batch(opened)
            .state(
                puts(
                    state("a", "1"),
                    state("A", "1"),
                    state("a'", "1"),
                    state("b", "1"),
                    checkpoint)));
    committed(batch(opened).state(putAndDelete(state("a", "2"), "b")));
    committed(batch(opened()).state(puts(state("c", "of another partition"))));

    assertThat(
            store()
                .state(
                    opened, Set.of(stateKey("a"), stateKey("b"), stateKey("c"), checkpoint.key())))
        .containsExactlyInAnyOrder(state("a", "2"), checkpoint);
  }

  @Test
  void keepsKindsAndPartitionsApart() {
    Opened one = opened();
    Opened other = opened();
    StateEntry ofOtherKind =
        new StateEntry(new StateKey(StateKind.TRANSFER_BATCH, "a"), new byte[0]);
    committed(batch(one).state(puts(state("a", "one"), ofOtherKind)));
    committed(batch(other).state(puts(state("a", "other"))));

    committed(batch(one).state(putAndDelete(state("b", "one"), "a")));

    assertThat(states(store(), one)).containsExactly(state("b", "one"));
    assertThat(store().state(one, StateKind.TRANSFER_BATCH, "", 9)).containsExactly(ofOtherKind);
    assertThat(states(store(), other)).containsExactly(state("a", "other"));
  }

  @Test
  void takesNoCharacterOfANameForAPattern() {
    Opened opened = opened();
    List<StateEntry> entries =
        Stream.of("a.c", "abc", "a|b", "a", "a*", "[a]", "(", "\\E", "\\|", "^a$", "a%", "a_c")
            .map(name -> state(name, name))
            .toList();
    committed(batch(opened).state(new StateChanges(entries, List.of())));
    committed(batch(opened).state(new StateChanges(entries, List.of())));

    for (StateEntry entry : entries) {
      assertThat(store().state(opened, Set.of(entry.key()))).containsExactly(entry);
    }
  }

  @Test
  void readsPagesInTheOrderOfTheNames() {
    Opened opened = opened();
    List<StateEntry> entries =
        Stream.of("a", "a!", "A", "a.b", "ab", "!", "~", "10", "9", "'\"\\%_?$", "~".repeat(200))
            .map(name -> state(name, name))
            .toList();
    // Each record is written twice, so that a store with versions has outdated ones to skip.
    committed(batch(opened).state(new StateChanges(entries, List.of())));
    committed(batch(opened).state(new StateChanges(entries, List.of())));

    for (int max : new int[] {1, 2, entries.size(), PartitionStore.STATE_PAGE_MAX}) {
      assertThat(readAll(store(), opened, max))
          .isEqualTo(entries.stream().sorted(Comparator.comparing(StateEntry::key)).toList());
    }
  }

  @Test
  void keepsTheLargestValueAndManyRecords() {
    Opened opened = opened();
    byte[] bytes = new byte[StateEntry.VALUE_BYTES_MAX];
    random.nextBytes(bytes);
    StateEntry large = new StateEntry(stateKey("large"), bytes);
    List<StateEntry> many = IntStream.range(0, 1_200).mapToObj(i -> state("n" + i, "")).toList();

    committed(batch(opened).state(new StateChanges(many, List.of())));
    assertThat(readAll(store(), opened, PartitionStore.STATE_PAGE_MAX)).hasSameSizeAs(many);
    committed(
        batch(opened)
            .state(new StateChanges(List.of(large), many.stream().map(StateEntry::key).toList())));

    assertThat(states(store(), opened)).containsExactly(large);
  }

  @Test
  void reportsWhetherAPartitionHasEverHadState() {
    Opened opened = opened();
    committed(batch(opened).items(item(opened, 1)));
    Opened plain = opened(opened.key(), 2);

    committed(batch(plain).state(puts(state("a", "1"))));

    assertThat(opened.mayHaveState()).isFalse();
    assertThat(plain.mayHaveState()).isFalse();
    assertThat(plain.inUse().mayHaveState()).isTrue();
    assertThat(((Opened) store().reopen(plain)).mayHaveState()).isTrue();
    assertThat(((Opened) open(another(), plain.key(), claim(3))).mayHaveState()).isTrue();
  }

  @Test
  void fencesTheStateOfAnOldOwner() {
    Opened old = opened();
    committed(batch(old).state(puts(state("a", "old"), state("b", "old"))));
    Opened current = (Opened) open(another(), old.key(), claim(2));

    CommitResult result = commit(batch(old).state(putAndDelete(state("a", "late"), "b")).build());

    assertThat(result).isEqualTo(new CommitResult.Fenced(false));
    assertThat(states(another(), current)).containsExactly(state("a", "old"), state("b", "old"));
  }

  @Test
  void refusesAPageThatIsEmptyOrTooLarge() {
    Opened opened = opened();

    for (int max : new int[] {0, PartitionStore.STATE_PAGE_MAX + 1}) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> store().state(opened, StateKind.TRANSFER_BATCH, "", max));
    }
  }
}
