package io.querator.chaos.overload;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/// The result of an overload run.
///
/// @param items how many items were acknowledged, without the small jobs
/// @param bytes the total size of those items
/// @param databaseBytes the largest measured size of the database, without its write-ahead log
/// @param restarts one line for each time that a node exited
/// @param withdrawn the nodes that failed their self-check, although they were only busy
/// @param lost the acknowledged items that no worker could complete in the end
/// @param unexpected the failures of calls that overload does not explain
public record OverloadReport(
    long seed,
    long items,
    long bytes,
    long databaseBytes,
    List<String> restarts,
    List<String> withdrawn,
    List<String> lost,
    List<String> changed,
    List<String> unexpected,
    Latency smallJobs,
    Latency smallWebhooks,
    Map<String, Count> actions) {
  /// A small job that takes longer than this was starved.
  static final Duration SMALL_JOB_MAX = Duration.ofSeconds(30);

  private static final int EXAMPLES_MAX = 5;

  /// How often an action succeeded, and how often it did not.
  public record Count(long served, long turnedAway) {
    Count plus(Count other) {
      return new Count(served + other.served, turnedAway + other.turnedAway);
    }
  }

  /// How long the small jobs of one queue took.
  public record Latency(
      long served, long unserved, long medianMillis, long p99Millis, long maxMillis) {
    private boolean starved() {
      return served == 0 || unserved > 0 || maxMillis > SMALL_JOB_MAX.toMillis();
    }

    String text() {
      return "%d served, %d not served, median %d ms, 99th percentile %d ms, maximum %d ms"
          .formatted(served, unserved, medianMillis, p99Millis, maxMillis);
    }
  }

  /// Examples of what went wrong. The run has passed if there are none.
  @JsonProperty
  public List<String> violations() {
    List<String> violations = new ArrayList<>(unexpected);
    restarts.stream().limit(EXAMPLES_MAX).forEach(violations::add);
    withdrawn.forEach(node -> violations.add(node + " failed its self-check"));
    lost.stream().limit(EXAMPLES_MAX).forEach(item -> violations.add("lost: " + item));
    changed.stream().limit(EXAMPLES_MAX).forEach(item -> violations.add("changed: " + item));
    if (smallJobs.starved() || smallWebhooks.starved()) {
      violations.add("a small job was not served within " + SMALL_JOB_MAX.toSeconds() + " s");
    }
    return violations;
  }

  public String text() {
    StringJoiner text = new StringJoiner("\n");
    String row = "%-28s %8s %12s";
    text.add(row.formatted("action", "served", "turned away"));
    actions.forEach((name, count) -> text.add(row.formatted(name, count.served, count.turnedAway)));
    text.add(
        "seed %d: %d items with %d MB, database at most %d MB"
            .formatted(seed, items, bytes / 1_000_000, databaseBytes / 1_000_000));
    text.add(
        "%d restarts, %d lost items, %d changed items"
            .formatted(restarts.size(), lost.size(), changed.size()));
    text.add("small jobs: " + smallJobs.text());
    text.add("small webhooks: " + smallWebhooks.text());
    violations().forEach(violation -> text.add("violation: " + violation));
    return text.toString();
  }
}
