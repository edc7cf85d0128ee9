package io.querator.connectors.outbox;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.connectors.outbox.OutboxHistory.Sabotage;
import io.querator.service.ServedQueue;
import io.querator.storage.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Checks the outbox protocol with random histories on real partition loops.
final class OutboxModelIT {
  private static final int HISTORIES = Seeds.count(40);

  private final OutboxNode node = new OutboxNode();
  private final Map<String, MemoryOutbox> tables = new ConcurrentHashMap<>();

  @AfterEach
  void close() {
    node.close();
  }

  private OutboxHistory run(long seed, Sabotage sabotage) {
    OutboxHistory history = new OutboxHistory(node, seed, sabotage);
    tables.put(history.name, history.table);
    node.calls.keepReceiptsUntil((name, batch) -> {
      MemoryOutbox table = tables.getOrDefault(name, new MemoryOutbox());
      // The history must not empty the state between the read and the write of this check.
      synchronized (table) {
        return Drainer.isClosed(table, batch);
      }
    });
    history.run();
    return history;
  }

  @Test
  void deliversEachCommittedRowOnceAndInTheOrderOfItsGroup() {
    Seeds.run(
        HISTORIES,
        seed -> {
          OutboxHistory history = run(seed, Sabotage.NONE);

          for (ServedQueue queue : history.queues) {
            List<String> committed = requireNonNull(history.committed.get(queue.name()));
            // A draining partition has no statistics while its owner tries to drop it.
            await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(node.total(queue)).isEqualTo(committed.size()));
            List<String> delivered = node.take(queue, committed.size());
            assertThat(delivered).containsExactlyInAnyOrderElementsOf(committed);
            assertThat(byGroup(delivered)).isEqualTo(byGroup(committed));
          }
        });
  }

  private static Map<String, List<String>> byGroup(List<String> payloads) {
    return payloads.stream()
        .filter(payload -> !payload.startsWith(":"))
        .collect(Collectors.groupingBy(payload -> payload.substring(0, payload.indexOf(':'))));
  }

  @ParameterizedTest
  @EnumSource(names = {"NO_ASKING", "NO_COMPARING"})
  @Tag("long")
  void findsDuplicatesIfASafeguardIsLeftOut(Sabotage sabotage) {
    boolean found =
        LongStream.range(0, 100)
            .mapToObj(seed -> run(seed, sabotage))
            .anyMatch(this::hasDuplicates);

    assertThat(found).isTrue();
  }

  private boolean hasDuplicates(OutboxHistory history) {
    return history.queues.stream()
        .anyMatch(queue ->
            node.total(queue) > requireNonNull(history.committed.get(queue.name())).size());
  }
}
