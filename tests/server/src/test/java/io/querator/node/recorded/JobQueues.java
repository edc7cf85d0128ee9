package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.node.contract.ApiClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Queues with the jobs of version 0.4.0: checkpoints, signals, waiting and cancelled jobs, and a
/// blocked join. A released node stores them with [#fill], and this build continues with [#finish].
/// Each job's alias is the same as its payload.
public final class JobQueues extends QueueCalls {
  private static final String KEEP = ",'keep':'720h'";
  private static final String LONG_WAIT = ",'timeout':'8000h'";
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  public JobQueues(ApiClient api) {
    super(api);
  }

  public void fill() {
    fillCheckpoints();
    fillWaiting();
    fillCancelled();
    fillBlockedJoin();
  }

  public void finish() {
    assertAll(
        this::finishCheckpoints,
        this::finishWaiting,
        this::finishCancelled,
        this::finishBlockedJoin);
  }

  /// Checks the status of the jobs between [#fill] and [#finish], and changes nothing.
  public void checkStatuses() {
    assertThat(statuses("sagas", "running", "died")).containsExactly("leased", "dead");
    assertThat(statuses("refunds", "approving", "sleeping"))
        .containsExactly("waiting_for_signal", "sleeping");
    assertThat(statuses("exports", "stopping", "stopped"))
        .containsExactly("cancelling", "cancelled");
    assertThat(statuses("albums", "album")).containsExactly("waiting_for_parts");
  }

  /// One job is still leased, and has a signal that it has not waited for yet. The other has died.
  private void fillCheckpoints() {
    createWithDeadQueue("sagas");
    start("sagas", "running", "");
    checkpoint("running", "'name':'reserve','value':'größer 😀'");
    checkpoint("running", "'name':'cursor','value':'1'");
    checkpoint("running", "'name':'cursor','value':'2','replace':true");
    call("queue.signal", "sagas", ",'alias':'running','name':'paid','value':'early'");
    start("sagas", "died", "");
    checkpoint("died", "'name':'charge','value':'17'");
    deadLetter("sagas", "died");
  }

  private void finishCheckpoints() {
    assertThat(checkpoint("running", "'name':'reserve','value':'again'").path("value").asText())
        .isEqualTo("größer 😀");
    checkpoint("running", "'name':'ship','value':'new'");
    assertThat(checkpoints("sagas", "running"))
        .containsExactly("reserve=größer 😀", "cursor=2", "paid=early", "ship=new");
    split("sagas", "running", ",'until':['paid']");
    assertThat(lease("sagas")).containsExactly("running");

    redrive("sagas");
    assertThat(lease("sagas")).containsExactly("died");
    assertThat(checkpoints("sagas", "died")).containsExactly("charge=17");
  }

  /// The job that waits for a signal blocks the next job of its group.
  private void fillWaiting() {
    create("refunds", 1, KEEP);
    start("refunds", "approving", ",'group':'ada'");
    split("refunds", "approving", ",'until':['approval']");
    start("refunds", "sleeping", "");
    split("refunds", "sleeping", ",'sleep':true");
    produce("refunds", job("behind", ",'group':'ada'"));
  }

  private void finishWaiting() {
    start("refunds", "unrelated", "");

    call("queue.signal", "refunds", ",'alias':'approving','name':'approval','value':'yes'");

    assertThat(leaseOne("refunds")).isEqualTo("approving");
    assertThat(checkpoints("refunds", "approving")).containsExactly("approval=yes");
    complete("refunds", "approving");
    assertThat(lease("refunds")).containsExactly("behind");
    assertThat(cancel("refunds", "sleeping")).isEqualTo("cancelled");
  }

  /// One cancelled job is still leased, and the other has ended.
  private void fillCancelled() {
    create("exports", 1, KEEP);
    start("exports", "stopping", "");
    produce("exports", job("stopped", ""));
    assertThat(cancel("exports", "stopping")).isEqualTo("cancelling");
    assertThat(cancel("exports", "stopped")).isEqualTo("cancelled");
  }

  private void finishCancelled() {
    String ids = ",'ids':['%s']".formatted(id("exports", "stopping"));
    assertThat(call("queue.extend", "exports", ids + ",'check_only':true").path("items"))
        .map(item -> texts(item, "/cancelled", "/cancel_message"))
        .containsExactly(List.of("true", "not needed"));

    call("queue.release", "exports", ids);

    assertThat(Stream.of("stopping", "stopped"))
        .map(alias -> texts(find("exports", alias), "/status", "/item/error"))
        .containsOnly(List.of("cancelled", "not needed"));
    assertThat(payloads("exports", 0)).isEmpty();
  }

  /// The join requires the success of a part that is in its dead-letter queue.
  private void fillBlockedJoin() {
    create("albums", 1, KEEP);
    createWithDeadQueue("photos");
    start("albums", "album", "");
    String parts =
        "{%1$s'utf8':'sharp'},{%1$s'utf8':'blurred'}".formatted("'queue_name':'photos',");
    split("albums", "album", ",'require_success':true,'parts':[%s]".formatted(parts));
    awaitPayloads("photos", "sharp", "blurred");
    assertThat(lease("photos")).hasSize(2);
    complete("photos", "sharp");
    deadLetter("photos", "blurred");
    awaitBlockedJoin();
  }

  private void finishBlockedJoin() {
    awaitBlockedJoin();

    redrive("photos");
    assertThat(lease("photos")).containsExactly("blurred");
    complete("photos", "blurred");

    assertThat(lease("albums")).containsExactly("album");
    assertThat(texts(find("albums", "album"), "/item/parts/total", "/item/parts/completed"))
        .containsExactly("2", "2");
  }

  private void awaitBlockedJoin() {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(call("queue.explain", "albums", "").findValuesAsText("code"))
                .contains("join_blocked"));
  }

  private void createWithDeadQueue(String queue) {
    create(queue + "-dead", 1, "");
    create(queue, 1, KEEP + ",'dead_queue':'%s-dead'".formatted(queue));
  }

  private void deadLetter(String queue, String payload) {
    reject(queue, payload);
    awaitPayloads(queue + "-dead", payload);
  }

  private void redrive(String queue) {
    Exchange _ = Exchange.of(api, "/v1/queue.redrive", "{'dead_queue':'%s-dead'}".formatted(queue));
  }

  private static String job(String alias, String more) {
    return "{'utf8':'%1$s','alias':'%1$s'%2$s}".formatted(alias, more);
  }

  /// Produces and leases a job, and checks that no other job was available.
  private void start(String queue, String alias, String more) {
    produce(queue, job(alias, more));
    assertThat(lease(queue)).containsExactly(alias);
  }

  private String leaseOne(String queue) {
    return call("queue.lease", queue, ",'batch_size':1,'client_id':'worker','request_timeout':'1m'")
        .at("/items/0/alias")
        .asText();
  }

  private void split(String queue, String alias, String more) {
    call("queue.split", queue, ",'id':'%s'%s%s".formatted(id(queue, alias), LONG_WAIT, more));
  }

  private JsonNode checkpoint(String alias, String fields) {
    return call("queue.checkpoint", "sagas", ",'id':'%s',%s".formatted(id("sagas", alias), fields));
  }

  private Stream<String> checkpoints(String queue, String alias) {
    return call("queue.checkpoints", queue, ",'id':'%s'".formatted(id(queue, alias)))
        .path("items")
        .valueStream()
        .map(checkpoint -> String.join("=", texts(checkpoint, "/name", "/value")));
  }

  private String cancel(String queue, String alias) {
    return call("queue.cancel", queue, ",'alias':'%s','reason':'not needed'".formatted(alias))
        .at("/items/0/state")
        .asText();
  }

  private Stream<String> statuses(String queue, String... aliases) {
    return Stream.of(aliases).map(alias -> find(queue, alias).path("status").asText());
  }

  private JsonNode find(String queue, String alias) {
    return call("storage/items.find", queue, ",'alias':'%s'".formatted(alias));
  }
}
