package io.querator.node.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.querator.access.AccessData;
import io.querator.api.AccessObserver;
import io.querator.api.Api;
import io.querator.api.CallFilter;
import io.querator.api.CallHandlers;
import io.querator.api.CallObserver;
import io.querator.api.outbox.LocalOutboxes;
import io.querator.api.push.LocalPush;
import io.querator.api.quota.Quotas;
import io.querator.api.wiring.Wiring;
import io.querator.client.Limits;
import io.querator.client.message.Reply;
import io.querator.cluster.NodeId;
import io.querator.cluster.Release;
import io.querator.node.access.KeyAuthenticator;
import io.querator.node.access.KeyRules;
import io.querator.node.http.Authenticator;
import io.querator.node.http.HttpApi;
import io.querator.node.http.HttpServer;
import io.querator.node.http.HttpSettings;
import io.querator.node.http.SiteRules;
import io.querator.node.page.BacklogPage;
import io.querator.node.peer.HttpForwarding;
import io.querator.node.peer.PeerClient;
import io.querator.queue.TurnObserver;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.time.NodeClock;
import io.querator.service.AdmissionRules;
import io.querator.service.LoneNode;
import io.querator.service.Queues;
import io.querator.service.ServiceSettings;
import io.querator.service.storage.Storage;
import io.querator.service.thread.SteadyClock;
import io.querator.service.wiring.NodeService;
import io.querator.service.wiring.NodeService.Setup;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.memory.MemoryAccessLog;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A node that serves its API over HTTP on a free port, with its queues in memory.
final class TestNode implements AutoCloseable {
  private static final int CALLS_MAX = 1_000;
  private static final ObjectMapper JSON = new ObjectMapper();

  private static final PeerClient NOBODY =
      new PeerClient(
          new NodeId("node"), new byte[32], InstantSource.system(), _ -> Optional.empty(), 1);

  private final NodeService service;
  private final AccessData access =
      new AccessData(new MemoryAccessLog(), List::of, InstantSource.system());
  private final Quotas quotas;
  private final HttpServer server;
  private final HttpClient http = HttpClient.newHttpClient();

  TestNode() {
    this(ServiceSettings.DEFAULT);
  }

  TestNode(ServiceSettings settings) {
    this(settings, List.of(memory("default")), new MemoryCatalogue());
  }

  /// One that lets callers do what these rules say.
  TestNode(KeyRules rules) {
    this(
        ServiceSettings.DEFAULT,
        List.of(memory("default")),
        new MemoryCatalogue(),
        rules,
        CallFilter.NONE,
        Release.CURRENT);
  }

  TestNode(CallFilter filter) {
    this(
        ServiceSettings.DEFAULT,
        List.of(memory("default")),
        new MemoryCatalogue(),
        KeyRules.OPEN,
        filter,
        Release.CURRENT);
  }

  /// A node whose cluster has only the features of `oldest`, as during a rolling upgrade.
  TestNode(Release oldest) {
    this(
        ServiceSettings.DEFAULT,
        List.of(memory("default")),
        new MemoryCatalogue(),
        KeyRules.OPEN,
        CallFilter.NONE,
        oldest);
  }

  TestNode(ServiceSettings settings, List<Storage> storages, Catalogue catalogue) {
    this(settings, storages, catalogue, KeyRules.OPEN, CallFilter.NONE, Release.CURRENT);
  }

  private TestNode(
      ServiceSettings settings,
      List<Storage> storages,
      Catalogue catalogue,
      KeyRules rules,
      CallFilter filter,
      Release oldest) {
    this(
        settings,
        storages,
        catalogue,
        rules,
        filter,
        oldest,
        new NodeClock(new SteadyClock(InstantSource.system())));
  }

  TestNode(NodeClock clock) {
    this(
        ServiceSettings.DEFAULT,
        List.of(memory("default")),
        new MemoryCatalogue(),
        KeyRules.OPEN,
        CallFilter.NONE,
        Release.CURRENT,
        clock);
  }

  private TestNode(
      ServiceSettings settings,
      List<Storage> storages,
      Catalogue catalogue,
      KeyRules rules,
      CallFilter filter,
      Release oldest,
      NodeClock clock) {
    Queues queues = new Queues();
    quotas = new Quotas(access, queues, clock, Map::of);
    service =
        new NodeService(
            new Setup(
                settings,
                storages,
                catalogue,
                clock,
                TurnObserver.NONE,
                Setup.LATE_WRITES,
                LoneNode.membership(oldest.featureLevel())),
            queues,
            new AdmissionRules(quotas::of));
    service.start().orTimeout(10, TimeUnit.SECONDS).join();
    access.start().orTimeout(10, TimeUnit.SECONDS).join();
    Authenticator keys = new KeyAuthenticator(() -> access, rules, service.clock());
    var backlog =
        new BacklogPage.Source(Wiring.queueLookup(service), service.stats(), service.calendar());
    server =
        HttpServer.start(
            httpSettings(),
            new HttpApi(
                Map.of(BacklogPage.PATH + "*", new BacklogPage(() -> backlog, keys)),
                Map.of(),
                SiteRules.ANY_NAME,
                keys,
                AccessObserver.NONE));
    server.memory().shareAmong(service.queues(), service.pools().deliveries());
    CallHandlers handlers =
        Wiring.handlers(
            service,
            new HttpForwarding(NOBODY, server.memory().pool(), HttpForwarding.ForwardObserver.NONE),
            access,
            quotas,
            LocalOutboxes.NONE,
            LocalPush.OFF,
            List.of(server.memory().pool(), service.pools().deliveries()),
            filter);
    server.serve(
        new Api(
            handlers,
            service::allNodesAreNew,
            new Api.Policy(() -> {}, CALLS_MAX, CallObserver.NONE, AccessObserver.NONE)));
  }

  static Storage memory(String name) {
    return new Storage(name, new MemoryPartitionStore(InstantSource.system()), 1);
  }

  private static HttpSettings httpSettings() {
    return new HttpSettings(
        "localhost",
        0,
        1_000,
        1_000,
        48 << 20,
        128 << 20,
        Limits.PRODUCE_BODY,
        Duration.ofMinutes(1),
        Duration.ofMinutes(1),
        Duration.ofMinutes(1),
        Duration.ofSeconds(5));
  }

  MemoryPool requests() {
    return server.memory().pool();
  }

  Quotas quotas() {
    return quotas;
  }

  int port() {
    return server.port();
  }

  NodeService service() {
    return service;
  }

  /// An answer.
  record Answer(int status, JsonNode body) {
    String message() {
      return body.path("message").asText();
    }

    String detail(String name) {
      return body.path("details").path(name).asText();
    }
  }

  /// Posts `json`, in which `'` stands for `"`, as a client that takes anything.
  Answer post(String path, String json) {
    return send(request(path, json).header("Accept", "*/*").build()).join();
  }

  /// The same with further headers, each a name and a value; no `Accept` but among them.
  Answer postWith(String path, String json, String... headers) {
    HttpRequest.Builder request = request(path, json);
    return send((headers.length == 0 ? request : request.headers(headers)).build()).join();
  }

  CompletableFuture<Answer> postLater(String path, String json) {
    return send(request(path, json).header("Accept", "*/*").build());
  }

  /// A refusal in protobuf.
  record Refusal(int status, Reply reply) {}

  /// @param headers further ones, each a name and a value
  /// @return of a success only the status
  Refusal postProtobuf(String path, Message message, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://localhost:" + server.port() + path))
            .POST(HttpRequest.BodyPublishers.ofByteArray(message.toByteArray()))
            .header("Content-Type", "application/protobuf")
            .header("Accept", "application/protobuf");
    return http.sendAsync(
            (headers.length == 0 ? request : request.headers(headers)).build(),
            HttpResponse.BodyHandlers.ofByteArray())
        .thenApply(response -> {
          try {
            byte[] reply = response.statusCode() == 200 ? new byte[0] : response.body();
            return new Refusal(response.statusCode(), Reply.parseFrom(reply));
          } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException("not a Reply", e);
          }
        })
        .join();
  }

  private HttpRequest.Builder request(String path, String json) {
    return HttpRequest.newBuilder(URI.create("http://localhost:" + server.port() + path))
        .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
  }

  private CompletableFuture<Answer> send(HttpRequest request) {
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .thenApply(response -> new Answer(response.statusCode(), parse(response.body())));
  }

  private static JsonNode parse(String body) {
    try {
      return JSON.readTree(body);
    } catch (IOException e) {
      throw new UncheckedIOException("not JSON: " + body, e);
    }
  }

  /// Makes a queue of a name that no other test has.
  String queue(String more) {
    String name = "queue-" + UUID.randomUUID();
    Answer answer =
        post(
            "/v1/queues.create",
            "{'queue_name':'"
                + name
                + "','lease_timeout':'1m','expire_timeout':'24h','requested_partitions':1"
                + (more.isEmpty() ? "" : "," + more)
                + "}");
    if (answer.status() != 200) {
      throw new IllegalStateException("queue not made: " + answer);
    }
    return name;
  }

  /// Produces items with these payloads.
  Answer produce(String queue, String... payloads) {
    StringBuilder items = new StringBuilder();
    for (String payload : payloads) {
      items.append(items.isEmpty() ? "" : ",").append("{'utf8':'").append(payload).append("'}");
    }
    return post(
        "/v1/queue.produce",
        "{'queue_name':'" + queue + "','request_timeout':'1m','items':[" + items + "]}");
  }

  Answer lease(String queue, int batchSize, String timeout) {
    return leaseLater(queue, UUID.randomUUID().toString(), batchSize, timeout).join();
  }

  CompletableFuture<Answer> leaseLater(String queue, String client, int batchSize, String timeout) {
    return postLater(
        "/v1/queue.lease",
        "{'queue_name':'%s','client_id':'%s','batch_size':%d,'request_timeout':'%s'}"
            .formatted(queue, client, batchSize, timeout));
  }

  Answer complete(String queue, int partition, String... ids) {
    return post(
        "/v1/queue.complete",
        "{'queue_name':'%s','partition':%d,'request_timeout':'1m','ids':['%s']}"
            .formatted(queue, partition, String.join("','", ids)));
  }

  JsonNode stats(String queue) {
    return post("/v1/queue.stats", "{'queue_name':'" + queue + "'}")
        .body()
        .path("logicalQueues")
        .path(0);
  }

  @Override
  public void close() {
    service.drain(false);
    server.close();
    service.close();
    service.member().close();
    quotas.close();
    access.close();
    http.close();
  }
}
