package io.querator.connectors.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.api.ReplyException;
import io.querator.client.ReplyCode;
import io.querator.storage.StorageException;
import io.querator.storage.outbox.OutboxName;
import io.querator.storage.outbox.OutboxState;
import io.querator.storage.outbox.OutboxTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PendingRowsTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Duration SHORT = Duration.ofMillis(100);

  @Test
  void waitsOnlyForTheRowsThatItHasFirstRead() {
    // Each read is followed by a new row, and by the delivery of the oldest one.
    MemoryOutbox busy =
        new MemoryOutbox() {
          private int reads;

          @Override
          public synchronized Set<String> waitingIds(String queue, int limit) {
            Set<String> ids = super.waitingIds(queue, limit);
            commit(queue, "later " + ++reads);
            changeRows(new Step(0, new OutboxState(1, List.of()), List.of("" + reads), Map.of()));
            return ids;
          }
        };
    busy.commit("orders", "a", "b", "c");

    try (PendingRows rows = over(() -> busy)) {
      rows.await("orders", LONG);
    }

    assertThat(busy.contents()).doesNotContainKeys("a", "b", "c").isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, PendingRows.ROWS_MAX + 1})
  void refusesOnlyTheQueueWhoseRowsAreHeld(int held) {
    MemoryOutbox table = new MemoryOutbox();
    IntStream.range(0, held).forEach(row -> table.commit("paused", "" + row));

    try (PendingRows rows = over(() -> table)) {
      assertRefused(rows, "paused", SHORT);
      rows.await("orders", LONG);
    }
  }

  @Test
  void refusesWhileTheDatabaseFailsAndThenRecovers() {
    AtomicBoolean down = new AtomicBoolean(true);
    try (PendingRows rows =
        over(() -> {
          if (down.getAndSet(false)) {
            throw new StorageException.Unavailable("cannot connect to db.internal", null);
          }
          return new MemoryOutbox();
        })) {
      assertRefused(rows, "orders", LONG);
      rows.await("orders", LONG);
    }
  }

  @Test
  void refusesAtItsTimeoutWhileTheDatabaseHangs() {
    CompletableFuture<OutboxTable> connection = new CompletableFuture<>();
    try (PendingRows rows = over(connection::join)) {
      assertRefused(rows, "orders", SHORT);
    } finally {
      connection.complete(new MemoryOutbox());
    }
  }

  private static void assertRefused(PendingRows rows, String queue, Duration timeout) {
    assertThatThrownBy(() -> rows.await(queue, timeout))
        .isInstanceOfSatisfying(
            ReplyException.class,
            e -> {
              assertThat(e.code()).isEqualTo(ReplyCode.RETRY_REQUEST);
              assertThat(e.text())
                  .startsWith("the job may still be in an outbox")
                  .doesNotContain("db.internal");
            });
  }

  private static PendingRows over(Supplier<OutboxTable> connector) {
    var rules =
        new OutboxRules("default", "outboxes.0", List.of(), List.of(), 1, OptionsDecoder::decode);
    return new PendingRows(
        new OutboxSource(rules, OutboxName.parse(OutboxName.DEFAULT), LONG, connector));
  }
}
