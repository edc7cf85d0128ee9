package io.querator.queue.flow;

import static io.querator.queue.FlowHarness.ids;
import static io.querator.queue.FlowHarness.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.FlowHarness;
import io.querator.queue.LeaseCommand.Extend;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.QueueDefinition.Flow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An SQS client keeps each message of a group until that message's own visibility timeout ends.
final class SqsGroupsTest {
  /// As version 0.3.0 has stored it.
  private static final String SQS_CLIENT = "sqs/a/127.0.0.1:50000";

  private final FlowHarness queue =
      new FlowHarness(new Flow(Duration.ZERO, FlowLimit.NONE, 10, List.of()));
  private final LoopHarness loop = queue.loop;

  @BeforeEach
  void send() {
    queue.produce("/g/1", "/g/2", "/g/3");
  }

  /// Leases for two seconds.
  private List<LeasedItem> lease(String client, int count) {
    Waiter waiter = new Waiter(client, count, Duration.ofSeconds(2));
    loop.room.park(waiter);
    loop.settle();
    loop.room.leave(waiter, Outcome.Reason.TIMEOUT);
    return LoopHarness.items(waiter);
  }

  private List<LeasedItem> receive() {
    return lease(SQS_CLIENT, 10);
  }

  private void changeVisibility(List<LeasedItem> items, int seconds) {
    long micros = seconds * 1_000_000L;
    assertThat(queue.ask(new Extend(ids(items), micros, true, false)))
        .allMatch(result -> result.deadline() == loop.clock.micros() + micros);
  }

  @Test
  void keepsAnExtendedMessageWhenItsNeighboursTimeOut() {
    List<LeasedItem> second = receive().subList(1, 2);
    changeVisibility(second, 60);

    loop.advance(Duration.ofSeconds(3));

    List<LeasedItem> again = receive();
    assertThat(texts(again)).containsExactly("/g/1");
    queue.complete(again);
    assertThat(receive()).isEmpty();
    assertThat(queue.complete(second)).isEmpty();
    assertThat(texts(receive())).containsExactly("/g/3");
  }

  @Test
  void keepsAnExtendedMessageWhenTheOneBeforeItIsReleased() {
    List<LeasedItem> held = receive();
    changeVisibility(held.subList(0, 2), 60);
    loop.advance(Duration.ofSeconds(3));

    changeVisibility(held.subList(0, 1), 0);

    changeVisibility(held.subList(1, 2), 60);
    assertThat(queue.complete(held.subList(1, 2))).isEmpty();
    assertThat(texts(receive())).containsExactly("/g/1", "/g/3");
  }

  @Test
  void countsTheTimeoutOfAWholeBatchOnlyForItsFirstMessage() {
    receive();

    loop.advance(Duration.ofSeconds(3));

    assertThat(receive()).extracting(LeasedItem::attempts).containsExactly(2, 1, 1);
  }

  @Test
  void stillReleasesTheFollowersOfANativeWorker() {
    List<LeasedItem> held = lease("sqs/bridge", 10);

    changeVisibility(held.subList(0, 1), 0);

    assertThat(receive()).extracting(LeasedItem::attempts).containsExactly(2, 1, 1);
  }

  @Test
  void doesNotLetANativeWorkerTakeTheMessageOfAnSqsClient() {
    List<LeasedItem> held = receive();
    changeVisibility(held.subList(0, 2), 0);

    queue.retry(loop.lease(10).getFirst(), Duration.ZERO);

    assertThat(queue.workOff(10)).containsExactly("/g/1", "/g/2");
    assertThat(queue.complete(held.subList(2, 3))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void deliversExactlyTheMessagesBeforeTheFirstInFlightAlsoAfterFailovers(long seed) {
    Random random = new Random(seed);
    List<String> remaining = new ArrayList<>(List.of("/g/1", "/g/2", "/g/3"));
    Map<String, LeasedItem> latest = new HashMap<>();
    Map<String, Integer> receives = new HashMap<>();
    Map<String, Integer> secondsLeft = new HashMap<>();
    for (int step = 4; step < 300; step++) {
      if (remaining.size() < 6) {
        remaining.add("/g/" + step);
        queue.produce(remaining.getLast());
      }
      String picked = remaining.get(random.nextInt(remaining.size()));
      LeasedItem held = secondsLeft.containsKey(picked) ? latest.get(picked) : null;
      int choice = random.nextInt(10);
      if (choice == 0) {
        loop.restart();
      } else if (choice == 1) {
        loop.advance(Duration.ofSeconds(1));
        secondsLeft.replaceAll((_, left) -> left - 1);
        remaining.stream()
            .filter(text -> secondsLeft.getOrDefault(text, 1) == 0)
            .skip(1)
            .forEach(text -> receives.merge(text, -1, Integer::sum));
      } else if (choice == 2 && held != null) {
        assertThat(queue.complete(List.of(held))).isEmpty();
        remaining.remove(picked);
      } else if (choice < 7 && held != null) {
        int seconds = 3 * random.nextInt(2);
        changeVisibility(List.of(held), seconds);
        secondsLeft.put(picked, seconds);
      } else {
        int count = random.nextInt(1, 7);
        List<LeasedItem> got = lease(SQS_CLIENT, count);
        assertThat(texts(got))
            .as("step %d", step)
            .isEqualTo(
                remaining.stream()
                    .takeWhile(text -> !secondsLeft.containsKey(text))
                    .limit(count)
                    .toList());
        for (LeasedItem item : got) {
          String text = LoopHarness.payload(item);
          assertThat(item.attempts()).isEqualTo(receives.merge(text, 1, Integer::sum));
          latest.put(text, item);
          secondsLeft.put(text, 2);
        }
      }
      secondsLeft.values().removeIf(left -> left == 0);
    }
  }
}
