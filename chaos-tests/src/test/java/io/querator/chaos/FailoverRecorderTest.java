package io.querator.chaos;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Span;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailoverRecorderTest {
  private final List<Entry> history = new ArrayList<>();
  private final FailoverRecorder recorder = new FailoverRecorder(history::add);

  @Test
  void keepsTheStartOfAFailoverDuringWhichTheClustersClockStoodStill() {
    recorder.take(page(2, 2, 3), SECONDS.toNanos(102));
    // The cluster's clock advances by only 8 of the next 28 seconds.
    recorder.take(page(10, 9, 0), SECONDS.toNanos(130));

    assertThat(history).containsExactly(failover(100, 102), failover(120, 129));
  }

  @Test
  void recordsAFailoverThatHasEndedOnlyOnce() {
    recorder.take(page(3, 2, 0), SECONDS.toNanos(103));
    recorder.take(page(50, 2, 0), SECONDS.toNanos(170));

    assertThat(history).containsExactly(failover(100, 102));
  }

  private static JsonNode page(int secondsAgo, int seconds, int notServedYet) {
    ObjectNode page = JsonNodeFactory.instance.objectNode();
    page.putArray("failovers")
        .addObject()
        .put("node", "n2")
        .put("cause", "silent")
        .put("seconds_ago", secondsAgo)
        .put("seconds", seconds)
        .put("partitions", 4)
        .put("not_served_yet", notServedYet);
    return page;
  }

  private static Entry failover(int fromSeconds, int toSeconds) {
    Span span = new Span(SECONDS.toNanos(fromSeconds), SECONDS.toNanos(toSeconds));
    return new Entry.Failover(span, "n2", "silent");
  }
}
