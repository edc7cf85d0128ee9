package io.querator.service.lease;

import static org.awaitility.Awaitility.await;

import io.querator.cluster.NodeId;
import io.querator.service.ScriptedPeers;
import io.querator.service.ServedQueue;
import io.querator.service.TestService;
import io.querator.service.routing.PartitionSlot;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ReadyHintsTest {
  @AutoClose private final TestService service = new TestService().started();

  @Test
  void goesOnToTheNextNodeIfNobodyWaitsOnOne() {
    Set<Object> hinted = ConcurrentHashMap.newKeySet();
    ScriptedPeers.Line nobody =
        arguments -> {
          hinted.add(arguments[0]);
          return LeasePeers.Hinted.NOBODY;
        };
    ReadyHints hints =
        new ReadyHints(service.node.queues(), ScriptedPeers.of(Map.of("hint", nobody)));
    ServedQueue queue = service.queue(1);
    hints.nodeWaits(new NodeId("b"), queue.name(), 1);
    hints.nodeWaits(new NodeId("c"), queue.name(), 1);
    service.produce(queue, "item");
    PartitionSlot slot = queue.partitions().getFirst();
    await().until(slot::hasReady);

    hints.ready(queue.name(), slot.key());

    await().atMost(Duration.ofSeconds(60)).until(() -> hinted.size() == 2);
  }
}
