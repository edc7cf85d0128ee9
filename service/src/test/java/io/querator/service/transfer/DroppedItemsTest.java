package io.querator.service.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.querator.queue.DropReason;
import io.querator.service.TestService;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Pause;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class DroppedItemsTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(DroppedItems.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final TestService service = new TestService().started();
  private final String name = "queue-" + UUID.randomUUID();
  private Instant now = Instant.EPOCH;

  @BeforeEach
  void listen() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void close() {
    logger.detachAppender(log);
    service.close();
  }

  /// What was logged of the queue: other tests may run at the same time.
  private List<String> lines() {
    return new ArrayList<>(log.list)
        .stream()
            .map(event -> String.valueOf(event.getKeyValuePairs()))
            .filter(pairs -> pairs.contains(name))
            .toList();
  }

  @Test
  void tellsOfAQueueByOneLineInAMinuteHoweverMuchIsDropped() {
    service.create(name, TestService.partitions(2));
    List<PartitionSlot> slots = service.find(name).partitions();
    DroppedItems dropped = new DroppedItems(service.node.queues(), () -> now);
    dropped.add(slots.get(0).key(), Map.of(DropReason.EXPIRED, 3));
    dropped.add(slots.get(0).key(), Map.of(DropReason.EXPIRED, 4));
    dropped.add(slots.get(1).key(), Map.of(DropReason.EXPIRED, 5, DropReason.RETRIED_AS_DEAD, 6));
    dropped.add(new PartitionKey(1), Map.of(DropReason.EXPIRED, 7));

    dropped.logPending();
    dropped.add(slots.get(1).key(), Map.of(DropReason.ATTEMPTS_EXHAUSTED, 8));
    now = now.plusSeconds(59);
    dropped.logPending();

    assertThat(lines())
        .containsExactly("[queue=\"" + name + "\", expired=\"12\", retried_as_dead=\"6\"]");

    now = now.plusSeconds(1);
    dropped.logPending();
    dropped.end();

    assertThat(lines())
        .hasSize(2)
        .last()
        .isEqualTo("[queue=\"" + name + "\", attempts_exhausted=\"8\"]");
    assertThat(log.list).allSatisfy(event -> assertThat(event.getMarkerList()).isNotEmpty());
  }

  @Test
  void tellsOfItemsThatExpireInAQueueWithoutADeadQueue() {
    Duration soon = Duration.ofMillis(20);
    service.create(
        name,
        new QueueDefinition("", "", soon, soon, 0, 1, RetryRule.NONE, Pause.NONE)
            .withDeadQueue("", TestService.DROP_DEAD));

    service.produce(service.find(name), "a", "b", "c");

    await().until(() -> lines().equals(List.of("[queue=\"" + name + "\", expired=\"3\"]")));
  }
}
