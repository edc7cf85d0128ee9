package io.querator.benchmarks.sides;

import com.google.protobuf.ByteString;
import io.querator.cli.process.ChildNode;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import java.sql.SQLException;
import java.util.List;

/// [FlowWork] on Querator, through the Java client.
final class FlowSide implements Side {
  private static final String QUEUE = "flow";

  private final FlowWork flow;
  private final Server server;
  private final ChildNode node;
  private final QueratorClient client;
  private final Side owner;
  private int clients;

  /// @param owner of the node, which is closed with this
  FlowSide(FlowWork flow, Server server, ChildNode node, Side owner) {
    this.flow = flow;
    this.server = server;
    this.node = node;
    this.owner = owner;
    // without idempotency keys, which the table does not have
    client = new QueratorClient(ClientSettings.builder(List.of(node.uri())).keys(false).build());
  }

  @Override
  public String name() {
    return "Querator";
  }

  @Override
  public String settings() {
    return "this build, one node, one partition; the Java client calls lease, produce and complete";
  }

  @Override
  public Measured run(Work work) throws SQLException, InterruptedException {
    if (clients == 0) {
      client.createQueue(
          QueueInfo.newBuilder()
              .setQueueName(QUEUE)
              .setLeaseTimeout("1m")
              .setExpireTimeout("24h")
              .setRequestedPartitions(1)
              .build());
      flow.fill(Calls::new, work);
    }
    return flow.run(Calls::new, work, server, () -> JavaClientSide.cpu(node));
  }

  private final class Calls implements FlowWork.Queue {
    private final String id = "worker-" + ++clients;
    private final ByteString payload;
    private QueueLeaseResponse leased = QueueLeaseResponse.getDefaultInstance();

    private Calls(byte[] payload) {
      this.payload = ByteString.copyFrom(payload);
    }

    @Override
    public void produce(List<Integer> tenants) {
      QueueProduceRequest.Builder request = QueueProduceRequest.newBuilder().setQueueName(QUEUE);
      for (int tenant : tenants) {
        request.addItems(
            QueueProduceItem.newBuilder()
                .setBytes(payload)
                .setTenant(Integer.toString(tenant))
                .setGroup(flow.ordered() ? "all" : ""));
      }
      client.produce(request.build());
    }

    @Override
    public List<Integer> lease(int batch) {
      leased =
          client.lease(
              QueueLeaseRequest.newBuilder()
                  .setQueueName(QUEUE)
                  .setClientId(id)
                  .setBatchSize(batch)
                  .build());
      return leased.getItemsList().stream().map(item -> Integer.valueOf(item.getTenant())).toList();
    }

    @Override
    public void complete() {
      JavaClientSide.complete(client, leased);
    }

    /// All share the side's client.
    @Override
    public void close() {}
  }

  @Override
  public void close() {
    try (owner) {
      client.close();
    }
  }
}
