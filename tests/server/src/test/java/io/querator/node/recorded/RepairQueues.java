package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.querator.node.contract.ApiClient;
import java.io.IOException;
import java.net.URI;

/// Queues with what version 0.6.0 has added: the failures of rejected steps, and the runs by which
/// a dead job's parts are cancelled. One version stores them with [#fill], and another continues
/// with [#finish].
public final class RepairQueues extends JobCalls {
  private static final String BILLS = BillingWorker.QUEUE;

  public RepairQueues(ApiClient api) {
    super(api);
  }

  /// @param sdk the release whose Java client begins the workflows
  public void fill(Release sdk, URI node) throws IOException, InterruptedException {
    createWithDeadQueue(BILLS);
    produce(BILLS, job("patient", ""), job("hasty", ""));
    BillingWorker.runReleased(sdk, node);
    awaitPayloads(BILLS + "-dead", "hasty");
    fillRuns();
    checkStatuses();
  }

  public void finish(URI node) {
    assertAll(() -> finishBills(node), this::finishRuns);
  }

  /// Checks the jobs between [#fill] and [#finish], and changes nothing.
  public void checkStatuses() {
    assertThat(statuses(BILLS, "patient", "hasty")).containsExactly("waiting_for_signal", "dead");
    assertThat(statuses("tours", "tour")).containsExactly("dead");
    assertThat(statuses("legs", "first", "second")).containsExactly("cancelled", "waiting");
  }

  private void finishBills(URI node) {
    call("queue.signal", BILLS, ",'alias':'patient','name':'manual','value':'17'");
    redrive(BILLS, "hasty", ",'rerun_step':'invoice'");

    BillingWorker.runCurrent(node);

    assertThat(texts(find(BILLS, "patient"), "/status", "/item/result"))
        .containsExactly("completed", "charge released, SQLException 23502 no VAT id, 17");
    assertThat(texts(find(BILLS, "hasty"), "/status", "/item/result"))
        .containsExactly("completed", "charge released, invoice current");
  }

  /// The job has died twice, each time with an open part. Only the first part has been cancelled.
  private void fillRuns() {
    createWithDeadQueue("tours");
    create("legs", 1, KEEP);
    start("tours", "tour", "");
    dieWithOpenPart("first");
    cancelPartsUntil("first", "cancelled");
    redrive("tours", "tour", "");
    assertThat(lease("tours")).containsExactly("tour");
    dieWithOpenPart("second");
  }

  private void finishRuns() {
    assertThat(lease("legs")).containsExactly("second");

    cancelPartsUntil("second", "cancelling");

    assertThat(statuses("tours", "tour")).containsExactly("dead");
  }

  private void dieWithOpenPart(String part) {
    String split = ",'id':'%s','timeout':'1s','parts':[%s]";
    call(
        "queue.split",
        "tours",
        split.formatted(id("tours", "tour"), job(part, ",'queue_name':'legs'")));
    awaitPayloads("legs", part);
    assertThat(lease("tours")).containsExactly("tour");
    deadLetter("tours", "tour");
  }

  private void cancelPartsUntil(String part, String status) {
    call("queue.cancel", "tours", ",'alias':'tour','cancel_parts':true");
    await().untilAsserted(() -> assertThat(statuses("legs", part)).containsExactly(status));
  }

  private void redrive(String queue, String payload, String more) {
    String dead = queue + "-dead";
    String request = "{'dead_queue':'%s','ids':['%s']%s}".formatted(dead, id(dead, payload), more);
    Exchange _ = Exchange.of(api, "/v1/queue.redrive", request);
    awaitPayloads(dead);
  }
}
