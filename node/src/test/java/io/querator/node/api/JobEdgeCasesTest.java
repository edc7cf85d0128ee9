package io.querator.node.api;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.service.routing.PartitionSlot;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Cancels, clears and duplicates in combination with waits, redrives and removed partitions.
@Tag("slow")
class JobEdgeCasesTest {
  @AutoClose private final TestNode node = new TestNode();

  private JsonNode call(String call, String queue, String fields) {
    return post(call, "{'queue_name':'%s',%s}".formatted(queue, fields));
  }

  private JsonNode post(String call, String json) {
    TestNode.Answer answer = node.postWith("/v1/" + call, json, "Accept", "application/json");
    assertThat(answer.status()).as("%s", answer.body()).isEqualTo(200);
    return answer.body();
  }

  private void create(String fields, String... queues) {
    Stream.of(queues).forEach(queue -> call("queues.put", queue, "'lease_timeout':'1h'," + fields));
  }

  private String produce(String queue, String item) {
    return call("queue.produce", queue, "'items':[{" + item + "}]").at("/ids/0").asText();
  }

  private record Leased(String queue, int partition, String id) {}

  private Leased lease(String queue) {
    JsonNode answer =
        call("queue.lease", queue, "'client_id':'w','batch_size':1,'request_timeout':'1m'");
    return new Leased(queue, answer.path("partition").asInt(), answer.at("/items/0/id").asText());
  }

  /// @param fields has `ID` in place of the item's id
  private JsonNode on(Leased item, String call, String fields) {
    return call(
        call, item.queue, "'partition':" + item.partition + "," + fields.replace("ID", item.id));
  }

  private void split(Leased item, Stream<String> parts) {
    on(item, "queue.split", "'id':'ID','parts':" + parts.toList());
  }

  private static String to(String queue) {
    return "{'queue_name':'" + queue + "'}";
  }

  /// Lets a job continue although its parts are open.
  private Leased withoutParts(Leased item) {
    call("storage/items.run", item.queue, "'ids':['" + item.id + "'],'protect_joins':false");
    return lease(item.queue);
  }

  private Leased rejectAndRedrive(Leased item, String origin, String target) {
    on(item, "queue.retry", "'items':[{'id':'ID','dead':true}]");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> call("queue.explain", item.queue, "'id':''").at("/figures/dead").asInt() == 1);
    post(
        "queue.redrive",
        "{'dead_queue':'%s-dead','ids':['%s'],'to':'%s'}".formatted(item.queue, origin, target));
    return lease(target);
  }

  private void cancelAndAwait(String job, Leased part) {
    call("queue.cancel", "jobs", "'ids':['" + job + "']");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            call("queue.explain", "jobs", "'id':''").at("/figures/outgoing").asInt() == 0
                && on(part, "queue.extend", "'ids':['ID'],'check_only':true")
                    .at("/items/0/cancelled")
                    .asBoolean());
  }

  private List<PartitionSlot> partitions(String queue) {
    return requireNonNull(node.service().queues().find(queue)).partitions();
  }

  @ParameterizedTest
  @ValueSource(strings = {"'group':'g'", "'unique_key':'k'"})
  void addsAUniqueJobAgainWhileItIsBeingCancelled(String key) {
    create("'keep':'1h'", "jobs");
    String first = produce("jobs", key + ",'unique':'done'");
    Leased running = lease("jobs");
    call("queue.cancel", "jobs", "'ids':['" + first + "']");

    String second = produce("jobs", key + ",'unique':'done'");

    assertThat(second).isNotEqualTo(first).isEqualTo(produce("jobs", key + ",'unique':'done'"));
    on(running, "queue.release", "'ids':['ID']");
    assertThat(lease("jobs").id).isEqualTo(second);
  }

  @ParameterizedTest
  @CsvSource({"other,done", "jobs,1h"})
  void answersADuplicateOfARedrivenJobWithItsOrigin(String target, String unique) {
    create("'keep':'1h'", "jobs", "other");
    String item = "'unique_key':'k','unique':'" + unique + "'";
    String origin = produce("jobs", item);
    rejectAndRedrive(lease("jobs"), origin, target);

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(
              call("queue.produce", target, "'idempotency_key':'i','items':[{" + item + "}]")
                  .at("/ids/0")
                  .asText())
          .isEqualTo(origin);
    }
  }

  private String phase(String queue, String id) {
    return call("queue.wait", queue, "'id':'" + id + "'").at("/item/phase").asText("gone");
  }

  private String startWaiting(String item) {
    String id = produce("jobs", item);
    on(lease("jobs"), "queue.split", "'id':'ID','until':['ok']");
    return id;
  }

  @ParameterizedTest
  @CsvSource({
    "queue,,waiting_for_signal,gone",
    "queue,t,waiting_for_signal,gone",
    "scheduled,,gone,waiting",
    "scheduled,t,gone,waiting"
  })
  void clearsAWaitingJobWithTheSameFlagWhetherOrNotItHasAGroup(
      String flag, @Nullable String tenant, String jobs, String others) {
    create("'keep':'1h'", "jobs");
    String own = "'tenant':'" + (tenant == null ? "" : tenant) + "'";
    String alone = startWaiting(own);
    String grouped = startWaiting(own + ",'group':'g'");
    String plain = produce("jobs", own);
    String behind = produce("jobs", own + ",'group':'g'");

    call("queue.clear", "jobs", (tenant == null ? "" : own + ",") + "'" + flag + "':true");

    assertThat(Stream.of(alone, grouped, plain, behind).map(id -> phase("jobs", id)))
        .containsExactly(jobs, jobs, others, others);
  }

  @Test
  void importsTheSourceIdOfAClearedItemWhoseRowIsStillStored() {
    create("'keep':'0s'", "jobs");
    String items = "'items':" + Collections.nCopies(1_000, "{}");
    IntStream.range(0, 40).forEach(_ -> call("queue.produce", "jobs", items));
    String item = "'items':[{'source_id':'s'}]";
    call("storage/items.import", "jobs", item);

    call("queue.clear", "jobs", "'queue':true");

    assertThat(call("storage/items.import", "jobs", item).at("/items/0/id").asText()).isNotEmpty();
    assertThat(call("storage/items.import", "jobs", item).at("/items/0/id").asText()).isEmpty();
  }

  private void assertRefused(String message, String call, String queue, String fields) {
    TestNode.Answer answer =
        node.post("/v1/" + call, "{'queue_name':'%s',%s}".formatted(queue, fields));
    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.message()).contains(message);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void finishesAWorkflowAfterItsQueueHasLostKeep(int partitions) {
    create("'keep':'1h','requested_partitions':" + partitions, "jobs");
    String job = produce("jobs", "'alias':'order'");
    Leased first = lease("jobs");
    call("queue.checkpoint", "jobs", "'name':'reserve','value':'1','id':'" + first.id + "'");
    on(first, "queue.split", "'id':'ID','until':['ok']");
    create("'keep':'0s'", "jobs");

    call("queue.signal", "jobs", "'alias':'order','name':'ok'");
    JsonNode woken =
        call("queue.lease", "jobs", "'client_id':'w','batch_size':1,'request_timeout':'1m'");
    Leased second =
        new Leased("jobs", woken.path("partition").asInt(), woken.at("/items/0/id").asText());
    call("queue.checkpoint", "jobs", "'name':'charge','value':'2','id':'" + second.id + "'");
    on(second, "queue.split", "'id':'ID','until':['shipped']");
    call("queue.signal", "jobs", "'name':'shipped','id':'" + job + "'");

    assertThat(woken.at("/items/0/has_checkpoints").asBoolean()).isTrue();
    assertThat(
            call("queue.checkpoints", "jobs", "'id':'" + lease("jobs").id + "'")
                .findValuesAsText("name"))
        .containsExactly("reserve", "ok", "charge", "shipped");
    produce("jobs", "");
    assertRefused(
        "queue keeps nothing",
        "queue.checkpoint",
        "jobs",
        "'name':'a','id':'" + lease("jobs").id + "'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"done", "1h"})
  void signalsAJobByTheAliasOfItsDuplicate(String unique) {
    create("'keep':'1h','requested_partitions':3", "jobs");
    String item = "'unique_key':'k','unique':'" + unique + "','alias':";
    String job = startWaiting(item + "'first'");
    produce("jobs", item + "'second'");
    produce("jobs", item + "'second'");

    call("queue.signal", "jobs", "'alias':'second','name':'ok'");
    rejectAndRedrive(lease("jobs"), job, "jobs");

    assertThat(
            Stream.of("first", "second")
                .map(alias ->
                    call("queue.wait", "jobs", "'alias':'" + alias + "'")
                        .at("/item/origin")
                        .asText()))
        .containsExactly(job, job);
  }

  @Test
  void refusesAPartInTheGroupOfAnAncestorForAsLongAsThatWaits() {
    create("'keep':'0s'", "jobs", "parts", "leaves");
    produce("jobs", "'group':'g'");
    split(lease("jobs"), Stream.of(to("parts")));
    split(lease("parts"), Stream.of(to("leaves")));
    Leased leaf = lease("leaves");
    String part = "{'queue_name':'jobs','group':'g'}";

    assertRefused(
        "an item that waits for it",
        "queue.split",
        "leaves",
        "'id':'" + leaf.id + "','parts':[" + part + "]");

    call("queue.clear", "jobs", "'scheduled':true");
    split(leaf, Stream.of(part));
  }

  @ParameterizedTest
  @ValueSource(strings = {"clear", "delete", "complete", "expire"})
  void failsARequiredPartWhoseDeadLetterIsGone(String how) {
    create("'keep':'0s'", "jobs", "parts");
    call(
        "queues.put",
        "parts-dead",
        how.equals("expire") ? "'expire_timeout':'1s','lease_timeout':'1s'" : "'reference':''");
    String job = produce("jobs", "");
    on(
        lease("jobs"),
        "queue.split",
        "'id':'ID','require_success':true,'parts':[" + to("parts") + "]");
    Leased part = lease("parts");
    on(part, "queue.retry", "'items':[{'id':'ID','dead':true,'error':'no audio'}]");

    if (!how.equals("expire")) {
      Leased letter = lease("parts-dead");
      switch (how) {
        case "clear" -> call("queue.clear", "parts-dead", "'queue':true,'destructive':true");
        case "delete" -> on(letter, "storage/items.delete", "'ids':['ID']");
        default -> on(letter, "queue.complete", "'request_timeout':'1m','ids':['ID']");
      }
    }

    assertThat(lease("jobs").id).isNotEmpty();
    JsonNode result = call("queue.parts", "jobs", "'id':'" + job + "'").at("/items/0");
    assertThat(Stream.of("reason", "error").map(field -> result.path(field).asText()))
        .containsExactly("rejected", "no audio");
  }

  @Test
  void listsTheExpiryThatAWaitingJobGivesTheItemsBehindIt() {
    create("'keep':'1h','expire_timeout':'2h'", "jobs");
    produce("jobs", "'tenant':'t','group':'g'");
    on(lease("jobs"), "queue.split", "'id':'ID','sleep':true,'timeout':'100h'");
    produce("jobs", "'tenant':'t','group':'g'");

    assertThat(
            call("storage/items.list", "jobs", "'partition':0").findValuesAsText("expire_deadline"))
        .hasSize(2)
        .allMatch(time -> Instant.parse(time).isAfter(Instant.now().plus(Duration.ofHours(100))));
  }

  @Test
  void anAliasNamesTheJobThatGotItLast() {
    create("'keep':'1h','requested_partitions':3", "jobs");
    String older = produce("jobs", "'unique_key':'k','alias':'own'");
    produce("jobs", "'alias':'taken'");
    String newer = produce("jobs", "'alias':'own'");

    produce("jobs", "'unique_key':'k','alias':'taken'");
    produce("jobs", "'unique_key':'k','alias':'own'");

    assertThat(
            Stream.of("taken", "own")
                .map(alias ->
                    call("storage/items.find", "jobs", "'alias':'" + alias + "'")
                        .findValue("origin")
                        .asText()))
        .containsExactly(older, newer);
  }

  @Test
  void cancelsThePartsFromBeforeARestartWithoutVisitingOtherQueues() {
    create("'keep':'1h'", "jobs", "parts", "other");
    String job = produce("jobs", "");
    Leased parent = lease("jobs");
    split(parent, Stream.of(to("parts")));
    rejectAndRedrive(withoutParts(parent), job, "jobs");

    cancelAndAwait(job, lease("parts"));

    assertThat(requireNonNull(partitions("other").getFirst().partitionNow()).usesJobFormat())
        .isFalse();
  }

  @Test
  void cancelsThePartsOfAnEndedPartThatUsedMoreQueuesThanCanBeListed() {
    String[] leaves =
        IntStream.range(0, 40).mapToObj(i -> "q".repeat(250) + i).toArray(String[]::new);
    create("'keep':'0s'", leaves);
    create("'keep':'0s'", "jobs", "parts");
    String job = produce("jobs", "");
    split(lease("jobs"), Stream.of(to("parts")));
    Leased part = lease("parts");
    split(part, Stream.of(leaves).map(JobEdgeCasesTest::to));
    on(withoutParts(part), "queue.complete", "'request_timeout':'1m','ids':['ID']");

    cancelAndAwait(job, lease(leaves[39]));
  }

  @Test
  void cancelsThePartsOfAnEndedPartWhosePartitionWasRemoved() {
    create("'keep':'0s'", "jobs", "leaves");
    create("'requested_partitions':2", "parts");
    String job = produce("jobs", "");
    Leased part = partInSecondPartition();
    split(part, Stream.of(to("leaves")));
    on(withoutParts(part), "queue.complete", "'request_timeout':'1m','ids':['ID']");
    create("'requested_partitions':1", "parts");
    await().atMost(Duration.ofMinutes(1)).until(() -> partitions("parts").size() == 1);

    cancelAndAwait(job, lease("leaves"));
  }

  /// Splits the job again and again, until the tenant of its part belongs to partition 1.
  private Leased partInSecondPartition() {
    for (int tenant = 0; ; tenant++) {
      split(lease("jobs"), Stream.of("{'queue_name':'parts','tenant':'t" + tenant + "'}"));
      Leased part = lease("parts");
      if (part.partition == 1) {
        return part;
      }
      on(part, "queue.complete", "'request_timeout':'1m','ids':['ID']");
    }
  }
}
