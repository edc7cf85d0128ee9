package io.querator.node.contract.cluster;

import static org.awaitility.Awaitility.await;

import io.querator.client.QueratorClient;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.ChainsContract;
import io.querator.node.contract.OpenPartsContract;
import io.querator.node.contract.OrderAndHoldContract;
import io.querator.node.contract.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/// The behaviour of queues on a shared cluster of three node processes, none of which dies.
class SeveralNodesIT {
  @AutoClose private static TestCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = new TestCluster(_ -> List.of(TestCluster.LONG_LEASE));
  }

  /// Else their partitions would move whenever a node comes or goes, and still do so in the next
  /// test.
  @AfterEach
  void deleteQueues() {
    cluster.deleteQueues();
    await().until(() -> cluster.page("c").path("partitions").isEmpty());
  }

  @Nested
  class Flow extends SeveralNodesFlow {
    Flow() {
      super(SeveralNodesIT.cluster);
    }
  }

  @Nested
  @Tag("long")
  class Members extends SeveralNodesMembers {
    Members() {
      super(SeveralNodesIT.cluster);
    }
  }

  @Nested
  @Tag("long")
  class Figures extends SeveralNodesFigures {
    Figures() {
      super(SeveralNodesIT.cluster);
    }
  }

  @Nested
  class Workers extends SeveralNodesWorkers {
    Workers() {
      super(SeveralNodesIT.cluster);
    }
  }

  @Nested
  @Tag("long")
  class Chains extends ChainsContract {
    private final List<QueratorClient> clients =
        Stream.of("a", "b", "c").map(node -> QueratorClient.to(cluster.node(node).uri())).toList();
    private int next;

    @Override
    public ChainCalls calls() {
      return new ChainCalls(clients.get(next++ % clients.size()));
    }

    @AfterEach
    void closeClients() {
      clients.forEach(QueratorClient::close);
    }
  }

  @Nested
  @Tag("long")
  class OpenParts extends OpenPartsContract {
    private final List<QueratorClient> clients =
        Stream.of("a", "b", "c").map(node -> QueratorClient.to(cluster.node(node).uri())).toList();
    private int next;

    @Override
    public int manyParts() {
      return 10_000;
    }

    @Override
    public ChainCalls calls() {
      return new ChainCalls(clients.get(next++ % clients.size()));
    }

    @AfterEach
    void closeClients() {
      clients.forEach(QueratorClient::close);
    }
  }

  @Nested
  @Tag("long")
  class OrderAndHold extends OrderAndHoldContract {
    private final List<QueratorClient> clients =
        Stream.of("a", "b", "c").map(node -> QueratorClient.to(cluster.node(node).uri())).toList();
    private int next;

    @Override
    public ChainCalls calls() {
      return new ChainCalls(clients.get(next++ % clients.size()));
    }

    @AfterEach
    void closeClients() {
      clients.forEach(QueratorClient::close);
    }
  }

  @Nested
  class Queues extends SeveralNodesQueues {
    Queues() {
      super(SeveralNodesIT.cluster);
    }
  }

  @Nested
  @Tag("long")
  class Sqs extends SeveralNodesSqs {
    Sqs() {
      super(SeveralNodesIT.cluster);
    }
  }

  @Nested
  class Peers extends SeveralNodesPeers {
    Peers() {
      super(SeveralNodesIT.cluster);
    }
  }
}
