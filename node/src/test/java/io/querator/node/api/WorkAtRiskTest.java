package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.service.ServiceSettings;
import io.querator.service.storage.Storage;
import io.querator.storage.Faults;
import io.querator.storage.Faults.CommitFault;
import io.querator.storage.FaultyPartitionStore;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The warnings about changes of a queue that lose or stop its work.
class WorkAtRiskTest {
  private volatile boolean isDown;

  private final Faults outage =
      new Faults() {
        @Override
        public CommitFault commit() {
          return isDown ? CommitFault.UNAVAILABLE : CommitFault.NONE;
        }

        @Override
        public OpenFault open() {
          return isDown ? OpenFault.BEFORE : OpenFault.NONE;
        }

        @Override
        public boolean read() {
          return isDown;
        }
      };

  @AutoClose
  private final TestNode node =
      new TestNode(
          ServiceSettings.DEFAULT,
          List.of(
              new Storage(
                  "default",
                  new FaultyPartitionStore(
                      new MemoryPartitionStore(InstantSource.system()), outage, _ -> false),
                  1)),
          new MemoryCatalogue());

  private JsonNode post(String call, String json) {
    TestNode.Answer answer = node.postWith("/v1/" + call, json, "Accept", "application/json");
    assertThat(answer.status()).as("%s", answer.body()).isEqualTo(200);
    return answer.body();
  }

  private JsonNode call(String call, String fields) {
    return post(call, "{'queue_name':'jobs'," + fields + "}");
  }

  private String plan(String fields) {
    return post("queues.plan", "{'puts':[{'queue':{'queue_name':'jobs'," + fields + "}}]}")
        .at("/changes/0/warnings")
        .toString();
  }

  private String produceAndLease() {
    call("queue.produce", "'items':[{}]");
    return call("queue.lease", "'client_id':'w','batch_size':1,'request_timeout':'1m'")
        .at("/items/0/id")
        .asText();
  }

  private void createPausedTarget() {
    post("queues.put", "{'queue_name':'target'}");
    post("queue.pause", "{'queue_name':'target','produce':true}");
  }

  private static ConditionFactory eventually() {
    return await().atMost(Duration.ofMinutes(1));
  }

  @Test
  void warnsIfAShorterKeepLosesTheProgressOfDeadJobs() {
    call("queues.put", "'keep':'2h'");
    assertThat(call("queues.put", "'keep':'1h'").has("warnings")).isFalse();
    call("queue.retry", "'items':[{'dead':true,'id':'" + produceAndLease() + "'}]");

    eventually().until(() -> plan("'keep':'1m'").contains("lose their progress"));

    assertThat(plan("'keep':'2h'")).isEmpty();
    assertThat(call("queues.put", "'keep':'1m'").at("/warnings/0").asText())
        .contains("lose their progress");
  }

  @Test
  void aShorterKeepLosesNoCopies() {
    call("queues.put", "'keep':'1h'");
    createPausedTarget();
    call("subscriptions.put", "'name':'s','to':'target'");
    call("queue.complete", "'request_timeout':'1m','ids':['" + produceAndLease() + "']");

    assertThat(call("queues.update", "'keep':'1ms'").has("warnings")).isFalse();

    eventually().until(() -> call("queue.explain", "'id':''").toString().contains("table grows"));
    post("queue.resume", "{'queue_name':'target'}");
    assertThat(node.lease("target", 1, "1m").body().path("items")).hasSize(1);
  }

  @Test
  void warnsIfADeleteDiscardsOutgoingItems() {
    call("queues.put", "'keep':'0s'");
    createPausedTarget();
    call("queue.split", "'parts':[{'queue_name':'target'}],'id':'" + produceAndLease() + "'");
    eventually().until(() -> call("queue.explain", "'id':''").at("/figures/outgoing").asInt() == 1);

    assertThat(call("queues.delete", "'force':true").at("/warnings/0").asText())
        .contains("Outgoing items");
  }

  @Test
  void namesTheUnavailablePartitionThatPreventsAChangeOfThePartitionCount() {
    call("queues.put", "'keep':'1h'");
    createPausedTarget();
    call("subscriptions.put", "'name':'s','to':'target'");

    isDown = true;
    node.post("/v1/queue.produce", "{'queue_name':'jobs','request_timeout':'100ms','items':[{}]}");
    String change = "{'queue_name':'jobs','requested_partitions':2}";
    eventually()
        .until(() ->
            node.post("/v1/queues.plan", "{'puts':[{'queue':" + change + "}]}").status() != 200);
    TestNode.Answer answer = node.post("/v1/queues.put", change);
    isDown = false;

    assertThat(answer.status()).isEqualTo(454);
    assertThat(answer.body().path("message").asText()).contains("partition '0' is failing");
  }

  @Test
  void warnsIfANewLimitStopsAllDeliveries() {
    call("queues.put", "'requested_partitions':2");
    assertThat(plan("'flow':{'max_leased':5}")).isEmpty();

    isDown = true;
    node.post("/v1/queue.produce", "{'queue_name':'jobs','request_timeout':'100ms','items':[{}]}");

    eventually().until(() -> plan("'flow':{'max_leased':5}").contains("stops all deliveries"));
    isDown = false;
  }
}
