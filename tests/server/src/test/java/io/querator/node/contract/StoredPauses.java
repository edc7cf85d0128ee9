package io.querator.node.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueResumeRequest;
import io.querator.client.message.QueueTenant;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;

/// A queue that is paused, and one with a paused tenant, to be checked after a restart. The running
/// tenant has the same hash as the paused one.
public final class StoredPauses {
  private static final String PAUSED = "customer-1112";
  private static final String RUNNING = "customer-14445";

  private final ApiClient api;
  private final TestQueue queue;
  private final TestQueue tenants;

  public StoredPauses(TestServer server) {
    api = server.api();
    queue = server.queue(info -> info.setLeaseTimeout("3s").setExpireTimeout("3s"));
    api.ok(
        Call.QUEUE_PAUSE, QueuePauseRequest.newBuilder().setQueueName(queue.name()).setLease(true));
    queue.produce("plain");
    QueueFlow flow =
        QueueFlow.newBuilder()
            .addTenants(QueueTenant.newBuilder().setName(PAUSED).setPaused(true))
            .build();
    tenants = server.queue(info -> info.setLeaseTimeout("3s").setExpireTimeout("3s").setFlow(flow));
    Stream.of(PAUSED, RUNNING)
        .forEach(name -> tenants.produce(TestQueue.item(name).toBuilder().setTenant(name).build()));
  }

  public void check() {
    // The running tenant's item was produced last, so the others would have expired by then.
    await().atMost(Duration.ofMinutes(1)).until(() -> tenants.total() == 1);
    Instant expired = Instant.now();
    assertThat(Times.instant(queue.items().getFirst().getExpireDeadline())).isAfter(expired);

    api.ok(Call.QUEUE_RESUME, QueueResumeRequest.newBuilder().setQueueName(queue.name()));
    assertThat(TestQueue.payloads(queue.lease(10))).containsExactly("plain");
    QueueTenant.Builder resumed = QueueTenant.newBuilder().setName(PAUSED).setPaused(false);
    tenants.update(info -> info.setFlow(QueueFlow.newBuilder().addTenants(resumed)));
    assertThat(TestQueue.payloads(tenants.lease(10))).containsExactly(PAUSED);
  }
}
