package io.querator.node.contract.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.querator.access.KeyText;
import io.querator.client.Call;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.APIKeyCreateResponse;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.Reply;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.peer.SignedCall;
import io.querator.storage.CutProxy;
import io.querator.storage.Seeds;
import io.querator.storage.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGeneratorFactory;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Three node processes that start without authentication, and require API keys after a rolling
/// restart.
@TestMethodOrder(OrderAnnotation.class)
@Tag("long")
class KeysClusterIT {
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final long SEED = Seeds.one();

  /// Of a metric that may be more than 1, since a limit may be passed for a moment.
  private static final Pattern USED_UP =
      Pattern.compile(
          "namespace_quota_used_ratio\\{querator_namespace=\"two-items\",quota=\"items\"} [1-9]");

  /// Tests that make partitions move come last: quotas miss the items of one that is on its way.
  private static final int LAST = Order.DEFAULT + 1;

  private static final String UNENFORCED =
      "access_refusals_total{enforced=\"false\",reason=\"permission\"}";

  private static volatile String mode = "open";
  @AutoClose private static @Nullable CutProxy databaseOfD;
  @AutoClose private static TestCluster cluster;
  private static APIKeyCreateResponse program;
  private static String admin;

  /// Calls of a program with its key while all that happens: none is refused because of it.
  @BeforeAll
  static void closeARunningCluster() throws Exception {
    cluster = new TestCluster(KeysClusterIT::way, _ -> List.of("--access-mode=" + mode));
    cluster
        .api()
        .ok(
            Call.QUEUES_CREATE,
            QueueInfo.newBuilder()
                .setQueueName("orders")
                .setLeaseTimeout("1m")
                .setExpireTimeout("1h")
                .setRequestedPartitions(3));
    program =
        cluster
            .api()
            .ok(
                Call.APIKEYS_CREATE,
                APIKeyCreateRequest.newBuilder()
                    .addQueues("orders")
                    .addPermissions("queue.produce")
                    .addQueues("quiet")
                    .addPermissions("queue.lease"));
    TestQueue.create(cluster.api(), "quiet", info -> info);
    cluster.awaitServing(new TestQueue(cluster.api(), "orders"), 3);
    countsWhoShowsNoKey();
    mode = "keys";
    try (Callers producers = new Callers(program.getKey());
        Callers consumers = new Callers(name -> poll(name, program.getKey()))) {
      for (String name : NAMES) {
        producers.awaitMore();
        cluster.stop(name, "TERM");
        cluster.start(name);
      }
      producers.awaitMore();
      assertThat(producers.refused).isEmpty();
      assertThat(consumers.refused).isEmpty();
    }
    List<Path> files =
        NAMES.stream()
            .map(name -> cluster.folder(name).resolve("admin-key"))
            .filter(Files::exists)
            .toList();
    assertThat(files).hasSize(1);
    admin = Files.readString(files.getFirst()).strip();
  }

  private static String way(String node, String url) {
    if (!node.equals("d")) {
      return url;
    }
    try {
      databaseOfD = CutProxy.before(url);
      return databaseOfD.through(url);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Whatever [#refusesCallsWithoutAKey] is refused later; and nothing of the program.
  private static void countsWhoShowsNoKey() {
    int before = metric("a", UNENFORCED);

    assertThat(produce("a", program.getKey()).ok()).isTrue();
    List<Integer> statuses = withoutKey("a");

    assertThat(statuses).containsOnly(200);
    assertThat(metric("a", UNENFORCED)).isEqualTo(before + statuses.size());
  }

  private static List<Integer> withoutKey(String node) {
    ApiClient api = cluster.api(node);
    String[] none = {"Authorization", "Bearer"};
    return List.of(
        produce(node, "").status(),
        api.json(Call.USERS_LIST.path(), "{}", none).status(),
        api.get("/cluster", none).status(),
        api.get("/v1/backlog/orders", none).status());
  }

  /// A lease call that waits for all its time.
  private static Answer poll(String node, String key) {
    return cluster
        .api(node)
        .json(
            Call.QUEUE_LEASE.path(), leaseRequest("quiet", "1s"), "Authorization", "Bearer " + key);
  }

  /// One for each node, which calls again and again.
  private static final class Callers implements AutoCloseable {
    /// Leaves some of the processors to the node that starts.
    private static final long PAUSE_NANOS = 50_000_000;

    final Queue<Answer> refused = new ConcurrentLinkedQueue<>();
    final Map<String, AtomicInteger> done = new ConcurrentHashMap<>();
    private final Function<String, Answer> call;
    private final List<Thread> threads;
    private volatile boolean ended;

    /// They produce.
    Callers(String key) {
      this(name -> produce(name, key));
    }

    Callers(Function<String, Answer> call) {
      this.call = call;
      NAMES.forEach(name -> done.put(name, new AtomicInteger()));
      threads = NAMES.stream().map(name -> Thread.ofVirtual().start(() -> repeat(name))).toList();
    }

    private void repeat(String name) {
      while (!ended) {
        LockSupport.parkNanos(PAUSE_NANOS);
        try {
          Answer answer = call.apply(name);
          if (answer.ok()) {
            requireNonNull(done.get(name)).incrementAndGet();
          } else if (answer.status() == 401 || answer.status() == 403) {
            refused.add(answer);
          }
        } catch (AssertionError | RuntimeException e) {
          // the node is just being started again
        }
      }
    }

    /// Waits until each running node has done some more.
    void awaitMore() {
      for (AtomicInteger count : done.values()) {
        int before = count.get();
        await().atMost(Duration.ofSeconds(60)).until(() -> count.get() > before + 5);
      }
    }

    @Override
    public void close() throws InterruptedException {
      ended = true;
      for (Thread thread : threads) {
        thread.join();
      }
    }
  }

  private static Answer produce(String node, String key) {
    return cluster
        .api(node)
        .json(
            Call.QUEUE_PRODUCE.path(),
            "{'queue_name':'orders','request_timeout':'10s','items':[{'utf8':'a'}]}",
            "Accept",
            "*/*",
            "Authorization",
            "Bearer " + key);
  }

  private static Answer asAdmin(String node, Call<?, ?> call, String json) {
    return cluster.api(node).json(call.path(), json, "Authorization", "Bearer " + admin);
  }

  private static APIKeyCreateResponse newKey(String node) {
    return asAdmin(
            node, Call.APIKEYS_CREATE, "{'queues':['orders'],'permissions':['queue.produce']}")
        .as(APIKeyCreateResponse.getDefaultInstance());
  }

  /// 0 if it is not there yet.
  private static int metric(String node, String name) {
    Matcher matcher =
        Pattern.compile("(?m)^" + Pattern.quote(name) + " (\\d+)").matcher(metrics(node));
    return matcher.find() ? Integer.parseInt(matcher.group(1)) : 0;
  }

  @Test
  void refusesCallsWithoutAKey() {
    for (String name : NAMES) {
      assertThat(withoutKey(name)).containsOnly(403);
    }
  }

  @Test
  void everyNodeAcceptsANewKeyImmediatelyAndRejectsADeletedOne() throws Exception {
    for (String maker : NAMES) {
      APIKeyCreateResponse key = newKey(maker);
      assertThat(KeyText.isKey(key.getKey())).isTrue();
      try (Callers producers = new Callers(key.getKey())) {
        producers.awaitMore();
        assertThat(producers.refused).isEmpty();

        Answer deleted = asAdmin(maker, Call.APIKEYS_DELETE, "{'id':'%s'}".formatted(key.getId()));

        assertThat(deleted.ok()).isTrue();
        for (String name : NAMES) {
          assertThat(produce(name, key.getKey()).status()).as(name).isEqualTo(401);
        }
      }
    }
  }

  @Test
  void deletingAKeyEndsItsLongPollOnAnotherNode() {
    APIKeyCreateResponse key =
        asAdmin("a", Call.APIKEYS_CREATE, "{'permissions':['queue.lease']}")
            .as(APIKeyCreateResponse.getDefaultInstance());
    asAdmin(
        "a",
        Call.QUEUES_CREATE,
        "{'queue_name':'empty','lease_timeout':'1m','expire_timeout':'1h','requested_partitions':1}");
    CompletableFuture<Answer> lease =
        cluster
            .api("b")
            .exchangeLater(
                "POST",
                Call.QUEUE_LEASE.path(),
                "{\"queue_name\":\"empty\",\"client_id\":\"c\",\"batch_size\":1,\"request_timeout\":\"10m\"}"
                    .getBytes(UTF_8),
                "Authorization",
                "Bearer " + key.getKey());
    awaitWaiting("b", "empty");

    asAdmin("c", Call.APIKEYS_DELETE, "{'id':'%s'}".formatted(key.getId()));

    assertThat(lease.orTimeout(30, TimeUnit.SECONDS).join().status()).isEqualTo(401);
    assertThat(add("a", "empty").ok()).isTrue();
    assertThat(
            lease("c", "empty", "30s").as(QueueLeaseResponse.getDefaultInstance()).getItemsList())
        .extracting(QueueLeaseItem::getAttempts)
        .containsExactly(1);
  }

  /// Neither keys, nor the cluster's secret, nor what items carry.
  @Test
  void logsRefusedCallersAndLeaksNoSecret() {
    APIKeyCreateResponse made = newKey("a");
    String key = made.getKey();
    String payload = "planted-" + UUID.randomUUID();
    String items = ",'items':[{'utf8':'" + payload + "'}]";
    List<String> bodies =
        List.of(
            "{'queue_name':'orders'" + items + "}",
            "{'queue_name':'other'" + items + "}",
            "{'queue_name':'orders'" + items,
            "{'queue_name':'orders'" + items + ",'other':'" + payload + "'}",
            "{'queue_name':'orders','items':'" + payload + "'}");
    List<String> pages =
        List.of("/", "/health", "/cluster", "/metrics", "/openapi.yaml", "/v1/backlog/orders");
    StringBuilder told = new StringBuilder();
    for (String name : NAMES) {
      ApiClient api = cluster.api(name);
      for (String shown : List.of("Bearer " + key, "Bearer" + key, "Bearer " + key + "-")) {
        for (String body : bodies) {
          Answer answer = api.json(Call.QUEUE_PRODUCE.path(), body, "Authorization", shown);
          told.append(answer.headers()).append(answer.text());
        }
      }
      pages.forEach(page -> told.append(api.get(page, "Authorization", "Bearer " + admin).text()));
    }

    String line = "refused call=/v1/queue.produce caller=%s key=%s .* name=other code=403";
    Pattern refusal =
        Pattern.compile(line.formatted(Pattern.quote(made.getPrefix()), made.getId()));
    await()
        .atMost(PATIENCE)
        .until(() -> {
          // of many refusals in one second, some have no line
          cluster
              .api("a")
              .json(Call.QUEUE_PRODUCE.path(), bodies.get(1), "Authorization", "Bearer " + key);
          return refusal.matcher(cluster.output()).find();
        });
    assertThat(told.append(cluster.output()).toString())
        .contains("api key is invalid", "done call=/v1/apikeys.create")
        .doesNotContain(key)
        .doesNotContain(payload)
        .doesNotContain(TestCluster.SECRET);
  }

  /// The others hear node `d` all the time, so it stays among them.
  @Test
  @Order(LAST + 1)
  void refusesADeletedKeyOnANodeThatIsCutOff() throws Exception {
    int port = TestPorts.reserve();
    try (CutProxy toD = new CutProxy("127.0.0.1", port)) {
      String address = URI.create(toD.through("http://d/")).getAuthority();
      cluster.start("d", "--cluster-listen=127.0.0.1:" + port, "--cluster-address=" + address);
      assertThat(cluster.api("d").get("/cluster", "Authorization", "Bearer " + admin).text())
          .as("a node that is ready is a member, whom the others tell of changes")
          .contains(address);
      // each node gets the table by itself
      await()
          .atMost(PATIENCE)
          .until(() ->
              cluster
                  .api("a")
                  .get("/cluster", "Authorization", "Bearer " + admin)
                  .text()
                  .contains(address));
      APIKeyCreateResponse first = newKey("a");
      await().atMost(PATIENCE).until(() -> produce("d", first.getKey()).ok());

      try (Callers _ = new Callers(first.getKey())) {
        requireNonNull(databaseOfD).cutAll();
        long begun = System.nanoTime();
        delete(first);
        if (Duration.ofNanos(System.nanoTime() - begun).toSeconds() >= 1) {
          // the answer waits no longer for a node on a busy machine
          await().atMost(PATIENCE).until(() -> produce("d", first.getKey()).status() == 401);
        }
        for (String name : cluster.names()) {
          assertThat(produce(name, first.getKey()).status()).as(name).isEqualTo(401);
        }
      }

      requireNonNull(databaseOfD).restore();
      toD.cutAll();
      // again where the machine was too busy
      await()
          .atMost(PATIENCE)
          .until(KeysClusterIT::timeUntilDRefuses, time -> time.toSeconds() < 1);
    }
  }

  /// From the answer to a delete on. Node `d` has just read the key, so its next reading is as far
  /// off as can be.
  private static Duration timeUntilDRefuses() {
    APIKeyCreateResponse key = newKey("a");
    IntSupplier status =
        () ->
            cluster
                .api("d")
                .json(Call.ACCESS_ME.path(), "{}", "Authorization", "Bearer " + key.getKey())
                .status();
    int revision = metric("a", "access_revision");
    ConditionFactory often = await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20));
    often.until(() -> metric("d", "access_revision") >= revision);
    assertThat(status.getAsInt()).isEqualTo(200);

    delete(key);
    long answered = System.nanoTime();
    often.until(() -> status.getAsInt() == 401);
    return Duration.ofNanos(System.nanoTime() - answered);
  }

  private static void delete(APIKeyCreateResponse key) {
    assertThat(asAdmin("a", Call.APIKEYS_DELETE, "{'id':'%s'}".formatted(key.getId())).ok())
        .isTrue();
  }

  @Test
  @Order(LAST)
  void nodesAgreeOnAccessRecordsWhileNodesAreKilled() throws Exception {
    List<ApiClient> nodes =
        NAMES.stream()
            .map(name -> new ApiClient(() -> cluster.node(name).uri(), () -> "Bearer " + admin))
            .toList();
    AtomicBoolean ended = new AtomicBoolean();
    AtomicInteger made = new AtomicInteger();
    List<AccessChanges> all = new ArrayList<>();
    List<CompletableFuture<Void>> writers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      var random = RandomGeneratorFactory.of("L64X128MixRandom").create(SEED + i);
      AccessChanges changes = new AccessChanges("w" + i, random, nodes);
      all.add(changes);
      writers.add(
          CompletableFuture.runAsync(
              () -> {
                while (!ended.get()) {
                  changes.next();
                  LockSupport.parkNanos(Callers.PAUSE_NANOS);
                  made.incrementAndGet();
                }
              },
              task -> Thread.ofVirtual().start(task)));
    }
    try (Callers producers = new Callers(program.getKey())) {
      for (String name : List.of("c", "b")) {
        awaitMore(made, writers);
        cluster.stop(name, "KILL");
        awaitMore(made, writers);
        cluster.start(name);
      }
      awaitMore(made, writers);
      producers.awaitMore();
      assertThat(producers.refused).isEmpty();
    } finally {
      ended.set(true);
    }
    writers.forEach(CompletableFuture::join);

    await()
        .atMost(PATIENCE)
        .until(
            () -> NAMES.stream().map(name -> metric(name, "access_revision")).collect(toSet()),
            revisions -> revisions.size() == 1);
    for (AccessChanges changes : all) {
      for (ApiClient node : nodes) {
        assertThat(changes.seenBy(node)).as("seed %d", SEED).isEqualTo(changes.expected());
      }
    }
    nodes.forEach(ApiClient::close);
  }

  private static void awaitMore(AtomicInteger made, List<CompletableFuture<Void>> writers) {
    int enough = made.get() + 50;
    await()
        .atMost(PATIENCE)
        .until(() -> made.get() >= enough || writers.stream().anyMatch(CompletableFuture::isDone));
  }

  /// Whatever a client says about who it is changes nothing.
  @Test
  void logsTheCallerOfAChangeOnTheReceivingNodeAndOnOwners() {
    String line = " call=/v1/queue.clear caller=" + KeyText.prefix(admin);
    assertThat(asAdmin("a", Call.QUEUE_REDRIVE, "{'dead_queue':'quiet','dry_run':true}").ok())
        .isTrue();

    for (String node : NAMES) {
      Answer cleared =
          cluster
              .api(node)
              .json(
                  Call.QUEUE_CLEAR.path(),
                  "{'queue_name':'orders','queue':true}",
                  "Authorization",
                  "Bearer " + admin,
                  "Querator-Caller",
                  "mallory c29tZWJvZHk=");
      assertThat(cleared.ok()).isTrue();
      await().atMost(PATIENCE).until(() -> cluster.node(node).output().contains("done" + line));
    }

    await().atMost(PATIENCE).until(() -> cluster.output().contains("done for another node" + line));
    assertThat(cluster.output()).doesNotContain("mallory", Call.QUEUE_REDRIVE.path());
  }

  /// Older nodes name no caller. The partition may be on its way to another owner.
  @Test
  void executesAForwardedCallUnlessItsCallerWasTamperedWith() {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(forwardedWithRightChangedAndNoCaller()).containsExactly(200, 401, 200));
  }

  private static List<Integer> forwardedWithRightChangedAndNoCaller() throws IOException {
    Answer page = cluster.api("a").get("/cluster", "Authorization", "Bearer " + admin);
    JsonNode partition = new ObjectMapper().readTree(page.body()).at("/partitions/0");
    String owner = partition.path("owner").asText();
    assertThat(owner).isIn(NAMES);
    String path = Call.STORAGE_ITEMS_LIST.path();
    String body =
        "{\"queue_name\":%s,\"partition\":%d}"
            .formatted(partition.path("queue_name"), partition.path("partition").asInt());
    SignedCall signed =
        SignedCall.of(
            path, body.getBytes(UTF_8), owner, partition.path("key").asText(), TestCluster.SECRET);
    String peer = "Querator-Peer";
    String caller = "Querator-Caller";
    try (ApiClient api = new ApiClient(() -> cluster.peer(owner))) {
      return List.of(
          api.json(path, body, peer, signed.peer(), caller, signed.caller()).status(),
          api.json(path, body, peer, signed.peer(), caller, "h" + signed.caller()).status(),
          api.json(path, body, peer, signed.peer()).status());
    }
  }

  // Quotas

  /// Makes a namespace and a queue in it, both of that name.
  private static void limited(String name, String quota) {
    asAdmin("a", Call.NAMESPACES_CREATE, "{'name':'%s','quota':{%s}}".formatted(name, quota));
    assertThat(newQueue("a", name, name).ok()).isTrue();
  }

  private static Answer newQueue(String node, String name, String namespace) {
    return asAdmin(
        node,
        Call.QUEUES_CREATE,
        "{'queue_name':'%s','namespace':'%s','lease_timeout':'1m','expire_timeout':'1h','requested_partitions':1}"
            .formatted(name, namespace));
  }

  private static Answer add(String node, String queue) {
    return asAdmin(
        node,
        Call.QUEUE_PRODUCE,
        "{'queue_name':'%s','request_timeout':'10s','items':[{'utf8':'a'}]}".formatted(queue));
  }

  private static Answer lease(String node, String queue, String timeout) {
    return asAdmin(node, Call.QUEUE_LEASE, leaseRequest(queue, timeout));
  }

  private static String leaseRequest(String queue, String timeout) {
    return "{'queue_name':'%s','client_id':'%s','batch_size':1,'request_timeout':'%s'}"
        .formatted(queue, UUID.randomUUID(), timeout);
  }

  /// Calls until the node says that the namespace uses all it may: what is used elsewhere it knows
  /// a second later.
  private static void awaitExceeded(Supplier<Answer> call, String quota, String message) {
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(10))
        .untilAsserted(() -> {
          Reply refusal = call.get().reply();
          assertThat(refusal.getCode()).isEqualTo(454);
          assertThat(refusal.getMessage())
              .isEqualTo("namespace quota exceeded; " + message + ", try again later");
          assertThat(refusal.getDetailsMap())
              .containsEntry("quota", quota)
              .containsEntry("reason", "quota")
              .containsEntry("outcome", "not-executed");
        });
  }

  @Test
  void enforcesTheQueueQuotaOfANamespace() {
    limited("one-queue", "'queues':1");

    for (String node : NAMES) {
      Answer refused = newQueue(node, "another", "one-queue");
      assertThat(refused.status()).isEqualTo(400);
      assertThat(refused.reply().getMessage())
          .isEqualTo("invalid queue; namespace 'one-queue' has too many queues");
    }
  }

  @Test
  void enforcesTheItemQuotaOfANamespaceUntilAnItemIsCompleted() {
    limited("two-items", "'items':2");
    assertThat(add("a", "two-items").ok()).isTrue();
    assertThat(add("b", "two-items").ok()).isTrue();

    for (String node : NAMES) {
      awaitExceeded(() -> add(node, "two-items"), "items", "'two-items' allows 2 items");
      assertThat(add(node, "orders").ok()).isTrue();
      await().atMost(PATIENCE).until(() -> USED_UP.matcher(metrics(node)).find());
    }

    List<String> leased = leaseAll("two-items");
    String failed = "{'queue_name':'two-items','items':[{'id':'%s'}]}".formatted(leased.getFirst());
    assertThat(asAdmin("c", Call.QUEUE_RETRY, failed).ok()).isTrue();
    awaitExceeded(() -> add("c", "two-items"), "items", "'two-items' allows 2 items");
    String done =
        "{'queue_name':'two-items','request_timeout':'10s','ids':['%s']}"
            .formatted(String.join("','", leased.subList(1, leased.size())));
    assertThat(asAdmin("c", Call.QUEUE_COMPLETE, done).ok()).isTrue();
    await().atMost(PATIENCE).until(() -> add("c", "two-items").ok());
  }

  private static String metrics(String node) {
    return cluster.api(node).get("/metrics", "Authorization", "Bearer " + admin).text();
  }

  private static List<String> leaseAll(String queue) {
    String request = leaseRequest(queue, "10s").replace("'batch_size':1", "'batch_size':1000");
    return asAdmin("b", Call.QUEUE_LEASE, request)
        .as(QueueLeaseResponse.getDefaultInstance())
        .getItemsList()
        .stream()
        .map(QueueLeaseItem::getId)
        .toList();
  }

  @Test
  void enforcesTheRateLimitOfANamespace() {
    limited("few-calls", "'calls_per_second':3");

    for (String node : NAMES) {
      String message = "'few-calls' allows 3 calls a second";
      awaitExceeded(() -> add(node, "few-calls"), "calls_per_second", message);
      awaitExceeded(() -> lease(node, "few-calls", "100ms"), "calls_per_second", message);
      assertThat(add(node, "orders").ok()).isTrue();
      await().atMost(PATIENCE).until(() -> add(node, "few-calls").ok());
    }
  }

  @Test
  void enforcesTheWaitingCallQuotaOfANamespace() {
    limited("one-waits", "'waiting':1");
    CompletableFuture<Answer> waiting =
        cluster
            .api("a")
            .exchangeLater(
                "POST",
                Call.QUEUE_LEASE.path(),
                leaseRequest("one-waits", "10m").replace('\'', '"').getBytes(UTF_8),
                "Authorization",
                "Bearer " + admin);
    awaitWaiting("a", "one-waits");

    for (String node : NAMES) {
      awaitExceeded(
          () -> lease(node, "one-waits", "100ms"), "waiting", "'one-waits' allows 1 waiting calls");
    }

    assertThat(add("b", "one-waits").ok()).isTrue();
    assertThat(waiting.orTimeout(30, TimeUnit.SECONDS).join().ok()).isTrue();
    for (String node : NAMES) {
      await()
          .atMost(PATIENCE)
          .until(() -> lease(node, "one-waits", "100ms").text().contains("no-items"));
    }
  }

  private static void awaitWaiting(String node, String queue) {
    await()
        .atMost(PATIENCE)
        .until(() ->
            asAdmin(node, Call.QUEUE_STATS, "{'queue_name':'%s'}".formatted(queue))
                .text()
                .contains("lease_waiting"));
  }
}
