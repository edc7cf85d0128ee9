package io.querator.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What every [AccessLog] must do. The tests share a log, and each goes on where it ends.
public abstract class AccessLogContract {
  private static final Instant TIME = Instant.parse("2026-03-29T00:59:59.999999Z");
  private static final String HARD = "a 'b' \"c\" \\ {} \t\n é 漢 😀 ";

  private long last;

  /// The log under test.
  protected abstract AccessLog log();

  @BeforeEach
  void findTheEnd() {
    List<AccessChange> all = log().after(0, Integer.MAX_VALUE);
    last = all.isEmpty() ? 0 : all.getLast().revision();
  }

  /// One that comes `place` places after those that were there before the test.
  private AccessChange change(int place, String id, @Nullable String record, Instant at) {
    return new AccessChange(last + place, "user", id, record, at);
  }

  private AccessChange change(int place, String id, @Nullable String record) {
    return change(place, id, record, TIME);
  }

  private List<AccessChange> added() {
    return log().after(last, 1_000);
  }

  @Test
  void keepsEveryField() {
    List<AccessChange> changes =
        List.of(
            new AccessChange(last + 1, "k".repeat(64), "😀" + "i".repeat(766), HARD, TIME),
            new AccessChange(last + 2, "", HARD, null, Instant.parse("1969-12-31T23:59:59.1Z")),
            new AccessChange(last + 3, " ", "", "{\"a\": \"\\u0000\"}", TIME.plusNanos(999)));

    assertThat(log().add(changes)).isTrue();

    assertThat(added()).isEqualTo(changes);
    assertThat(added().getLast().changedAt()).isEqualTo(TIME);
  }

  @Test
  void readsOnFromAnyPlace() {
    List<AccessChange> first = List.of(change(1, "a", "1"), change(2, "b", "2"));
    List<AccessChange> second = List.of(change(3, "c", "3"), change(4, "d", "4"));
    log().add(first);
    log().add(second);

    assertThat(log().after(last, 1)).containsExactly(first.getFirst());
    assertThat(log().after(last + 1, 2)).containsExactly(first.getLast(), second.getFirst());
    assertThat(log().after(last + 3, 9)).containsExactly(second.getLast());
    assertThat(log().after(last + 4, 9)).isEmpty();
  }

  @Test
  void addsNothingUnlessItFollows() {
    log().add(List.of(change(1, "a", "1"), change(2, "a", "2")));

    assertThat(log().add(List.of(change(1, "b", "1")))).isFalse();
    assertThat(log().add(List.of(change(2, "b", "1"), change(3, "b", "2")))).isFalse();
    assertThat(log().add(List.of(change(4, "b", "1")))).isFalse();
    assertThatThrownBy(() -> log().add(List.of())).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> log().add(List.of(change(3, "b", "1"), change(5, "b", "2"))))
        .hasMessageContaining("revision " + (last + 5) + " where " + (last + 4) + " follows");

    assertThat(added()).extracting(AccessChange::id).containsExactly("a", "a");
  }

  @Test
  void letsOneOfManyWinEachRevision() {
    for (int round = 0; round < 5; round++) {
      findTheEnd();
      List<CompletableFuture<Boolean>> additions =
          IntStream.range(0, 8)
              .mapToObj(i -> Async.supply(() -> log().add(changes(1 + i % 3, "writer " + i))))
              .toList();

      List<Boolean> won = additions.stream().map(CompletableFuture::join).toList();

      int winner = won.indexOf(true);
      assertThat(won).containsOnlyOnce(true);
      assertThat(added()).isEqualTo(changes(1 + winner % 3, "writer " + winner));
    }
  }

  private List<AccessChange> changes(int count, String record) {
    return IntStream.rangeClosed(1, count).mapToObj(i -> change(i, "id " + i, record)).toList();
  }

  /// Such as the keys of a user who is deleted.
  @Test
  void addsManyAtOnce() {
    List<AccessChange> changes = new ArrayList<>();
    for (int i = 1; i <= 5_000; i++) {
      changes.add(new AccessChange(last + i, "apikey", "%027d".formatted(i), null, TIME));
    }

    assertThat(log().add(changes)).isTrue();

    assertThat(log().after(last + 4_990, 100)).isEqualTo(changes.subList(4_990, 5_000));
  }

  @Test
  void removesWhatIsOldAndReplacedOrDeleted() {
    Instant old = TIME.plus(Duration.ofDays(1));
    Instant late = old.plusSeconds(1);
    log()
        .add(
            List.of(
                change(1, "replaced", "1", old),
                change(2, "replaced", "2", old),
                change(3, "deleted", "1", old),
                change(4, "deleted", null, old),
                change(5, "stays", "1", old),
                change(6, "late", "1", late),
                change(7, "late", "2", old),
                change(8, "newest", null, old)));

    log().tidy(late);
    assertThat(revisions()).containsExactly(2L, 4L, 5L, 6L, 7L, 8L);
    log().tidy(late);
    assertThat(revisions()).containsExactly(2L, 5L, 6L, 7L, 8L);
    log().tidy(late.plusSeconds(1));
    log().tidy(late.plusSeconds(1));
    assertThat(revisions()).containsExactly(2L, 5L, 7L, 8L);

    assertThat(log().add(List.of(change(1, "a", "1")))).isFalse();
    assertThat(log().add(List.of(change(9, "a", "1")))).isTrue();
  }

  private LongStream revisions() {
    return added().stream().mapToLong(change -> change.revision() - last);
  }

  @Test
  void erasesOnlyTheEarlierVersionsOfDeletedRecords() {
    String id = "erased " + HARD;
    log()
        .add(
            List.of(
                change(1, id, "old"),
                change(2, "Erased " + HARD, "other id"),
                new AccessChange(last + 3, "role", id, "other kind", TIME)));
    log().add(List.of(change(4, id, "newer"), change(5, id, null), change(6, id, "again")));

    log().erase("user", List.of(id, "unknown"), last + 5);

    assertThat(added())
        .map(AccessChange::record)
        .containsExactly(null, "other id", "other kind", null, null, "again");
  }

  @Test
  void knowsWhenKeysWereLastUsed() {
    log().add(List.of(change(1, "one " + last, "1"), change(2, HARD + last, "1")));
    Map<String, Instant> uses = Map.of("one " + last, TIME, HARD + last, TIME.plusSeconds(1));

    log().used(uses);
    log().used(Map.of("one " + last, TIME.minusSeconds(9), "gone " + last, TIME));
    log().used(Map.of());

    assertThat(log().lastUses()).containsAllEntriesOf(uses).containsKey("gone " + last);
    log().tidy(TIME);
    assertThat(log().lastUses()).containsAllEntriesOf(uses).doesNotContainKey("gone " + last);
  }
}
