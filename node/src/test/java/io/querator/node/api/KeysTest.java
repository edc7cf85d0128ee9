package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.node.api.TestNode.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Who is let in by which header.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
@Tag("slow")
class KeysTest {
  private static final String UNKNOWN = "qtr-live-" + "A".repeat(43);

  private final TestNode node = new TestNode(new AdminKey());

  @AfterAll
  void close() {
    node.close();
  }

  private Answer with(String authorization, String path, String json) {
    return node.postWith(path, json, "Authorization", authorization, "Accept", "*/*");
  }

  private Answer admin(String path, String json) {
    return with("bearer " + AdminKey.TEXT, path, json);
  }

  private JsonNode key(String more) {
    return admin("/v1/apikeys.create", "{'permissions':['queue.lease']" + more + "}").body();
  }

  @ParameterizedTest
  @CsvSource({
    "Basic YTpi, invalid authorization header format",
    "Bearer%1$s, invalid authorization header format",
    "Bearer nothing, api key is invalid",
    "Bearer %1$s-, api key is invalid",
    "Bearer %1$s, api key does not exist"
  })
  void refusesWhatIsNoKey(String header, String text) {
    Answer answer = with(header.formatted(UNKNOWN), "/v1/access.me", "{}");

    assertThat(answer.status()).isEqualTo(401);
    assertThat(answer.message()).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Bearer", "bearer "})
  void takesWhoShowsNoneForAnonymous(String header) {
    assertThat(with(header, "/v1/access.me", "{}").body())
        .isEqualTo(node.post("/v1/access.me", "{}").body());
    assertThat(node.post("/v1/access.me", "{}").body().toString())
        .isEqualTo("{\"mode\":\"keys\",\"user_id\":\"anonymous\",\"username\":\"anonymous\"}");
  }

  @Test
  void tellsWhoTheCallerIs() {
    JsonNode key = key(",'queues':['a*'],'expires_in':'1h'");

    JsonNode me = with("BEARER " + key.path("key").asText(), "/v1/access.me", "{}").body();

    assertThat(me.path("key_id")).isEqualTo(key.path("id"));
    assertThat(me.path("expires_at").asText()).isNotEmpty();
    assertThat(me.path("queues").toString()).isEqualTo("[\"a*\"]");
    assertThat(me.path("grants").toString())
        .isEqualTo("[{\"namespace\":\"*\",\"permissions\":[\"queue.lease\"]}]");
    assertThat(admin("/v1/access.me", "{}").body().path("grants").toString())
        .isEqualTo("[{\"namespace\":\"*\",\"permissions\":[\"*\"]}]");
  }

  @Test
  void refusesAKeyOnceItHasExpired() {
    String key = key(",'expires_at':'2020-01-01T00:00:00Z'").path("key").asText();

    assertThat(with("Bearer " + key, "/v1/access.me", "{}").message())
        .isEqualTo("api key has expired");
  }

  private void makeQueue(String name) {
    Answer made =
        admin(
            "/v1/queues.create",
            "{'queue_name':'%s','lease_timeout':'1m','expire_timeout':'24h','requested_partitions':1}"
                .formatted(name));
    assertThat(made.status()).isEqualTo(200);
  }

  private CompletableFuture<Answer> leaseLater(String queue, String key) {
    return later("/v1/queue.lease", queue, key);
  }

  private CompletableFuture<Answer> later(String path, String queue, String key) {
    return CompletableFuture.supplyAsync(() ->
        with(
            "Bearer " + key,
            path,
            "{'queue_name':'%s','client_id':'c','batch_size':1,'request_timeout':'1m'}"
                .formatted(queue)));
  }

  private void awaitWaiting(String queue) {
    await()
        .until(() ->
            admin("/v1/queue.stats", "{'queue_name':'%s'}".formatted(queue))
                    .body()
                    .at("/logicalQueues/0/lease_waiting")
                    .asInt()
                == 1);
  }

  @Test
  void endsTheLeaseCallOfAKeyThatIsDeleted() {
    makeQueue("waiting");
    JsonNode key = key("");
    CompletableFuture<Answer> lease = leaseLater("waiting", key.path("key").asText());
    awaitWaiting("waiting");

    admin("/v1/apikeys.delete", "{'id':'%s'}".formatted(key.path("id").asText()));
    admin("/v1/queue.produce", "{'queue_name':'waiting','items':[{'utf8':'a'}]}");

    assertThat(lease.join().message()).isEqualTo("api key does not exist");
    Answer next =
        admin(
            "/v1/queue.lease",
            "{'queue_name':'waiting','client_id':'d','batch_size':1,'request_timeout':'10s'}");
    assertThat(next.body().at("/items/0/attempts").asInt()).isEqualTo(1);
  }

  @Test
  void endsACallForTheNextItemsOfWhoMayNoLongerLease() {
    makeQueue("next");
    String role = "{'namespace':'_system','name':'worker','permissions':[%s]}";
    admin("/v1/roles.create", role.formatted("'queue.complete','queue.lease'"));
    String user = admin("/v1/users.create", "{'username':'w'}").body().path("id").asText();
    admin(
        "/v1/rolebindings.create",
        "{'namespace':'_system','role_name':'worker','user_id':'%s'}".formatted(user));
    JsonNode key = admin("/v1/apikeys.create", "{'user_id':'%s'}".formatted(user)).body();
    CompletableFuture<Answer> next = later("/v1/queue.next", "next", key.path("key").asText());
    awaitWaiting("next");

    admin("/v1/roles.update", role.formatted("'queue.complete'"));
    admin("/v1/queue.produce", "{'queue_name':'next','items':[{'utf8':'a'}]}");

    assertThat(next.join().status()).isEqualTo(403);
    assertThat(next.join().detail("permission")).isEqualTo("queue.lease");
  }

  @Test
  void endsTheLeaseCallOfAKeyThatExpires() {
    makeQueue("expiring");
    String key = key(",'expires_in':'2s'").path("key").asText();

    assertThat(leaseLater("expiring", key).join().message()).isEqualTo("api key has expired");
  }

  @Test
  void servesOthersWhileSomebodyTriesKeys() {
    String known = key("").path("key").asText();
    RandomGenerator random = RandomGenerator.getDefault();
    AtomicBoolean ended = new AtomicBoolean();
    AtomicInteger tried = new AtomicInteger();
    List<CompletableFuture<Void>> guessing = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      guessing.add(
          CompletableFuture.runAsync(
              () -> {
                while (!ended.get()) {
                  String guess = "Bearer " + UNKNOWN + random.nextInt(1_000_000);
                  assertThat(with(guess, "/v1/access.me", "{}").message())
                      .isEqualTo("api key does not exist");
                  tried.incrementAndGet();
                }
              },
              task -> Thread.ofVirtual().start(task)));
    }

    for (int served = 0; served < 100 || tried.get() < 500; served++) {
      assertThat(with("Bearer " + known, "/v1/access.me", "{}").status()).isEqualTo(200);
    }
    ended.set(true);

    guessing.forEach(CompletableFuture::join);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Basic YTpi", "Bearer nothing", "Bearer " + "qtr-live-", ""})
  void countsForNothingOnAnOpenNode(String header) {
    try (TestNode open = new TestNode()) {
      Answer answer =
          open.postWith("/v1/queues.list", "{}", "Authorization", header, "Accept", "*/*");

      assertThat(answer.status()).isEqualTo(200);
      assertThat(open.post("/v1/access.me", "{}").body().path("mode").asText()).isEqualTo("open");
    }
  }
}
