package io.querator.sdk;

import static io.querator.sdk.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.cluster.Cluster;
import io.querator.client.message.QueuePartition;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Workers that have the URLs of all nodes send their calls straight to the owners.
///
/// Routes are learned from responses, so the test repeats a round of jobs until one round causes no
/// forwarded call. The counts are those of whole nodes, so nothing else may use the cluster.
@Order(5)
@Tag("long")
@ExtendWith(Nodes.Shared.class)
@Execution(ExecutionMode.SAME_THREAD)
final class OwnerRoutingIT {
  private static final Pattern FORWARDED =
      Pattern.compile(
          "http_forward_duration_count\\{path=\"/v1/queue\\.(?:complete|retry|extend|release|next)\"}"
              + " (\\d+)");
  private static final int JOBS_PER_ROUND = 12;
  private static final List<String> ACTIONS = List.of("return", "return", "later", "giveback");

  private final List<Consumer> consumers = new ArrayList<>();
  private final Nodes nodes;
  private final Cluster cluster;
  private int jobs;

  private record Consumer(TestQueue queue, Driver worker) {}

  OwnerRoutingIT(Nodes nodes) {
    this.nodes = nodes;
    cluster = nodes.cluster();
  }

  @AfterEach
  void endWorkers() {
    consumers.forEach(consumer -> consumer.worker().close());
  }

  @BeforeEach
  void startWorkers() throws IOException, InterruptedException {
    for (Sdk sdk : Sdk.inOneProcess()) {
      if (sdk.isPresent()) {
        TestQueue queue = await().until(this::servedQueue, one -> areSpread(one.partitions(), ""));
        consumers.add(new Consumer(queue, queue.with(sdk).worker(4)));
      }
    }
  }

  @Test
  void causesNoForwarding() {
    awaitNoForwarding("");
  }

  @Test
  void causesNoForwardingAfterOwnersChangeOrDie() throws Exception {
    awaitNoForwarding("");

    String drained = consumers.getFirst().queue().owner();
    cluster.drain(drained);
    awaitNoForwarding(drained);
    cluster.undrain(drained);

    String killed = consumers.getFirst().queue().owner();
    cluster.kill(killed);
    try {
      awaitNoForwarding(killed);
    } finally {
      cluster.start(killed);
    }
  }

  /// While the cluster rebalances, all partitions of a new queue can go to one node and stay there.
  private TestQueue servedQueue() {
    TestQueue queue = nodes.queue(Duration.ofSeconds(20), Nodes.NAMES.size());
    queue.awaitEmpty();
    return queue;
  }

  /// @param absent a node that must own nothing, or empty
  private void awaitNoForwarding(String absent) {
    for (Consumer consumer : consumers) {
      await().until(consumer.queue()::partitions, all -> areSpread(all, absent));
    }
    await().until(this::forwardedInARound, count -> count == 0);
  }

  /// With a single owner, a worker could stay with that node by luck.
  private static boolean areSpread(List<QueuePartition> partitions, String absent) {
    return partitions.stream().noneMatch(one -> one.getNotServed() || one.getNode().equals(absent))
        && partitions.stream().map(QueuePartition::getNode).distinct().count() > 1;
  }

  private long forwardedInARound() throws IOException {
    long before = forwarded();
    List<Job> round = new ArrayList<>();
    for (int i = 0; i < JOBS_PER_ROUND; i++) {
      round.add(Job.of("a" + jobs++, ACTIONS.get(i % ACTIONS.size()), Duration.ofMillis(1)));
    }
    String[] done = round.stream().map(job -> "done " + job.name()).toArray(String[]::new);
    consumers.forEach(consumer -> consumer.queue().produce(round.toArray(Job[]::new)));
    for (Consumer consumer : consumers) {
      consumer.worker().awaitLines(done);
      consumer.queue().awaitEmpty();
    }
    return forwarded() - before;
  }

  /// How many calls of workers the living nodes have forwarded.
  private long forwarded() throws IOException {
    long count = 0;
    for (String name : cluster.living()) {
      try (InputStream page = nodes.uri(name).resolve("/metrics").toURL().openStream()) {
        String metrics = new String(page.readAllBytes(), StandardCharsets.UTF_8);
        List<Long> counts =
            FORWARDED.matcher(metrics).results().map(one -> Long.valueOf(one.group(1))).toList();
        assertThat(counts).hasSize(5);
        count += counts.stream().mapToLong(Long::longValue).sum();
      }
    }
    return count;
  }
}
