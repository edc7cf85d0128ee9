package io.querator.sdk;

import static io.querator.sdk.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Locale;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// One item is one trace, across languages and nodes.
@Order(3)
@ExtendWith(Nodes.Shared.class)
@Tag("long")
final class TracesIT {
  @ParameterizedTest(name = "{0} to {1}")
  @CsvSource({
    "PYTHON, TYPESCRIPT",
    "PYTHON_ASYNC, JAVA",
    "TYPESCRIPT, PYTHON_ASYNC",
    "PYTHON, PYTHON_PROCESSES",
    "JAVA, PYTHON"
  })
  void followsAnItemFromItsProducerThroughTwoNodesToItsEnd(Sdk from, Sdk to, Nodes nodes)
      throws Exception {
    TestQueue queue = nodes.queue(Duration.ofMinutes(10), 1);
    String owner = queue.owner();
    String asked = owner.equals("n1") ? "n2" : "n1";
    Collector collector = nodes.collector();

    try (Driver producer =
            queue.with(from).through(nodes.uri(asked)).tracedTo(collector.uri()).producer();
        Driver worker =
            queue.with(to).through(nodes.uri(asked)).tracedTo(collector.uri()).worker(10)) {
      producer.send(Job.of("a", "return"));
      producer.finish();
      queue.awaitEmpty();
      worker.stop();
    }

    String expected =
        """
        send QUEUE (PRODUCER)
          process QUEUE (WORKER)
            complete QUEUE (WORKER)
              queue.complete QUEUE (ASKED)
                queue.complete QUEUE (OWNER)
                  commit QUEUE (OWNER)
          queue.produce QUEUE (ASKED)
            queue.produce QUEUE (OWNER)
              commit QUEUE (OWNER)
          wait QUEUE (ASKED)
        """
            .replace("QUEUE", queue.name())
            .replace("PRODUCER", service(from))
            .replace("WORKER", service(to))
            .replace("ASKED", asked)
            .replace("OWNER", owner);
    await()
        .untilAsserted(() ->
            assertThat(comparable(collector.tree("send " + queue.name()), to)).isEqualTo(expected));
  }

  /// While only one child is ready, a worker's lease comes back full, so it may complete the item
  /// with `queue.next`.
  private static String comparable(String tree, Sdk worker) {
    return worker.hasProcesses() ? tree.replace("queue.next", "queue.complete") : tree;
  }

  private static String service(Sdk sdk) {
    return sdk.name().toLowerCase(Locale.ROOT).replaceFirst("_.*", "");
  }
}
