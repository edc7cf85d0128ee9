package io.querator.node.contract.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.fault.Condition;
import io.querator.fault.Link;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.SocketCrowd;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.storage.TestPorts;
import io.querator.storage.sql.Query;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An item with a single attempt is leased, and a fault keeps the lease from its worker. A lock on
/// the table of leases holds the commit back until the fault is in place.
@Tag("long")
class UndeliveredLeasesIT {
  /// The connections between the nodes, by caller and receiver.
  private static final Map<List<String>, Link> LINKS = new HashMap<>();

  private static TestCluster cluster;

  private final String name = "queue-" + UUID.randomUUID();
  private final String client = "client-" + UUID.randomUUID();
  private Connection database;
  private String owner;
  private String forwarder;

  /// The queue as the forwarder serves it.
  private TestQueue queue;

  /// The id of an item that a worker holds.
  private String finished;

  @BeforeAll
  static void start() throws IOException {
    Map<String, Integer> ports = new HashMap<>();
    for (String to : TestCluster.SEEDS) {
      var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), TestPorts.reserve());
      ports.put(to, address.getPort());
      for (String from : TestCluster.SEEDS) {
        LINKS.put(List.of(from, to), new Link(from + " to " + to, () -> Optional.of(address)));
      }
    }
    cluster =
        new TestCluster(node ->
            List.of(
                TestCluster.LONG_LEASE,
                "--cluster-listen=127.0.0.1:" + ports.get(node),
                TestCluster.SEEDS.stream()
                    .map(to -> to + "=127.0.0.1:" + link(node, to).port())
                    .collect(Collectors.joining(",", "--cluster-seeds=", ""))));
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
    for (Link link : LINKS.values()) {
      link.close();
    }
  }

  private static Link link(String from, String to) {
    return requireNonNull(LINKS.get(List.of(from, to)));
  }

  private static ConditionFactory soon() {
    return await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(20));
  }

  @BeforeEach
  void createQueue() throws SQLException {
    TestQueue created =
        TestQueue.create(
            cluster.api(), name, info -> info.setMaxAttempts(1).setLeaseTimeout("10m"));
    cluster.awaitServing(created, 1);
    owner = soon().until(() -> cluster.owners(created).getOrDefault(0, ""), one -> !one.isEmpty());
    forwarder = cluster.names().stream().filter(one -> !one.equals(owner)).findAny().orElseThrow();
    queue = new TestQueue(cluster.api(forwarder), name);
    queue.produce("finished", "undelivered");
    finished = queue.leaseOne().getId();
    database = cluster.database().connect();
  }

  @AfterEach
  void deleteQueue() throws Exception {
    database.close();
    for (String node : cluster.names()) {
      cluster.node(node).signal("CONT");
    }
    cluster.awaitServing(queue, 1);
    cluster.deleteQueues();
  }

  @Test
  void givesBackTheLeaseOfANextCallWhoseConnectionIsCut() throws Exception {
    holdCommits();
    CompletableFuture<Answer> answer = forward("next");
    awaitHeldCommit();

    link(forwarder, owner).set(Condition.OPEN, Condition.CUT);
    database.commit();
    TestQueue onOwner = new TestQueue(cluster.api(owner), name);
    soon().until(() -> onOwner.stats().getInFlight() == 0);
    link(forwarder, owner).reset();
    link(forwarder, owner).heal();

    assertThat(answer.join().status()).isEqualTo(454);
    assertGivenBack();
  }

  @ParameterizedTest
  @ValueSource(strings = {"lease", "next"})
  void givesBackToTheNextOwnerWhatAFrozenOwnerHasCommitted(String call) throws Exception {
    holdCommits();
    CompletableFuture<Answer> answer = forward(call);
    awaitHeldCommit();

    commitWhileFrozen(owner);
    link(forwarder, owner).reset();
    assertThat(answer.join().status()).isEqualTo(454);
    thawOwnerAfterFailover();

    assertGivenBack();
  }

  @Test
  void givesBackTheLeaseOfAClientThatLeftWhileItsNodeWasFrozen() throws Exception {
    holdCommits();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), cluster.node(owner).port())) {
      String request = "{'queue_name':'%s','client_id':'%s','batch_size':1,'request_timeout':'5m'}";
      socket
          .getOutputStream()
          .write(SocketCrowd.post(Call.QUEUE_LEASE.path(), request.formatted(name, client)));
      awaitHeldCommit();
      commitWhileFrozen(owner);
    }
    thawOwnerAfterFailover();

    assertGivenBack();
  }

  @Test
  void deliversNoLeaseThatRanOutWhileTheForwardingNodeWasFrozen() throws Exception {
    queue.update(info -> info.setLeaseTimeout("8s"));
    holdCommits();
    CompletableFuture<Answer> answer = forward("next");
    awaitHeldCommit();

    commitWhileFrozen(forwarder);
    TestQueue onOwner = new TestQueue(cluster.api(owner), name);
    soon().ignoreExceptions().until(() -> onOwner.items().isEmpty());
    cluster.node(forwarder).signal("CONT");

    assertThat(answer.join().status()).isEqualTo(200);
    assertThat(answer.join().as(QueueLeaseResponse.getDefaultInstance()).getItemsList()).isEmpty();
  }

  @Test
  void keepsAStrictGroupInOrderWhileTheForwardingNodeIsFrozen() throws Exception {
    queue.complete(queue.leaseOne().getId());
    queue.update(info -> info.setStrictOrder(true).setLeaseTimeout("8s").setRetryDelayMax("1s"));
    List<String> events = List.of("1", "2", "3");
    events.forEach(event -> queue.produce(TestQueue.item(event).toBuilder().setGroup("g").build()));
    holdCommits();
    CompletableFuture<Answer> answer = forward("next");
    awaitHeldCommit();

    commitWhileFrozen(forwarder);
    TestQueue onOwner = new TestQueue(cluster.api(owner), name);
    List<String> delivered = new ArrayList<>();
    while (delivered.size() < events.size()) {
      QueueLeaseResponse leased = onOwner.lease(1);
      delivered.addAll(TestQueue.payloads(leased));
      onOwner.complete(leased.getItems(0).getId());
    }
    cluster.node(forwarder).signal("CONT");

    delivered.addAll(TestQueue.payloads(answer.join().as(QueueLeaseResponse.getDefaultInstance())));
    assertThat(delivered).isEqualTo(events);
  }

  private CompletableFuture<Answer> forward(String call) {
    ApiClient api = cluster.api(forwarder);
    return call.equals("lease")
        ? api.later(Call.QUEUE_LEASE, queue.leaseRequest(1, "3s").setClientId(client))
        : api.later(
            Call.QUEUE_NEXT,
            QueueNextRequest.newBuilder()
                .setQueueName(name)
                .setClientId(client)
                .setBatchSize(1)
                .addIds(finished));
  }

  private void holdCommits() throws SQLException {
    database.setAutoCommit(false);
    Query.of("LOCK TABLE querator.lease IN SHARE MODE").execute(database);
  }

  private void awaitHeldCommit() {
    awaitRow(
        Query.of(
            "SELECT count(*) FROM pg_locks WHERE relation = 'querator.lease'::regclass AND NOT granted"
                + " AND database = (SELECT oid FROM pg_database WHERE datname = current_database())"));
  }

  private void commitWhileFrozen(String node) throws Exception {
    cluster.node(node).signal("STOP");
    database.commit();
    database.setAutoCommit(true);
    awaitRow(Query.of("SELECT count(*) FROM querator.lease WHERE client = ?", client));
  }

  private void awaitRow(Query count) {
    soon().until(() -> count.single(database, row -> row.getLong(1)) > 0);
  }

  private void thawOwnerAfterFailover() throws Exception {
    soon().until(this::isServedByAnotherNode);
    cluster.node(owner).signal("CONT");
  }

  private boolean isServedByAnotherNode() {
    return cluster
        .page(forwarder)
        .path("partitions")
        .valueStream()
        .anyMatch(partition ->
            partition.path("state").asText().equals("serving")
                && !partition.path("owner").asText().equals(owner));
  }

  private void assertGivenBack() {
    QueueLeaseResponse again = queue.lease(1);
    assertThat(TestQueue.payloads(again)).containsExactly("undelivered");
    assertThat(again.getItemsList()).extracting(QueueLeaseItem::getAttempts).containsExactly(1);
  }
}
