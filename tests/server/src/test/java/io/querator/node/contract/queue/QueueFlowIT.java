package io.querator.node.contract.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.Call;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueTenant;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The limits and tenants of a queue, on one node.
@ExtendWith(SharedServer.class)
@Tag("basic")
class QueueFlowIT {
  private final TestServer server;

  QueueFlowIT(TestServer server) {
    this.server = server;
  }

  private QueueFlow flowOf(TestQueue queue) {
    QueuesInfoRequest.Builder ask = QueuesInfoRequest.newBuilder().setQueueName(queue.name());
    return server
        .api()
        .send(Call.QUEUES_INFO, ask, Encoding.any(), "application/json")
        .as(Call.QUEUES_INFO.answer())
        .getFlow();
  }

  @Test
  void returnsTheFlowSettingsUntilAnUpdateReplacesAllButThePauses() {
    QueueFlow first =
        QueueFlow.newBuilder()
            .setMaxLeased(7)
            .setRate(0.0001)
            .setBurst(3)
            .setGroupBatch(1000)
            .addTenants(
                QueueTenant.newBuilder().setName("😀".repeat(500)).setWeight(0.001).setPaused(true))
            .addTenants(QueueTenant.newBuilder().setMaxLeased(2).setRate(1e6).setBurst(4))
            .build();
    TestQueue queue = server.queue(info -> info.setFlow(first));
    assertThat(flowOf(queue)).isEqualTo(first);

    QueueFlow second = QueueFlow.newBuilder().setMaxLeased(2).build();
    queue.update(info -> info.setFlow(second));
    queue.produce("a", "b", "c");

    assertThat(flowOf(queue))
        .isEqualTo(
            second.toBuilder().addTenants(first.getTenants(0).toBuilder().clearWeight()).build());
    assertThat(queue.lease(10).getItemsList()).hasSize(2);
  }

  /// In JSON the codec refuses them.
  @ParameterizedTest
  @ValueSource(doubles = {Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY})
  void refusesNumbersThatAreNotFinite(double number) {
    assertThat(refusal(QueueFlow.newBuilder().setRate(number))).contains("rate must be between");
    assertThat(
            refusal(QueueFlow.newBuilder().addTenants(QueueTenant.newBuilder().setWeight(number))))
        .contains("weight must be between");
  }

  private String refusal(QueueFlow.Builder flow) {
    QueueInfo.Builder info =
        QueueInfo.newBuilder().setQueueName(TestServer.freshName()).setFlow(flow);
    return server
        .api()
        .send(Call.QUEUES_CREATE, info, Encoding.PROTOBUF, "application/json")
        .as(Call.QUEUES_CREATE.answer())
        .getMessage();
  }

  @Test
  void keepsTenantsWithTheSameHashApart() {
    QueueFlow flow =
        QueueFlow.newBuilder()
            .addTenants(QueueTenant.newBuilder().setName("customer-1112").setPaused(true))
            .addTenants(QueueTenant.newBuilder().setName("customer-14445").setMaxLeased(5))
            .build();
    TestQueue queue = server.queue(info -> info.setFlow(flow));
    for (QueueTenant tenant : flow.getTenantsList()) {
      String name = tenant.getName();
      queue.produce(TestQueue.item(name).toBuilder().setTenant(name).setGroup("g").build());
    }

    assertThat(TestQueue.payloads(queue.lease(10))).containsExactly("customer-14445");
    assertThat(
            TestQueue.payloads(
                queue.items(queue.listRequest().setTenant("customer-14445").setGroup("g"))))
        .containsExactly("customer-14445");
    queue.delete();
  }

  @Test
  void keepsItsLimitThroughChangesOfThePartitionCount() {
    TestQueue queue =
        server.queue(
            info -> info.setLeaseTimeout("1h").setFlow(QueueFlow.newBuilder().setMaxLeased(1)));
    queue.produce("first");
    QueueLeaseResponse first = queue.lease(10);

    queue.update(info -> info.setRequestedPartitions(3));
    queue.imported(2, 2);
    assertThat(queue.isEmpty()).isTrue();

    queue.update(
        info -> info.setRequestedPartitions(1).setFlow(QueueFlow.newBuilder().setMaxLeased(2)));
    assertThat(queue.lease(10).getItemsList()).hasSize(1);
    assertThat(queue.isEmpty()).isTrue();

    queue.complete(first);
    assertThat(queue.lease(10).getItemsList()).hasSize(1);
    queue.delete();
  }
}
