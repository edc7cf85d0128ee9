package io.querator.node.contract.push;

import static io.querator.node.contract.PushQueue.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.QueratorClient;
import io.querator.client.message.FoundItem;
import io.querator.client.message.Push;
import io.querator.client.message.PushDeleteRequest;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueuePaused;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueReason;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueReloadRequest;
import io.querator.client.message.QueueResumeRequest;
import io.querator.client.message.QueueTenant;
import io.querator.client.message.QueueWaitRequest;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Reply;
import io.querator.client.message.Schedule;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.push.WebhookSecret;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.CancelCalls;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.PushQueue;
import io.querator.node.contract.TestReceiver;
import io.querator.node.contract.TestReceiver.Received;
import io.querator.node.contract.TestReceiver.Response;
import io.querator.node.contract.TestServer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Push delivery on one node. Each test has its own queue and its own receiver.
@Execution(ExecutionMode.CONCURRENT)
final class PushIT {
  private static final String SECRET = WebhookSecret.generate().text();

  private static TestServer server;
  private static QueratorClient client;

  @AutoClose private final TestReceiver receiver = new TestReceiver();
  private final List<PushQueue> queues = new ArrayList<>();

  @BeforeAll
  static void start() {
    server = TestServer.start(TestReceiver.ALLOW);
    client = server.client();
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  /// Otherwise the node would continue to call a port that another test may get next.
  @AfterEach
  void stopPushing() {
    queues.forEach(queue ->
        client.deletePush(PushDeleteRequest.newBuilder().setQueueName(queue.name()).build()));
  }

  private PushQueue queue(UnaryOperator<QueuesPutRequest.Builder> change) {
    PushQueue queue = PushQueue.create(client, change);
    queues.add(queue);
    return queue;
  }

  private PushQueue pushing(Push.Builder push) {
    PushQueue queue = queue(settings -> settings);
    queue.push(push);
    return queue;
  }

  private Push.Builder toUrl() {
    return Push.newBuilder().setUrl(receiver.url("/hook")).setTimeout("5m");
  }

  private Push.Builder toPrefix() {
    return Push.newBuilder().addPrefixes(receiver.url("/hook")).setTimeout("5m");
  }

  private QueueProduceItem.Builder itemOf(String tenant, String payload) {
    return item(payload, tenant, receiver.url("/hook/" + tenant));
  }

  @Test
  void abortsTheRequestOfACancelledItem() {
    PushQueue queue = queue(settings -> settings.setKeep("1h").setLeaseTimeout("1h"));
    queue.push(toUrl());
    CountDownLatch end = new CountDownLatch(1);
    receiver.respond(request -> {
      if (request.body().equals("hangs")) {
        end.await();
      }
      return TestReceiver.Response.of(200);
    });
    String id = queue.produce(item("hangs").setGroup("g"), item("next").setGroup("g")).getFirst();
    receiver.awaitRequests(1);
    CancelCalls cancels = new CancelCalls(new ChainCalls(client));

    try {
      assertThat(cancels.cancel(queue.name(), id)).containsExactly("cancelling");

      cancels.awaitCancelled(queue.name(), id);
      cancels.awaitEmpty(queue.name());
      assertThat(receiver.bodies()).containsExactly("hangs", "next");
    } finally {
      end.countDown();
    }
  }

  @Test
  void postsAnItemWithItsMetadataAndCompletesIt() {
    PushQueue queue = pushing(toUrl().putHeaders("Authorization", "Bearer abc"));

    String id =
        queue
            .produce(
                item("{\"a\": 1}")
                    .setKind("mail")
                    .putHeaders("user", "é")
                    .putHeaders("push-url", receiver.url("/hook/mail?v=2")))
            .getFirst();
    queue.awaitEmpty();

    Received request = receiver.received().getFirst();
    assertThat(receiver.bodies()).containsExactly("{\"a\": 1}");
    assertThat(request.target()).isEqualTo("/hook/mail?v=2");
    assertThat(
            Stream.of(
                    "webhook-id",
                    "Content-Type",
                    "Authorization",
                    "Querator-Item-Kind",
                    "Querator-Header-User",
                    "Querator-Header-Push-Url")
                .map(request::header))
        .containsExactly(id, "application/json", "Bearer abc", "mail", "%C3%A9", "");
    assertThat(request.header("User-Agent")).startsWith("Querator/0.");
    assertThat(request.header("webhook-signature")).matches("v1,[A-Za-z0-9+/]{43}=");
    await()
        .untilAsserted(() ->
            assertThat(server.api().get("/metrics").text())
                .contains(
                    "push_requests_total{queue=\"%s\",result=\"2xx\"} 1".formatted(queue.name()))
                .contains("push_request_seconds_count{queue=\"%s\"} 1".formatted(queue.name()))
                .contains("push_in_flight{queue=\"%s\"} 0".formatted(queue.name()))
                .contains("push_endpoints_resting{queue=\"%s\"} 0".formatted(queue.name())));
  }

  @Test
  void sendsTheQueryOfTheUrlButDoesNotShowIt() {
    PushQueue queue = pushing(toUrl().setUrl(receiver.url("/hook?code=key")));
    queue.produce(item("a"));

    Push shown = queue.info().getPush();
    assertThat(receiver.awaitRequests(1).getFirst().target()).isEqualTo("/hook?code=key");
    assertThat(shown.getUrl()).isEqualTo(receiver.url("/hook?..."));
    assertThatThrownBy(() -> client.putPush(shown)).hasMessageContaining("give its real query");
  }

  @Test
  void keepsTheResponseAsTheResult() {
    PushQueue queue = queue(settings -> PushQueue.retryingAtOnce(settings).setKeep("1h"));
    queue.push(toUrl());
    receiver.respond(_ ->
        receiver.received().size() == 1 ? Response.of(500, "oops") : Response.of(201, "a \"b\""));

    String id = queue.produce(item("a")).getFirst();

    QueueWaitRequest wait =
        QueueWaitRequest.newBuilder()
            .setQueueName(queue.name())
            .setId(id)
            .setRequestTimeout("1m")
            .build();
    StorageItem kept = client.waitFor(wait).getItem();
    assertThat(kept.getResult()).isEqualTo("{\"status\":201,\"body\":\"a \\\"b\\\"\"}");
    assertThat(kept.getFailuresList())
        .singleElement()
        .matches(failure -> failure.getError().equals("HTTP 500: oops"));
  }

  @Test
  void refusesToPushATopic() {
    String topic = TestServer.freshName();
    client.putQueue(QueuesPutRequest.newBuilder().setQueueName(topic).setTopic(true).build());

    assertThatThrownBy(() -> client.putPush(toUrl().setQueueName(topic).build()))
        .hasMessageContaining("a topic cannot be pushed");
  }

  @Test
  void sendsNoItemMetadataToACustomersEndpoint() {
    pushing(toPrefix())
        .produce(
            itemOf("acme", "text")
                .setKind("k")
                .putHeaders("user", "u")
                .putHeaders("traceparent", "t"));

    assertThat(receiver.awaitRequests(1).getFirst().headers().keySet())
        .containsExactlyInAnyOrder(
            "Host",
            "Content-length",
            "Content-type",
            "User-agent",
            "Webhook-id",
            "Webhook-timestamp",
            "Webhook-signature");
  }

  @Test
  void showsTheGeneratedSecretOnceAndKeepsItButNotTheHeaders() {
    PushQueue queue =
        queue(settings ->
            settings
                .setRetryDelay("0s")
                .setRetryDelayMax("0s")
                .setRetryFactor(0)
                .setCountRetries(false));

    Push first = queue.push(toUrl().clearTimeout().putHeaders("X-Key", "value"));
    Push second = queue.push(toPrefix());
    client.updateQueue(
        queue.name(),
        info -> info.getFlowBuilder().clearTenants().addTenantsBuilder().setName("big").setRate(5));

    assertThat(first.getSecret()).startsWith("whsec_");
    assertThat(first.toBuilder().clearSecret().build())
        .isEqualTo(
            toUrl()
                .setQueueName(queue.name())
                .setTimeout("30s")
                .setInFlight(32)
                .setFormat("plain")
                .addHeaderNames("X-Key")
                .build());
    QueueInfo info = queue.info();
    assertThat(info.getPush())
        .isEqualTo(second)
        .isEqualTo(
            toPrefix()
                .setQueueName(queue.name())
                .setTimeout("5m0s")
                .setInFlight(256)
                .setFormat("plain")
                .build());
    assertThat(
            List.<Object>of(
                info.getCountRetries(),
                info.getRetryDelay(),
                info.getRetryFactor(),
                info.getRetryDelayMax()))
        .containsExactly(true, "5s", 4.0, "6h0m0s");
    assertThat(info.getFlow().getTenantsList())
        .extracting(QueueTenant::getName, QueueTenant::getMaxLeased)
        .containsExactly(tuple("big", 8), tuple("", 8));
    assertThat(client.putQueue(queue.name()).getResult()).isEqualTo("unchanged");
  }

  @Test
  void refusesInvalidSettingsAndChangesNothing() {
    PushQueue queue = queue(settings -> settings);
    Map<Push.Builder, String> refused = new LinkedHashMap<>();
    refused.put(Push.newBuilder(), "url is invalid; give either 'url' or 'prefixes'");
    refused.put(toUrl().addPrefixes("https://"), "url is invalid; give either 'url' or 'prefixes'");
    refused.put(toUrl().setUrl(receiver.url("/a/../b")), "url is invalid; its path must not");
    refused.put(
        toUrl().setUrl("http://127.0.0.2/"),
        "url is invalid; '127.0.0.2' is not allowed, see push.allow");
    refused.put(
        toPrefix().addPrefixes("http://[::1]"),
        "prefixes is invalid; '[::1]' is not allowed, see push.allow");
    refused.put(
        toPrefix().addPrefixes("https://"),
        "prefixes is invalid; 'https://' is not allowed, see push.allow");
    refused.put(
        toPrefix().addPrefixes(receiver.url("/?a")),
        "prefixes is invalid; a prefix must not contain a query");
    refused.put(
        toPrefix().addAllPrefixes(Collections.nCopies(20, receiver.url("/"))),
        "prefixes is invalid; at most 20");
    refused.put(
        toPrefix().putHeaders("X", "hidden"),
        "headers is invalid; they are only allowed together with 'url'");
    refused.put(
        toUrl().putHeaders("Webhook-Id", "hidden"),
        "headers is invalid; a name is given twice, or");
    refused.put(
        toUrl().putHeaders("X: hidden", ""), "headers is invalid; a name must be an HTTP token");
    refused.put(
        toUrl().putHeaders("X", "hidden\r\nY: 1"),
        "headers is invalid; a name must be an HTTP token");
    refused.put(
        toUrl().putHeaders("X", "hidden\u0085"),
        "headers is invalid; a name must be an HTTP token");
    refused.put(
        toUrl().putHeaders("X", "hidden".repeat(700)),
        "headers is invalid; cannot be greater than '4096' bytes");
    refused.put(toUrl().addSecrets("whsec_hidden"), "secrets is invalid; a secret is 'whsec_'");
    refused.put(
        toUrl().addAllSecrets(Collections.nCopies(3, SECRET)),
        "secrets is invalid; give one, or two");
    refused.put(toUrl().setTimeout("999ms"), "timeout is invalid; must be between '1s' and '15m'");
    refused.put(toUrl().setTimeout("16m"), "timeout is invalid; must be between '1s' and '15m'");
    refused.put(toUrl().setInFlight(1001), "in_flight is invalid; must be between 1 and 1000");
    refused.put(toUrl().setFormat("xml"), "format is invalid; must be 'plain', ");

    refused.forEach((push, message) -> {
      Reply reply = server.api().refused(Call.PUSH_PUT, push.setQueueName(queue.name()));
      assertThat(reply.getCode()).isEqualTo(400);
      assertThat(reply.getMessage()).startsWith(message).doesNotContain("hidden");
      assertThat(reply.getDetailsMap().get("reason"))
          .isEqualTo(message.contains("push.allow") ? "address-refused" : null);
    });

    assertThat(queue.info().hasPush()).isFalse();
  }

  @Test
  void refusesItemsThatCannotBePushedAndDeadLettersEarlierOnes() {
    PushQueue queue = queue(settings -> settings);
    queue.produce(item("earlier"));
    queue.push(toPrefix());
    String notBelow = "headers is invalid; 'push-url' must be below " + receiver.url("/hook");
    Schedule schedule =
        Schedule.newBuilder().setQueueName(queue.name()).setName("s").setEvery("1h").build();

    assertThatThrownBy(
            () -> queue.produce(itemOf("acme", "fine"), item("a", "acme", receiver.url("/hooks"))))
        .hasMessage(notBelow);
    assertThatThrownBy(() -> queue.produce(itemOf("", "a")))
        .hasMessage("tenant is invalid; a queue that pushes to prefixes needs one");
    assertThatThrownBy(() -> queue.produce(itemOf("acme", "a").putHeaders("push-keys", "3 2 1")))
        .hasMessageStartingWith("headers is invalid; 'push-keys'");
    assertThatThrownBy(() -> client.putSchedule(schedule)).hasMessage(notBelow);

    assertThat(queue.awaitDead(1).getFirst().getError()).isEqualTo(notBelow);
    assertThat(receiver.received()).isEmpty();
  }

  @Test
  void refusesFollowUpsAndPartsThatCannotBePushed() {
    PushQueue queue = pushing(toPrefix());
    ChainCalls calls = new ChainCalls(client);
    String source = calls.queue();
    calls.produce(source, "a");
    ChainCalls.Leased leased = calls.lease(source);
    QueueProduceItem.Builder elsewhere =
        item("b", "acme", receiver.url("/hooks")).setQueueName(queue.name());
    String notBelow = "headers is invalid; 'push-url' must be below " + receiver.url("/hook");

    assertThatThrownBy(() -> calls.complete(leased, "", elsewhere)).hasMessage(notBelow);
    assertThatThrownBy(() -> calls.split(leased, "", elsewhere)).hasMessage(notBelow);

    calls.complete(leased, "", itemOf("acme", "c").setQueueName(queue.name()));
    await().until(() -> !receiver.received().isEmpty());
    assertThat(receiver.received()).extracting(request -> request.body()).containsExactly("c");
  }

  @Test
  void retriesOrDeadLettersByTheStatus() {
    receiver.respond(request ->
        Response.of(Integer.parseInt(request.body()), request.body().equals("500") ? "" : "why"));
    PushQueue queue = pushing(toPrefix());

    queue.produce(
        Stream.of("201", "302", "404", "410", "422", "429", "500")
            .map(status -> itemOf("t" + status, status)));

    assertThat(queue.awaitDead(2))
        .extracting(StorageItem::getError)
        .containsExactlyInAnyOrder("HTTP 410: why", "HTTP 422: why");
    assertThat(queue.awaitRetrying(4))
        .extracting(StorageItem::getError)
        .containsExactlyInAnyOrder("HTTP 302: why", "HTTP 404: why", "HTTP 429: why", "HTTP 500");
    assertThat(queue.explain().getReasonsList())
        .extracting(QueueReason::getCode, QueueReason::getText)
        .contains(
            tuple(
                "endpoint_failing",
                "'t404' (%s) has had 1 failure in a row: HTTP 404: why"
                    .formatted(receiver.host())));
  }

  @Test
  void retriesARequestThatTimesOut() {
    receiver.respond(_ -> {
      new CountDownLatch(1).await();
      return Response.of(200);
    });
    PushQueue queue = pushing(toUrl().setTimeout("1s"));

    queue.produce(item("a"));

    assertThat(queue.awaitRetrying(1).getFirst().getError()).isEqualTo("no answer within 1s");
  }

  @Test
  void keepsTheIdThroughRetriesAndARedrive() {
    receiver.respond(_ -> Response.of(receiver.received().size() <= 2 ? 500 : 200));
    PushQueue queue = queue(settings -> PushQueue.retryingAtOnce(settings).setMaxAttempts(2));
    queue.push(toUrl());
    String id = queue.produce(item("a")).getFirst();
    queue.awaitDead(1);

    client.redrive(QueueRedriveRequest.newBuilder().setDeadQueue(queue.name() + "-dead").build());

    assertThat(receiver.awaitRequests(3))
        .extracting(request -> request.header("webhook-id"))
        .containsExactly(id, id, id);
  }

  @Test
  void pausesTheQueueIfItsUrlIsGone() {
    receiver.respond(_ -> Response.of(410));
    PushQueue queue = pushing(toUrl());

    queue.produce(item("a"));
    await().until(() -> queue.info().getPaused().getNote().equals("push: HTTP 410"));
    receiver.respond(_ -> Response.of(200));
    client.resume(QueueResumeRequest.newBuilder().setQueueName(queue.name()).build());

    assertThat(receiver.awaitRequests(2))
        .extracting(request -> request.header("Querator-Item-Attempts"))
        .containsExactly("1", "1");
  }

  @Test
  void changesNothingElseWhenItPauses() {
    PushQueue queue = pushing(toUrl());
    receiver.respond(_ -> {
      client.pause(
          QueuePauseRequest.newBuilder()
              .setQueueName(queue.name())
              .setProduce(true)
              .setNote("migration")
              .build());
      return Response.of(410);
    });

    queue.produce(item("a"));

    assertThat(await().until(() -> queue.info().getPaused(), QueuePaused::getLease))
        .isEqualTo(
            QueuePaused.newBuilder().setLease(true).setProduce(true).setNote("migration").build());
  }

  @Test
  void keepsTheBackOffIfRetryAfterIsShorter() {
    receiver.respond(_ -> new Response(503, "", Map.of("Retry-After", "1")));
    PushQueue queue = pushing(toUrl());

    queue.produce(item("a"));

    await()
        .until(() ->
            queue.awaitRetrying(1).getFirst().getEnqueueAt().getSeconds()
                > Instant.now().getEpochSecond() + 10);
  }

  @ParameterizedTest
  @ValueSource(ints = {503, 502, 504, 522})
  @Tag("long")
  void servesATenantsHealthyUrlAndLetsAnOperatorEndTheBackOffOfAnother(int status) {
    AtomicBoolean repaired = new AtomicBoolean();
    List<String> accepted = new CopyOnWriteArrayList<>();
    receiver.respond(request -> {
      if (request.target().endsWith("/acme") && !repaired.get()) {
        return new Response(status, "", Map.of("Retry-After", "3600"));
      }
      accepted.add(request.body());
      return Response.of(200);
    });
    PushQueue queue =
        queue(settings ->
            PushQueue.retryingAtOnce(settings).setFlow(QueueFlow.newBuilder().setGroupBatch(3)));
    queue.push(toPrefix());
    queue.produce(itemOf("acme", "first"));
    queue.awaitExplanation(answer -> answer.getPush().getResting() == 1);

    queue.produce(IntStream.range(0, 4).mapToObj(i -> itemOf("acme", "g" + i).setGroup("g")));
    for (int round = 0; round < 2; round++) {
      String healthy = "healthy" + round;
      queue.produce(Collections.nCopies(15, itemOf("acme", "waits")).stream());
      queue.produce(item(healthy, "acme", receiver.url("/hook/other")));
      await().until(() -> accepted.contains(healthy));
    }
    assertThat(queue.explain().getPush().getResting()).isOne();
    repaired.set(true);
    client.resume(QueueResumeRequest.newBuilder().setQueueName(queue.name()).build());

    await()
        .atMost(Duration.ofMinutes(3))
        .until(() -> Collections.frequency(accepted, "waits") == 30 && accepted.contains("g3"));
    assertThat(accepted)
        .filteredOn(body -> body.startsWith("g"))
        .containsExactly("g0", "g1", "g2", "g3");
  }

  @Test
  void sendsAnEndpointItsOwnCredentials() {
    receiver.respond(request -> Response.of(422, "expired: " + request.header("Authorization")));
    PushQueue queue = pushing(toPrefix());

    queue.produce(itemOf("acme", "a").putHeaders("push-header-authorization", "Bearer of-acme"));

    assertThat(queue.awaitDead(1).getFirst().getError()).isEqualTo("HTTP 422: expired: [hidden]");
    assertThat(receiver.received().getFirst().header("Authorization")).isEqualTo("Bearer of-acme");
  }

  @Test
  void masksTheReceiversOwnPasswordInAnError() {
    receiver.respond(_ -> Response.of(422, "cannot reach postgres://app:hunter2@db/shop"));
    PushQueue queue = pushing(toPrefix());

    queue.produce(itemOf("acme", "a"));

    assertThat(queue.awaitDead(1).getFirst().getError())
        .isEqualTo("HTTP 422: cannot reach postgres://***@db/shop");
  }

  @Test
  void listsTheNewestDeliveriesFirst() {
    PushQueue queue = queue(settings -> settings.setKeep("1h"));
    queue.push(toPrefix());
    for (String name : List.of("a", "b", "c")) {
      String id = queue.produce(itemOf(name, name)).getFirst();
      new ChainCalls(client).change(queue.name(), id, "").join();
      // The search must page through other rows, and cross the gap that a reload leaves.
      queue.produce(Collections.nCopies(700, itemOf("later", "x").setDelay("1h")).stream());
    }
    server.api().ok(Call.QUEUE_RELOAD, QueueReloadRequest.newBuilder().setQueueName(queue.name()));
    queue.produce(itemOf("later", "x").setDelay("1h"));
    StorageItemsSearchRequest.Builder newest =
        StorageItemsSearchRequest.newBuilder()
            .setQueueName(queue.name())
            .setState("kept")
            .setSort("newest")
            .setLimit(2);

    assertThat(server.api().all(Call.STORAGE_ITEMS_SEARCH, newest).getItemsList())
        .extracting(FoundItem::getPushUrl, FoundItem::getPushStatus)
        .containsExactly(tuple(receiver.url("/hook/c"), 200), tuple(receiver.url("/hook/b"), 200));
    assertThat(server.api().all(Call.STORAGE_ITEMS_SEARCH, newest.setTenant("a")).getItemsList())
        .hasSize(1);
  }

  @Test
  void leasesNothingDuringAUrlsBackOffAndStartsOverWithNewSettings() {
    receiver.respond(_ -> new Response(429, "slow down", Map.of("Retry-After", "86400")));
    PushQueue queue = queue(settings -> settings.setRetryDelay("5s"));
    queue.push(toUrl());
    queue.produce(item("first"));
    Instant retryAt =
        Instant.ofEpochSecond(queue.awaitRetrying(1).getFirst().getEnqueueAt().getSeconds());

    queue.produce(item("second"));
    QueueExplainResponse answer = queue.awaitExplanation(one -> one.getFigures().getWaiting() == 1);

    assertThat(retryAt).isBetween(Instant.now().plusSeconds(3000), Instant.now().plusSeconds(3660));
    assertThat(answer.getAnswer()).isEqualTo("Nothing is delivered: the endpoint is failing.");
    assertThat(answer.getReasons(0).getText())
        .matches(receiver.host() + " rests for .* after 1 failure: HTTP 429: slow down");
    assertThat(answer.getReasonsList())
        .extracting(QueueReason::getCode)
        .doesNotContain("no_consumer", "busy");
    assertThat(answer.getFigures().getNoticesList()).startsWith("endpoint_resting");
    assertThat(
            client
                .overview(
                    QueuesOverviewRequest.newBuilder()
                        .setPivot(queue.name())
                        .setSort("name")
                        .setLimit(1)
                        .build())
                .getItems(0)
                .getNoticesList())
        .startsWith("endpoint_resting");
    assertThat(receiver.bodies()).containsExactly("first");

    receiver.respond(_ -> Response.of(200));
    queue.push(toUrl().setInFlight(2));
    assertThat(receiver.awaitRequests(2).getLast().header("Querator-Item-Attempts")).isEqualTo("1");
  }

  @Test
  void resumesAfterAProbeRequestSucceeds() {
    for (Push.Builder push : List.of(toUrl(), toPrefix())) {
      receiver.respond(_ -> Response.of(503));
      PushQueue queue = queue(PushQueue::retryingAtOnce);
      queue.push(push);
      queue.produce(IntStream.range(0, 50).mapToObj(i -> itemOf("acme", queue.name() + i)));
      queue.awaitExplanation(answer -> answer.getPush().getResting() == 1);

      Set<String> accepted = ConcurrentHashMap.newKeySet();
      receiver.respond(request -> Response.of(accepted.add(request.body()) ? 200 : 422));
      queue.awaitEmpty();

      assertThat(accepted).hasSize(50);
      assertThat(queue.explain().getPush().getFailing()).isZero();
    }
  }

  @Test
  void extendsLeasesDuringATenantsBackOffAndReleasesThemWhenPushIsDeleted() {
    receiver.respond(_ -> new Response(503, "", Map.of("Retry-After", "3600")));
    PushQueue queue = queue(settings -> settings.setLeaseTimeout("15s"));
    queue.push(toPrefix());
    queue.produce(itemOf("acme", "first"));
    queue.awaitRetrying(1);

    queue.produce(itemOf("acme", "parked"));
    StorageItem parked = await().until(() -> queue.items().getFirst(), StorageItem::getIsLeased);
    await()
        .until(() ->
            queue.items().getFirst().getLeaseDeadline().getSeconds()
                > parked.getLeaseDeadline().getSeconds());
    client.deletePush(PushDeleteRequest.newBuilder().setQueueName(queue.name()).build());

    QueueLeaseRequest lease =
        QueueLeaseRequest.newBuilder()
            .setQueueName(queue.name())
            .setClientId("c")
            .setBatchSize(1)
            .build();
    assertThat(client.lease(lease).getItemsList())
        .extracting(QueueLeaseItem::getAttempts)
        .containsExactly(1);
    assertThat(receiver.bodies()).containsExactly("first");
  }

  @Test
  @Tag("long")
  void deliversToAHealthyTenantBesideAHundredThatAreDown() {
    receiver.respond(request ->
        request.target().endsWith("/healthy")
            ? Response.of(200)
            : new Response(503, "", Map.of("Retry-After", "3600")));
    PushQueue queue = queue(settings -> settings.setLeaseTimeout("10m"));
    for (int i = 0; i < 100; i++) {
      queue.produce(Collections.nCopies(1000, itemOf("down" + i, "down")).stream());
    }
    queue.push(toPrefix());
    queue.awaitExplanation(
        answer -> answer.getPush().getResting() == 100 && answer.getFigures().getLeased() == 800);

    queue.produce(Collections.nCopies(1000, itemOf("healthy", "healthy")).stream());
    await()
        .atMost(Duration.ofMinutes(3))
        .until(() -> Collections.frequency(receiver.bodies(), "healthy") == 1000);

    assertThat(Collections.frequency(receiver.bodies(), "down")).isBetween(100, 800);
    QueueExplainResponse answer = queue.explain();
    assertThat(answer.getReasonsList())
        .filteredOn(reason -> reason.getCode().equals("endpoint_resting"))
        .hasSize(20);
    assertThat(answer.getFigures().getNoticesList()).doesNotContain("endpoint_resting");
  }

  @Test
  @Tag("long")
  void continuesAfterTheSettingsHaveChangedAndChangedBack() {
    PushQueue queue = pushing(toUrl().setInFlight(8));

    for (int round = 0; round < 4; round++) {
      queue.produce(IntStream.range(150 * round, 150 * (round + 1)).mapToObj(i -> item("" + i)));
      queue.push(toUrl().setInFlight(9));
      queue.push(toUrl().setInFlight(8));
      queue.awaitEmpty();
    }

    assertThat(receiver.bodies()).hasSize(600).doesNotHaveDuplicates();
  }

  @Test
  void letsAnUpdateOfTheQueueRepeatThePushSettingsButNotChangeThem() {
    String name = pushing(toUrl()).name();
    QueueInfo.Builder info =
        client.queueInfo(QueuesInfoRequest.newBuilder().setQueueName(name).build()).toBuilder();

    client.updateQueue(info.build());
    info.getPushBuilder().setUrl(receiver.url("/..."));
    client.updateQueue(info.build());

    info.getPushBuilder().setUrl(receiver.url("/other"));
    assertThat(server.api().refused(Call.QUEUES_UPDATE, info).getMessage())
        .startsWith("push is invalid");
  }

  @Test
  void escapesOrEncodesTheDataOfAStructuredEvent() {
    PushQueue queue = pushing(toUrl().setFormat("cloudevents-json").setInFlight(1));

    queue.produce(item("é\"\\\n").setKind("\t"), item("[1]"), item("a").setEncoding("image/png"));

    assertThat(receiver.awaitRequests(3))
        .extracting(Received::body)
        .satisfiesExactlyInAnyOrder(
            text ->
                assertThat(text)
                    .contains("\"type\":\"\\u0009\",")
                    .endsWith(",\"data\":\"é\\\"\\\\\\u000a\"}"),
            json ->
                assertThat(json).startsWith("{\"specversion\":\"1.0\",").endsWith(",\"data\":[1]}"),
            binary -> assertThat(binary).endsWith(",\"data_base64\":\"YQ==\"}"));
  }

  @Test
  void respectsTheInFlightLimit() {
    CountDownLatch go = new CountDownLatch(1);
    receiver.respond(_ -> {
      go.await();
      return Response.of(200);
    });
    PushQueue queue = pushing(toUrl().setInFlight(3));

    queue.produce(IntStream.range(0, 10).mapToObj(i -> item("" + i)));
    receiver.awaitRequests(3);

    assertThat(queue.explain().getReasonsList())
        .extracting(QueueReason::getCode)
        .contains("in_flight");
    assertThat(receiver.received()).hasSize(3);
    go.countDown();
    queue.awaitEmpty();
    assertThat(receiver.bodies()).hasSize(10).doesNotHaveDuplicates();
  }

  @Test
  void sendsTheItemsOfAGroupInOrderThroughFailures() {
    Set<String> failed = ConcurrentHashMap.newKeySet();
    receiver.respond(request -> Response.of(failed.add(request.body()) ? 500 : 200));
    PushQueue queue =
        queue(settings ->
            PushQueue.retryingAtOnce(settings)
                .setRequestedPartitions(2)
                .setFlow(QueueFlow.newBuilder().setGroupBatch(3)));
    queue.push(toUrl());

    queue.produce(Stream.of("a", "b", "c", "d").map(payload -> item(payload).setGroup("g")));
    queue.awaitEmpty();

    assertThat(String.join("", receiver.bodies())).isEqualTo("aabbccdd");
  }

  @Test
  void sharesTheNodesPushLimitsAndReleasesUnfinishedItemsAtShutdown() {
    Semaphore answers = new Semaphore(0);
    AtomicInteger running = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    receiver.respond(_ -> {
      most.accumulateAndGet(running.incrementAndGet(), Math::max);
      answers.acquire();
      running.decrementAndGet();
      return Response.of(200);
    });
    try (TestServer small =
            TestServer.start(
                TestReceiver.ALLOW,
                "--push-requests-max=3",
                "--push-memory=1MiB",
                "--shutdown-timeout=1s");
        QueratorClient own = small.client()) {
      List<PushQueue> both =
          List.of(PushQueue.create(own, one -> one), PushQueue.create(own, one -> one));
      for (PushQueue queue : both) {
        queue.push(toUrl());
        queue.produce(
            IntStream.range(0, 20).mapToObj(i -> item(i + "x".repeat(i < 15 ? 1 : 400_000))));
      }
      await().until(() -> running.get() == 3);
      answers.release(40);
      both.forEach(PushQueue::awaitEmpty);
      assertThat(most).hasValue(3);
      assertThat(receiver.received()).hasSize(40);

      both.getFirst().produce(item("slow"));
      receiver.awaitRequests(41);
      small.restart();

      assertThat(receiver.awaitRequests(42).getLast().header("Querator-Item-Attempts"))
          .isEqualTo("1");
      answers.release(2);
    }
  }

  @Test
  void acceptsCloudEventsWithTheUsualStatuses() {
    PushQueue queue = queue(settings -> settings);
    String path = "/v1/events/" + queue.name();
    String event = "{'specversion':'1.0','id':'1','source':'/s','type':'paid','data':{'n':%d}}";
    String[] structured = {"Content-Type", "application/cloudevents+json", "Accept", "text/html"};
    ApiClient api = server.api();

    assertThat(api.json(path, event.formatted(1), structured)).hasToString("202 ");
    assertThat(api.json(path, event.formatted(2), structured)).hasToString("202 ");
    assertThat(api.json(path, "{}", "ce-specversion", "1.0").toString())
        .startsWith("400")
        .contains("event is invalid; 'id' is required");
    assertThat(api.json(path + "x", event.formatted(1), structured).status()).isEqualTo(404);
    assertThat(api.exchange("POST", path, new byte[5_000_001], structured).status()).isEqualTo(413);
    assertThat(api.json(path, "[]", "Content-Type", "application/cloudevents-batch+json").status())
        .isEqualTo(415);
    client.pause(
        QueuePauseRequest.newBuilder().setQueueName(queue.name()).setProduce(true).build());
    Answer paused = api.json(path, event.formatted(1), structured);

    assertThat(paused.status() + " " + paused.header("Retry-After")).isEqualTo("503 1");
    assertThat(queue.items())
        .extracting(StorageItem::getKind, item -> item.getPayload().toStringUtf8())
        .containsExactly(tuple("paid", "{\"n\":1}"));
  }

  @Test
  void refusesEventsOfOtherSitesWithoutAValidKeyAlthoughTheNodeIsOpen() {
    String path = "/v1/events/" + queue(settings -> settings).name();

    try (ApiClient page = new ApiClient(server::uri)) {
      assertThat(
              Stream.of("", "?access_token=", "?access_token=%20", "?access_token=guessed")
                  .map(query ->
                      page.json(path + query, "{}", "Origin", "https://other.test").status()))
          .isSubsetOf(401, 403);
    }
  }

  @Test
  void pushesAMessageFromSqs() {
    PushQueue queue = pushing(toUrl());
    String message =
        "{'QueueUrl':'%s/000000000000/%s','MessageBody':'[1]'}"
            .formatted(server.uri(), queue.name());

    Answer sent =
        server
            .api()
            .json(
                "/",
                message,
                "Content-Type",
                "application/x-amz-json-1.0",
                "X-Amz-Target",
                "AmazonSQS.SendMessage");

    assertThat(sent.toString()).startsWith("200");
    Received request = receiver.awaitRequests(1).getFirst();
    assertThat(request.header("Content-Type") + " " + request.body())
        .isEqualTo("application/json [1]");
  }
}
