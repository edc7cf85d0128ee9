package io.querator.chaos.fault;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.chaos.cluster.Cluster;
import io.querator.chaos.history.History;
import io.querator.chaos.history.ServiceCheck;
import io.querator.chaos.history.Span;
import io.querator.chaos.process.NodeChild;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/// A machine is lost, its node is replaced, and the machine returns with the old process still
/// running. Used by the injector's thread.
record ReturningProcess(Cluster cluster, History history, LongSupplier clock) {
  private static final Duration WATCHED = Duration.ofSeconds(3);
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration STOP = Duration.ofSeconds(60);

  /// Records a [ServiceCheck], which fails if the old process evicts or drains its successor.
  void run(String node) throws IOException, InterruptedException {
    NodeChild old = cluster.node(node);
    String other =
        cluster.living().stream().filter(one -> !one.equals(node)).findFirst().orElseThrow();
    String oldProcess = awaitProcess(other, node, "");
    old.signal("STOP");
    cluster.startOnNewMachine(node);
    awaitProcess(other, node, oldProcess);

    long start = clock.getAsLong();
    Set<String> failures = new LinkedHashSet<>();
    old.signal("CONT");
    watch(other, node, oldProcess, failures);
    old.stop(STOP);
    watch(other, node, oldProcess, failures);
    Span span = new Span(start, clock.getAsLong());
    history.add(new ServiceCheck(span, ServiceCheck.Subject.SUCCESSOR, List.copyOf(failures)));
  }

  /// Waits until `asked` lists a process other than `unwanted` as `node`, and returns it.
  private String awaitProcess(String asked, String node, String unwanted)
      throws InterruptedException {
    long deadline = clock.getAsLong() + STOP.toNanos();
    while (clock.getAsLong() < deadline) {
      Optional<String> process = member(asked, node).map(one -> one.path("incarnation").asText());
      if (process.isPresent() && !process.get().equals(unwanted)) {
        return process.get();
      }
      Thread.sleep(POLL); // Nodes do not announce their members, so they must be polled.
    }
    throw new IllegalStateException(asked + " does not list the running process of " + node);
  }

  private void watch(String asked, String node, String oldProcess, Set<String> failures)
      throws InterruptedException {
    long end = clock.getAsLong() + WATCHED.toNanos();
    while (clock.getAsLong() < end) {
      member(asked, node)
          .ifPresent(member -> {
            if (member.path("incarnation").asText().equals(oldProcess)) {
              failures.add("the old process of " + node + " has evicted its successor");
            } else if (member.path("state").asText().equals("draining")) {
              failures.add("the old process of " + node + " has drained its successor");
            }
          });
      Thread.sleep(POLL); // As above.
    }
  }

  private Optional<JsonNode> member(String asked, String node) throws InterruptedException {
    return cluster.page(asked).stream()
        .flatMap(page -> page.path("nodes").valueStream())
        .filter(one -> one.path("name").asText().equals(node))
        .findFirst();
  }
}
