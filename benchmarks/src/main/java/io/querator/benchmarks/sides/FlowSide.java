package io.querator.benchmarks.sides;

import com.google.protobuf.ByteString;
import io.querator.cli.bench.LeanClient;
import io.querator.cli.process.ChildNode;
import io.querator.client.Call;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;

/// [FlowWork] on Querator.
final class FlowSide implements Side {
  private static final String QUEUE = "flow";
  private static final String TIMEOUT = "1m";

  private final FlowWork flow;
  private final Server server;
  private final ChildNode node;

  private final Side owner;
  private int clients;

  /// @param owner of the node, which is closed with this
  FlowSide(FlowWork flow, Server server, ChildNode node, Side owner) {
    this.flow = flow;
    this.server = server;
    this.node = node;
    this.owner = owner;
  }

  @Override
  public String name() {
    return "Querator";
  }

  @Override
  public String settings() {
    return "this build, one node, one partition; lease, produce and complete by HTTP with protobuf";
  }

  @Override
  public Measured run(Work work) throws IOException, SQLException, InterruptedException {
    if (clients == 0) {
      try (LeanClient client = new LeanClient(node.uri())) {
        client.call(
            Call.QUEUES_CREATE,
            QueueInfo.newBuilder()
                .setQueueName(QUEUE)
                .setLeaseTimeout("1m")
                .setExpireTimeout("24h")
                .setRequestedPartitions(1));
      }
      flow.fill(Calls::new, work);
    }
    return flow.run(Calls::new, work, server, () -> JavaClientSide.cpu(node));
  }

  private final class Calls implements FlowWork.Queue {
    private final String id = "worker-" + ++clients;
    private final ByteString payload;
    private QueueLeaseResponse leased = QueueLeaseResponse.getDefaultInstance();

    private final LeanClient client;

    private Calls(byte[] payload) throws IOException {
      this.payload = ByteString.copyFrom(payload);
      client = new LeanClient(node.uri());
    }

    @Override
    public void produce(List<Integer> tenants) throws IOException {
      QueueProduceRequest.Builder request =
          QueueProduceRequest.newBuilder().setQueueName(QUEUE).setRequestTimeout(TIMEOUT);
      for (int tenant : tenants) {
        String name = Integer.toString(tenant);
        request.addItems(
            QueueProduceItem.newBuilder()
                .setBytes(payload)
                .setReference(name)
                .setTenant(name)
                .setGroup(flow.ordered() ? "all" : ""));
      }
      client.call(Call.QUEUE_PRODUCE, request);
    }

    @Override
    public List<Integer> lease(int batch) throws IOException {
      QueueLeaseRequest.Builder request =
          QueueLeaseRequest.newBuilder()
              .setQueueName(QUEUE)
              .setClientId(id)
              .setBatchSize(batch)
              .setRequestTimeout(TIMEOUT);
      leased = QueueLeaseResponse.parseFrom(client.call(Call.QUEUE_LEASE, request));
      return leased.getItemsList().stream()
          .map(item -> Integer.valueOf(item.getReference()))
          .toList();
    }

    @Override
    public void complete() throws IOException {
      QueueCompleteRequest.Builder request =
          QueueCompleteRequest.newBuilder().setQueueName(QUEUE).setRequestTimeout(TIMEOUT);
      leased.getItemsList().forEach(item -> request.addIds(item.getId()));
      client.call(Call.QUEUE_COMPLETE, request);
    }

    @Override
    public void close() throws IOException {
      client.close();
    }
  }

  @Override
  public void close() {
    owner.close();
  }
}
