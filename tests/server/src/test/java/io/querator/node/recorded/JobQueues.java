package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.querator.node.contract.ApiClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Queues with the jobs of version 0.4.0: checkpoints, signals, waiting and cancelled jobs, and a
/// blocked join. A released node stores them with [#fill], and this build continues with [#finish].
public final class JobQueues extends JobCalls {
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
    checkpoint("sagas", "running", "'name':'reserve','value':'größer 😀'");
    checkpoint("sagas", "running", "'name':'cursor','value':'1'");
    checkpoint("sagas", "running", "'name':'cursor','value':'2','replace':true");
    call("queue.signal", "sagas", ",'alias':'running','name':'paid','value':'early'");
    start("sagas", "died", "");
    checkpoint("sagas", "died", "'name':'charge','value':'17'");
    deadLetter("sagas", "died");
  }

  private void finishCheckpoints() {
    assertThat(
            checkpoint("sagas", "running", "'name':'reserve','value':'again'")
                .path("value")
                .asText())
        .isEqualTo("größer 😀");
    checkpoint("sagas", "running", "'name':'ship','value':'new'");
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

    assertThat(leaseOne("refunds").path("alias").asText()).isEqualTo("approving");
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

  private void redrive(String queue) {
    Exchange _ = Exchange.of(api, "/v1/queue.redrive", "{'dead_queue':'%s-dead'}".formatted(queue));
  }

  private void split(String queue, String alias, String more) {
    call("queue.split", queue, ",'id':'%s'%s%s".formatted(id(queue, alias), LONG_WAIT, more));
  }
}
