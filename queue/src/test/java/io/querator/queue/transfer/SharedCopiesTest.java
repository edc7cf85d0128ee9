package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.item.ChainRows;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks how the subscriptions of one topic share their reads, and keep their places.
@Tag("slow")
final class SharedCopiesTest {
  @Test
  void sendsCopiesWithoutReadingThemBack() {
    SimulatedTopic topic = new SimulatedTopic(1);
    topic.cluster.reads.clear();

    topic.publishAndSettle();

    topic.assertAllHaveEveryEvent();
    assertThat(topic.cluster.reads).containsOnlyOnce("items").doesNotContain("subqueue");
  }

  @Test
  void aSubscriptionThatFallsBehindSharesTheReadsOfTheOthers() {
    SimulatedTopic topic = new SimulatedTopic(1);
    topic.cluster.network.paused.add("b");
    topic.publishAndSettle();
    topic.publishAndSettle();
    topic.cluster.reads.clear();

    topic.cluster.network.paused.clear();
    topic.settle();

    topic.assertAllHaveEveryEvent();
    assertThat(topic.cluster.reads).doesNotContain("items");
  }

  @ParameterizedTest
  @CsvSource({"true,0", "false,1"})
  void aTargetThatDoesNotAnswerCostsAtMostOnePageAndHoldsUpNoOther(
      boolean allNodesAreNew, int rows) {
    SimulatedTopic topic = new SimulatedTopic(1);
    topic.cluster.network.allNodesAreNew = allNodesAreNew;
    topic.cluster.network.silent.add("b");

    for (int page = 0; page < 5; page++) {
      topic.publishAndSettle();
    }
    topic.cluster.replaceOwner(topic.partition);
    topic.publishAndSettle();

    assertThat(topic.received("a")).isEqualTo(topic.published);
    assertThat(topic.partition.rows())
        .filteredOn(row -> ChainRows.isLane(row.head().dueAt()))
        .hasSize(rows);

    topic.cluster.network.silent.clear();
    topic.settle();

    topic.assertAllHaveEveryEvent();
  }

  @Test
  void everySubscriberGetsEachEventOnceDespiteFailures() {
    for (int seed = 0; seed < 10; seed++) {
      SimulatedTopic topic = new SimulatedTopic(seed);
      topic.cluster.network.reliable = false;

      for (int step = 1; step <= 30; step++) {
        topic.publish();
        topic.cluster.stepSome(List.of(topic.partition));
        topic.cluster.network.deliverLateCopy();
        topic.cluster.clock.advance(Duration.ofMillis(400));
        if (step % 11 == 0) {
          topic.cluster.replaceOwner(topic.partition);
        }
      }
      topic.cluster.network.reliable = true;
      topic.settle();

      topic.assertAllHaveEveryEvent();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void continuesInTheMiddleOfAPageWhenTheEndIsRemoved(boolean endedInOlderVersion) {
    SimulatedTopic topic = new SimulatedTopic(1);
    topic.cluster.network.silent.addAll(SimulatedTopic.SUBSCRIBERS);
    for (int i = 0; i < 3; i++) {
      topic.publishAndSettle();
    }
    List<String> beforeTheEnd = List.copyOf(topic.published);
    topic.endAt(topic.cluster.clock.instant().minusSeconds(1));
    for (int i = 0; i < 3; i++) {
      topic.publishAndSettle();
    }
    topic.writesOldCursors = endedInOlderVersion;
    topic.cluster.network.silent.clear();
    topic.settle();
    topic.writesOldCursors = false;
    topic.cluster.replaceOwner(topic.partition);
    topic.settle();
    assertThat(topic.received("a")).isEqualTo(beforeTheEnd);
    assertThat(topic.published).hasSizeGreaterThan(beforeTheEnd.size());

    topic.endAt(null);

    topic.assertAllHaveEveryEvent();
  }

  @Test
  void copiesNothingTwiceAfterTheEndWasMovedIntoThePast() {
    SimulatedTopic topic = new SimulatedTopic(1);
    topic.publishAndSettle();
    topic.endAt(Instant.EPOCH);
    topic.publishAndSettle();
    topic.cluster.replaceOwner(topic.partition);
    topic.settle();
    assertThat(topic.received("a")).hasSize(1);

    topic.endAt(topic.cluster.clock.instant());

    topic.assertAllHaveEveryEvent();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 255, 256, 257, 300, 599, 600})
  void aReplayBeginsAtItsStartAmongTheEventsOfSeveralOwners(int first) {
    SimulatedTopic topic = new SimulatedTopic(1);
    Instant start = topic.publishUnderTwoOwners(600);

    topic.replay(start.plusSeconds(first));
    // The simulation's transfers are small, so these copies need more time.
    topic.settle();
    topic.settle();

    assertThat(topic.received("a"))
        .containsExactlyInAnyOrderElementsOf(topic.published.subList(first, 600));
  }

  @Test
  void findsTheStartOfAReplayInAFewEventsWithAFewReads() {
    SimulatedTopic topic = new SimulatedTopic(1);
    Instant start = topic.publishUnderTwoOwners(10);
    topic.cluster.reads.clear();

    topic.replay(start.plusSeconds(3));

    assertThat(topic.received("a")).hasSize(7);
    assertThat(topic.cluster.reads).filteredOn("heads"::equals).hasSizeBetween(1, 3);
  }
}
