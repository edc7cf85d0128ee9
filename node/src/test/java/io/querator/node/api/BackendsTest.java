package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.client.message.StorageBackendsUpdateRequest;
import io.querator.cluster.Release;
import io.querator.node.api.TestNode.Answer;
import io.querator.service.ServiceSettings;
import io.querator.service.storage.Storage;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Affinities and rebalancing, as JSON shows them. The storage `new` starts with the affinity 0.
@Tag("slow")
class BackendsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String REBALANCE = "/v1/queues.rebalance";
  private static final String LIST = "/v1/storage/backends.list";
  private static final String UPDATE = "/v1/storage/backends.update";

  private final MemoryCatalogue catalogue = new MemoryCatalogue();

  @AutoClose
  private final TestNode node =
      new TestNode(
          ServiceSettings.DEFAULT,
          List.of(
              TestNode.memory("old"),
              new Storage("new", new MemoryPartitionStore(InstantSource.system()), 0)),
          catalogue);

  private static String text(JsonNode json) {
    return json.toString().replace('"', '\'');
  }

  private static Answer create(TestNode on, String queue, int partitions) {
    return on.post(
        "/v1/queues.create",
        "{'queue_name':'%s','lease_timeout':'1m','expire_timeout':'1h','requested_partitions':%d}"
            .formatted(queue, partitions));
  }

  private Answer update(String backend, String affinity) {
    return node.post(UPDATE, "{'backend':'%s','affinity':%s}".formatted(backend, affinity));
  }

  private JsonNode info(String queue) {
    return node.post("/v1/queues.info", "{'queue_name':'%s'}".formatted(queue)).body();
  }

  private JsonNode backends() {
    return node.post(LIST, "{}").body().path("backends");
  }

  @Test
  void listsTheStoragesWithTheirPartitionsAndAllZeros() {
    create(node, "q", 1);
    node.produce("q", "a", "b", "c");
    node.lease("q", 1, "1m");

    assertThat(text(backends()))
        .isEqualTo(
            "[{'backend':'old','affinity':1.0,'configured':true,'partitions':[{'queue_name':'q','partition':0,"
                + "'state':'available','unleased':2,'leased':1,'scheduled':0,'failures':0}],'pending':{}},"
                + "{'backend':'new','affinity':0.0,'configured':true,'pending':{}}]");
  }

  @Test
  void listsTheDefaultStorageAsConfiguredAndAMissingOneAsNot() {
    create(node, "q", 1);

    try (TestNode other =
        new TestNode(ServiceSettings.DEFAULT, List.of(TestNode.memory("default")), catalogue)) {
      assertThat(text(other.post(LIST, "{}").body().path("backends")))
          .isEqualTo(
              "[{'backend':'default','affinity':1.0,'configured':true,'pending':{}},"
                  + "{'backend':'old','configured':false,'partitions':[{'queue_name':'q','partition':0,"
                  + "'state':'available','failures':-1}],'pending':{}}]");
    }
  }

  @Test
  void showsTheMovesThatARebalanceThenMakes() {
    create(node, "q", 2);
    assertThat(info("q").has("pending")).isFalse();

    assertThat(text(update("new", "1").body())).isEqualTo("{'code':200}");

    JsonNode before = info("q");
    assertThat(before.path("partitions").findValuesAsText("storage_name"))
        .containsExactly("old", "old");
    assertThat(text(before.path("pending")))
        .isEqualTo(
            "{'create':[{'partition':1,'storage_name':'new','state':'available'}],"
                + "'drain':[{'partition':1,'storage_name':'old','state':'draining'}]}");
    assertThat(node.post("/v1/queues.list", "{}").body().at("/items/0")).isEqualTo(before);
    assertThat(text(backends().at("/0/pending")))
        .isEqualTo("{'drain':[{'queue_name':'q','partitions':[1]}]}");
    assertThat(text(backends().at("/1/pending")))
        .isEqualTo("{'create':[{'queue_name':'q','partitions':[1]}]}");
    assertThat(node.post("/v1/queues.update", text(before)).status()).isEqualTo(200);

    assertThat(text(node.post(REBALANCE, "{}").body()))
        .isEqualTo("{'queues_changed':1,'partitions_created':1,'partitions_draining':1}");

    assertThat(info("q").has("pending")).isFalse();
    assertThat(text(node.post(REBALANCE, "{}").body()))
        .isEqualTo("{'queues_changed':0,'partitions_created':0,'partitions_draining':0}");
    JsonNode after =
        await()
            .atMost(PATIENCE)
            .until(() -> info("q"), info -> !info.findValuesAsText("state").contains("draining"));
    assertThat(after.findValuesAsText("storage_name")).containsExactly("old", "new");
  }

  @Test
  void usesTheSavedAffinitiesForNewPartitionsAndDrains() {
    update("new", "3");
    create(node, "q", 4);
    assertThat(info("q").findValuesAsText("storage_name"))
        .containsExactlyInAnyOrder("old", "new", "new", "new");

    assertThat(node.post("/v1/storages.drain", "{'storage':'old'}").status()).isEqualTo(200);

    await().atMost(PATIENCE).until(() -> backends().at("/1/partitions").size() == 4);
  }

  @Test
  void showsAPartitionThatIsBeingRemovedAsDraining() {
    create(node, "q", 2);
    node.post(
        "/v1/storage/items.import",
        "{'queue_name':'q','partition':1,'items':[{'payload':'YQ=='}]}");

    node.post("/v1/queues.update", "{'queue_name':'q','requested_partitions':1}");

    assertThat(info("q").findValuesAsText("state")).containsExactly("available", "draining");
    assertThat(backends().findValuesAsText("state")).containsExactly("available", "draining");
  }

  @Test
  void refusesARebalanceAndNewPartitionsWhileAllAffinitiesAreZero() {
    create(node, "q", 1);
    assertThat(info("q").has("rebalance_refused")).isFalse();

    assertThat(update("old", "0").body().path("warnings")).hasSize(1);

    Answer refused = node.post(REBALANCE, "{}");
    assertThat(refused.status()).isEqualTo(400);
    assertThat(refused.message())
        .startsWith("rebalance is refused; no storage backend can take partitions");
    assertThat(info("q").path("rebalance_refused").asText()).isEqualTo(refused.message());
    assertThat(info("q").has("pending")).isFalse();
    assertThat(
            List.of(
                create(node, "other", 1),
                node.post("/v1/queues.update", "{'queue_name':'q','requested_partitions':2}")))
        .extracting(Answer::message)
        .containsOnly(
            "partitions is invalid; every storage has the affinity 0, raise one with storage/backends.update");
    assertThat(node.post("/v1/queues.update", "{'queue_name':'q','reference':'r'}").status())
        .isEqualTo(200);
    assertThat(node.produce("q", "a").status()).isEqualTo(200);
  }

  @Test
  void changesNothingForAnInvalidOrAbsentAffinity() {
    List<Answer> refused =
        List.of(
            update("", "1"),
            update("B", "1"),
            update("old", "-1"),
            update("old", "-0.5"),
            update("old", "1001"));

    assertThat(refused)
        .allMatch(answer -> answer.status() == 400)
        .extracting(Answer::message)
        .containsExactly(
            "backend is invalid; cannot be empty",
            "backend is invalid; 'B' is not a known storage backend",
            "affinity is invalid; affinity cannot be negative, got -1",
            "affinity is invalid; affinity cannot be negative, got -0.5",
            "affinity is invalid; affinity must be a number from 0 to 1000, got 1001");
    var notANumber =
        StorageBackendsUpdateRequest.newBuilder().setBackend("old").setAffinity(Double.NaN);
    assertThat(node.postProtobuf(UPDATE, notANumber.build()).reply().getMessage())
        .isEqualTo("affinity is invalid; affinity must be a number from 0 to 1000, got NaN");
    assertThat(node.post(UPDATE, "{'backend':'old'}").status()).isEqualTo(200);
    assertThat(backends().at("/0/affinity").asDouble()).isEqualTo(1);
  }

  /// Previous release: its nodes would refuse a response of `queues.info` that has the new fields.
  @Test
  void waitsUntilAllNodesAreNew() {
    try (TestNode mixed = new TestNode(Release.V0_8)) {
      create(mixed, "q", 1);

      assertThat(List.of(REBALANCE, LIST, UPDATE))
          .allMatch(path -> mixed.post(path, "{}").detail("reason").equals("too-old"));
      assertThat(
              text(mixed.post("/v1/queues.info", "{'queue_name':'q'}").body().path("partitions")))
          .isEqualTo("[{}]");
    }
  }
}
