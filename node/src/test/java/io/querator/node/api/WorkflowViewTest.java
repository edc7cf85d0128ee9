package io.querator.node.api;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.api.Refusals;
import io.querator.queue.ItemId;
import io.querator.queue.Partition;
import io.querator.queue.budget.Reservation;
import io.querator.queue.chain.ChainReader;
import io.querator.queue.model.BlockedJoins;
import io.querator.service.ServedQueue;
import io.querator.service.join.JoinSurvey;
import io.querator.service.join.OpenJoin;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.wiring.NodeService;
import io.querator.storage.Micros;
import io.querator.storage.item.StoredItem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What `queue.explain`, `queue.parts`, searches and overviews say about workflows.
@Tag("slow")
class WorkflowViewTest {
  @AutoClose private final TestNode node = new TestNode(new AdminKey());

  @BeforeEach
  void createQueues() {
    call("namespaces.create", "{'name':'shop'}");
    call("namespaces.create", "{'name':'bank'}");
    call("queues.put", "{'queue_name':'orders','namespace':'shop','keep':'1h'}");
    call("queues.put", "{'queue_name':'mail','namespace':'shop'}");
    call("queues.put", "{'queue_name':'payments','namespace':'bank'}");
  }

  private TestNode.Answer with(String key, String call, String json) {
    return node.postWith(
        "/v1/" + call, json, "Authorization", "Bearer " + key, "Accept", "application/json");
  }

  private JsonNode call(String call, String json) {
    TestNode.Answer answer = with(AdminKey.TEXT, call, json);
    assertThat(answer.status()).as("%s", answer.body()).isEqualTo(200);
    return answer.body();
  }

  private static String order(String id, String more) {
    return "{'queue_name':'orders','id':'%s'%s}".formatted(id, more);
  }

  private String lease(String queue) {
    return call(
            "queue.lease",
            "{'queue_name':'%s','client_id':'w','batch_size':1,'request_timeout':'1m'}"
                .formatted(queue))
        .at("/items/0/id")
        .asText();
  }

  private void reject(String queue, String error) {
    call(
        "queue.retry",
        "{'queue_name':'%s','items':[{'id':'%s','dead':true,'error':'%s'}]}"
            .formatted(queue, lease(queue), error));
  }

  private String produce(String group) {
    return call("queue.produce", "{'queue_name':'orders','items':[{'group':'" + group + "'}]}")
        .at("/ids/0")
        .asText();
  }

  private String split(String group, String how) {
    produce(group);
    String id = lease("orders");
    call("queue.split", order(id, "," + how));
    return id;
  }

  private String splitInto(List<String> queues) {
    String id =
        split(
            "",
            "'parts':" + queues.stream().map(queue -> "{'queue_name':'" + queue + "'}").toList());
    await().until(() -> explain("").at("/figures/outgoing").asInt() == 0);
    return id;
  }

  private JsonNode explain(String id) {
    return call("queue.explain", order(id, ""));
  }

  private List<String> codes(String id) {
    return explain(id).path("reasons").findValuesAsText("code");
  }

  private List<String> search(String state) {
    return call(
            "storage/items.search",
            "{'queue_name':'orders','exclusive':true,'state':'" + state + "'}")
        .findValuesAsText("origin");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "group"})
  void showsEachKindOfWaitAsAStateOfItsOwn(String group) {
    String join = split(group, "'parts':[{'queue_name':'mail'}]");
    String signal = split(group.repeat(2), "'until':['approval']");
    String sleep = split(group.repeat(3), "'sleep':true,'timeout':'1h'");

    JsonNode queue = explain("");
    assertThat(queue.path("answer").asText())
        .isEqualTo(
            "No item is ready. 1 item is waiting for parts. 1 item is waiting for a signal. 1 item is sleeping.");
    assertThat(queue.path("reasons").toString()).doesNotContain("scheduled", "attempt", "error");
    assertThat(queue.at(group.isEmpty() ? "/figures/scheduled" : "/figures/waiting").asInt())
        .isEqualTo(3);
    assertThat(queue.at("/figures/exclusive").toString()).isEqualTo("{}");
    assertThat(explain(signal).path("answer").asText())
        .startsWith("It waits for the signal 'approval'");
    assertThat(explain(signal).at("/item/item/until"))
        .map(JsonNode::asText)
        .containsExactly("approval");
    assertThat(codes(sleep)).containsExactly("sleeping");
    assertThat(
            Stream.of("waiting_for_parts", "waiting_for_signal", "sleeping", "waiting", "delayed")
                .map(this::search))
        .containsExactly(List.of(join), List.of(signal), List.of(sleep), List.of(), List.of());

    call("queue.signal", order(signal, ",'name':'approval'"));
    call("queue.cancel", "{'queue_name':'orders','ids':['%s','%s']}".formatted(join, sleep));
    assertThat(codes("")).doesNotContain("waiting_for_parts", "waiting_for_signal", "sleeping");
  }

  @Test
  void explainsAnItemThatIsRedrivenAndThenCancelled() {
    String id = produce("");
    reject("orders", "broken");
    await().until(() -> explain("").at("/figures/dead").asInt() == 1);
    call("queue.redrive", "{'dead_queue':'orders-dead','ids':['" + id + "']}");
    String leased = lease("orders");
    assertThat(codes(id)).containsExactly("leased", "was_redriven");

    call("queue.cancel", "{'queue_name':'orders','ids':['" + id + "'],'reason':'too late'}");
    assertThat(codes(id)).startsWith("cancelling");
    call("queue.release", "{'queue_name':'orders','ids':['" + leased + "']}");

    assertThat(explain(id).path("answer").asText()).matches("It was cancelled .* ago: 'too late'.");
  }

  @Test
  void skipsThePartsInQueuesThatTheCallerMayNotRead() {
    String id = splitInto(List.of("payments", "mail"));
    call(
        "queue.retry",
        "{'queue_name':'payments','items':[{'id':'%s','delay':'1h','error':'secret'}]}"
            .formatted(lease("payments")));
    String key =
        call("apikeys.create", "{'namespace_scope':'shop','permissions':['queue.stats']}")
            .path("key")
            .asText();

    JsonNode page = with(key, "queue.parts", order(id, ",'open':true,'limit':1")).body();

    assertThat(page.findValuesAsText("queue_name")).containsExactly("mail");
    assertThat(page.path("skipped_queues")).map(JsonNode::asText).containsExactly("payments");
    assertThat(with(key, "queue.explain", order(id, "")).body().toString())
        .contains("You may not read")
        .doesNotContain("secret");
    assertThat(explain(id).toString()).contains("secret");
  }

  @Test
  void selectsThePartsOfADeadItemByStateAndCause() {
    String id = splitInto(List.of("mail", "mail", "mail"));
    List.of("no user 17", "full", "no user 18").forEach(error -> reject("mail", error));
    reject("orders", "parts failed");

    JsonNode page = call("queue.parts", order(id, ",'state':'failed','cause':'no user <n>'"));

    assertThat(page.findValuesAsText("error")).containsExactly("no user 17", "no user 18");
    assertThat(codes(id)).containsExactly("died", "parts", "parts");
    assertThat(with(AdminKey.TEXT, "queue.parts", order(id, ",'state':'slow'")).message())
        .startsWith("state is invalid; must be one of 'dead', ");
    assertThat(with(AdminKey.TEXT, "queue.parts", order(id, ",'summary':true,'pivot':1")).message())
        .isEqualTo("pivot is invalid; cannot be given with 'summary'");
  }

  /// Returns the obstacle for which the join gets a notice if nothing changes for `time`.
  private Optional<String> noticeAfter(String id, Duration time) {
    NodeService service = node.service();
    ServedQueue queue = requireNonNull(service.queues().find("orders"));
    PartitionSlot slot = queue.partitions().getFirst();
    Partition partition = requireNonNull(slot.partitionNow());
    long deadline = Micros.of(service.clock().instant().plusSeconds(60));
    StoredItem row =
        Refusals.value(
                0, service.jobs().in(queue, slot, deadline).read(ItemId.parse(id), service.items()))
            .orElseThrow()
            .item();
    try (Reservation memory = service.pools().deliveries().open(queue.account())) {
      JoinSurvey survey =
          service
              .joins()
              .survey(
                  slot, new ChainReader(partition.store(), partition.opened()), memory, deadline);
      JoinSurvey.Result result =
          survey.of(List.of(OpenJoin.of(slot, row.head(), row.extra(), true))).getFirst();
      return service
          .joins()
          .diagnosis(memory, deadline)
          .ofJoin(result, row.head().placedAt() + Micros.of(time))
          .map(BlockedJoins.Example::obstacle);
    }
  }

  @Test
  void givesANoticeForAPartWithoutAWorkerButNotForASlowOne() {
    String id = splitInto(List.of("mail", "mail"));
    assertThat(noticeAfter(id, Duration.ofSeconds(29))).isEmpty();
    assertThat(noticeAfter(id, Duration.ofHours(1))).contains("part_no_worker");

    lease("mail");

    assertThat(noticeAfter(id, Duration.ofHours(1))).isEmpty();
  }

  @Test
  void givesANoticeIfNothingEndsAfterAPartHasDied() {
    String id = splitInto(List.of("mail", "mail"));
    lease("mail");
    reject("mail", "broken");
    await().until(() -> call("queue.parts", order(id, "")).has("items"));

    assertThat(noticeAfter(id, Duration.ofSeconds(59))).isEmpty();
    assertThat(noticeAfter(id, Duration.ofHours(1))).contains("no_progress");
  }

  @Test
  void countsDeadItemsOnceInTheTotals() {
    produce("");
    produce("");
    reject("orders", "broken");

    await()
        .untilAsserted(() -> {
          JsonNode all = call("queues.overview", "{}").path("all");
          assertThat(
                  Stream.of("/waiting", "/exclusive/waiting", "/dead")
                      .map(path -> all.at(path).asInt()))
              .containsExactly(2, 1, 1);
        });
  }
}
