package io.querator.node.contract.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.client.Call;
import io.querator.client.Placement;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.Reply;
import io.querator.client.work.NewItem;
import io.querator.client.work.Producer;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Responses name the owner of a partition, and the shipped load balancers send calls there.
///
/// Routes are learned from responses, so the tests repeat a round of calls until one round causes
/// no forwarded call.
@Tag("long")
class RoutingIT {
  private static final int PARTITIONS = 3;
  private static final int ITEMS_PER_NODE = 6;

  private static TestCluster cluster;
  private TestQueue queue;

  @BeforeAll
  static void startCluster() throws IOException {
    cluster = new TestCluster((String _) -> List.of(TestCluster.LONG_LEASE));
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @BeforeEach
  void createQueue() {
    queue =
        TestQueue.create(
            cluster.api(),
            TestServer.freshName(),
            info -> info.setRequestedPartitions(PARTITIONS).setLeaseTimeout("10m"));
    cluster.awaitSpread(queue, PARTITIONS);
    cluster.awaitServing(queue, PARTITIONS);
  }

  @AfterEach
  void deleteQueue() {
    cluster.deleteQueues();
  }

  @Test
  void namesTheNodeThatAnswersAndTheOwner() {
    for (String verb : List.of("complete", "retry", "extend", "release")) {
      cluster.names().forEach(node -> assertPlacement(node, verb));
    }
  }

  /// Only node `a` gets new items, so that the other nodes answer for a partition of another node.
  private void assertPlacement(String node, String verb) {
    new TestQueue(cluster.api("a"), queue.name()).produce("x");
    Answer lease = cluster.api(node).send(Call.QUEUE_LEASE, queue.leaseRequest(1, "1m"));
    QueueLeaseResponse leased = lease.as(QueueLeaseResponse.getDefaultInstance());

    Answer answer = send(cluster.api(node), verb, leased);

    Placement expected = new Placement(id(node), id(owner(leased)));
    assertThat(placement(lease)).isEqualTo(expected);
    assertThat(placement(answer)).as("%s: %s", verb, answer).isEqualTo(expected);
  }

  @Test
  void namesAnOwnerOnlyIfQueueNextReturnsItems() {
    queue.produce("x");
    QueueNextRequest.Builder next =
        QueueNextRequest.newBuilder().setQueueName(queue.name()).setClientId("c").setBatchSize(1);

    Answer full = cluster.api("a").send(Call.QUEUE_NEXT, next.clone().setRequestTimeout("1m"));
    Answer empty = cluster.api("a").send(Call.QUEUE_NEXT, next.setClientId("d"));

    String owner = owner(full.as(QueueLeaseResponse.getDefaultInstance()));
    assertThat(placement(full)).isEqualTo(new Placement(id("a"), id(owner)));
    assertThat(placement(empty)).isEqualTo(new Placement(id("a"), ""));
  }

  @Test
  void namesNoNodeInARefusal() {
    Answer refusal = queue.complete(0, List.of("not an id"));

    assertThat(refusal.status()).isEqualTo(400);
    assertThat(placement(refusal)).isEqualTo(Placement.UNKNOWN);
  }

  @Test
  void suggestsAnIdempotencyKeyThatWorksOnEveryNodeEvenAfterRepartitioning() {
    Answer first =
        cluster.api("a").send(Call.QUEUE_PRODUCE, queue.produceRequest("x").setIdempotencyKey("k"));
    String[] offer = first.header(Placement.NEXT_KEY_HEADER).split(" ", -1);
    QueueProduceRequest.Builder request = queue.produceRequest("y").setIdempotencyKey(offer[0]);

    Reply added = produceThrough("b", request);

    assertThat(placement(first)).isEqualTo(new Placement(id("a"), ""));
    assertThat(offer)
        .endsWith(
            String.valueOf(added.getPartition()),
            id(String.valueOf(cluster.owners(queue).get(added.getPartition()))));
    assertRepeatedEverywhere(request, added);
    queue.update(info -> info.setRequestedPartitions(2 * PARTITIONS));
    cluster.awaitServing(queue, 2 * PARTITIONS);
    assertRepeatedEverywhere(request, added);
  }

  private static void assertRepeatedEverywhere(QueueProduceRequest.Builder request, Reply added) {
    for (String node : cluster.names()) {
      assertThat(produceThrough(node, request))
          .isEqualTo(added.toBuilder().setRepeated(true).build());
    }
  }

  private static Reply produceThrough(String node, QueueProduceRequest.Builder request) {
    try (QueratorClient client = QueratorClient.to(uri(node))) {
      return client.produceWithIds(request.build());
    }
  }

  private static URI uri(String node) {
    return URI.create("http://127.0.0.1:" + cluster.node(node).port());
  }

  @Test
  void routesAProducerThatKnowsAllNodes() {
    try (QueratorClient client =
            QueratorClient.to(cluster.names().stream().map(RoutingIT::uri).toArray(URI[]::new));
        Producer producer = Producer.to(client, queue.name())) {
      awaitDirectProduces(() -> producer.produce(NewItem.text("x")).partition());
    }
  }

  /// Waits for a round that reaches all partitions without forwarding. The round's first key may be
  /// a random one, because an offer can expire while the metrics are read.
  ///
  /// @param producer adds one item and returns its partition
  private static void awaitDirectProduces(IntSupplier producer) {
    await()
        .pollInSameThread()
        .untilAsserted(() -> {
          long before = forwarded(Call.QUEUE_PRODUCE);
          assertThat(IntStream.generate(producer).limit(20).distinct()).hasSize(PARTITIONS);
          assertThat(forwarded(Call.QUEUE_PRODUCE) - before).isLessThanOrEqualTo(1);
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"haproxy", "nginx"})
  void routesTheCallsOfAnSdk(String program) throws IOException {
    try (Balancer balancer = start(program);
        QueratorClient client = QueratorClient.to(balancer.uri())) {
      awaitNoForwarding(() -> consume(client));
      awaitDirectProduces(
          () -> client.produceWithIds(queue.produceRequest("x").build()).getPartition());
    }
  }

  @Test
  void routesAPlainClientBehindHaproxy() throws IOException {
    try (Balancer balancer = start("haproxy");
        ApiClient client = new ApiClient(balancer::uri)) {
      TestQueue balanced = new TestQueue(client, queue.name());
      awaitNoForwarding(() -> balanced.complete(balanced.lease(1)));
    }
  }

  /// The manual's key changes with each second of the clock, so that a resend can reach another
  /// node.
  @Test
  void keepsAPlainClientOnOneNodeForASecondBehindNginx() throws IOException {
    Map<Long, List<String>> nodesBySecond = new HashMap<>();
    try (Balancer balancer = start("nginx");
        ApiClient client = new ApiClient(balancer::uri)) {
      Instant deadline = Instant.now().plusSeconds(60);
      while (nodesBySecond.values().stream().allMatch(nodes -> nodes.size() < ITEMS_PER_NODE)) {
        assertThat(Instant.now()).as("no second had enough leases").isBefore(deadline);
        queue.produce("x");
        long second = Instant.now().getEpochSecond();
        Answer lease = client.send(Call.QUEUE_LEASE, queue.leaseRequest(1, "1m"));
        if (Instant.now().getEpochSecond() == second) {
          nodesBySecond
              .computeIfAbsent(second, _ -> new ArrayList<>())
              .add(placement(lease).node());
        }
      }
    }

    List<String> ids = cluster.names().stream().map(RoutingIT::id).toList();
    assertThat(nodesBySecond.values())
        .allSatisfy(nodes -> assertThat(Set.copyOf(nodes)).singleElement().isIn(ids));
  }

  /// Each of the clients has a route to the node that is killed.
  @Test
  void routesAgainAfterAnOwnerHasDied() throws Exception {
    try (Balancer haproxy = start("haproxy");
        Balancer nginx = start("nginx");
        QueratorClient first = QueratorClient.to(haproxy.uri());
        QueratorClient second = QueratorClient.to(nginx.uri());
        ApiClient plain = new ApiClient(haproxy::uri)) {
      TestQueue balanced = new TestQueue(plain, queue.name());
      List<Runnable> consumers =
          List.of(
              () -> consume(first),
              () -> consume(second),
              () -> balanced.complete(balanced.lease(1)));
      consumers.forEach(this::awaitNoForwarding);

      cluster.stop("c", "KILL");
      await()
          .until(
              () -> cluster.owners(queue).values(),
              owners -> owners.size() == PARTITIONS && !owners.contains("c"));
      cluster.awaitServing(queue, PARTITIONS);

      consumers.forEach(this::awaitNoForwarding);
    } finally {
      if (!cluster.names().contains("c")) {
        cluster.start("c");
      }
    }
  }

  private static Balancer start(String program) throws IOException {
    List<Integer> ports = cluster.names().stream().map(name -> cluster.node(name).port()).toList();
    Optional<Balancer> balancer =
        program.equals("haproxy") ? Balancer.haproxy(ports) : Balancer.nginx(ports);
    assumeTrue(balancer.isPresent(), program + " is missing");
    return balancer.orElseThrow();
  }

  /// @param consumer leases one item and completes it
  private void awaitNoForwarding(Runnable consumer) {
    await().pollInSameThread().until(() -> forwardedInARound(consumer), count -> count == 0);
  }

  private long forwardedInARound(Runnable consumer) {
    long before = forwarded(Call.QUEUE_COMPLETE);
    // A node puts new items into its own partition.
    for (String node : cluster.names()) {
      String[] payloads = Stream.generate(() -> "x").limit(ITEMS_PER_NODE).toArray(String[]::new);
      new TestQueue(cluster.api(node), queue.name()).produce(payloads);
    }
    for (int i = 0; i < ITEMS_PER_NODE * cluster.names().size(); i++) {
      consumer.run();
    }
    return forwarded(Call.QUEUE_COMPLETE) - before;
  }

  private void consume(QueratorClient client) {
    QueueLeaseResponse leased = client.lease(queue.leaseRequest(1, "1m").build());
    client.complete(complete(leased).build());
  }

  /// How many such calls the nodes have forwarded.
  private static long forwarded(Call<?, ?> call) {
    String series = "http_forward_duration_count{path=\"" + call.path() + "\"} ";
    long count = 0;
    for (String node : cluster.names()) {
      Stream<String> lines = cluster.api(node).get("/metrics").text().lines();
      String line = lines.filter(each -> each.startsWith(series)).findFirst().orElseThrow();
      count += Long.parseLong(line.substring(series.length()));
    }
    return count;
  }

  private Answer send(ApiClient api, String verb, QueueLeaseResponse leased) {
    String id = leased.getItems(0).getId();
    int partition = leased.getPartition();
    return switch (verb) {
      case "complete" -> api.send(Call.QUEUE_COMPLETE, complete(leased));
      case "retry" ->
          api.send(
              Call.QUEUE_RETRY,
              QueueRetryRequest.newBuilder()
                  .setQueueName(queue.name())
                  .setPartition(partition)
                  .addItems(TestQueue.retried(id)));
      case "extend" ->
          api.send(
              Call.QUEUE_EXTEND,
              QueueExtendRequest.newBuilder()
                  .setQueueName(queue.name())
                  .setPartition(partition)
                  .addIds(id));
      default ->
          api.send(
              Call.QUEUE_RELEASE,
              QueueReleaseRequest.newBuilder()
                  .setQueueName(queue.name())
                  .setPartition(partition)
                  .addIds(id));
    };
  }

  private static QueueCompleteRequest.Builder complete(QueueLeaseResponse leased) {
    return QueueCompleteRequest.newBuilder()
        .setQueueName(leased.getQueueName())
        .setPartition(leased.getPartition())
        .setRequestTimeout("1m")
        .addAllIds(TestQueue.ids(leased));
  }

  private String owner(QueueLeaseResponse leased) {
    return String.valueOf(cluster.owners(queue).get(leased.getPartition()));
  }

  /// The last 16 digits of the node's incarnation.
  private static String id(String name) {
    for (JsonNode node : cluster.page("a").path("nodes")) {
      if (node.path("name").asText().equals(name)) {
        return node.path("incarnation").asText().replace("-", "").substring(16);
      }
    }
    throw new AssertionError(name + " is not a member");
  }

  private static Placement placement(Answer answer) {
    return new Placement(
        answer.header(Placement.NODE_HEADER), answer.header(Placement.OWNER_HEADER));
  }
}
