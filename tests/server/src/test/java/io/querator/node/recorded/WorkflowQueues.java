package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.node.contract.ApiClient;
import java.io.IOException;
import java.net.URI;
import java.util.List;

/// Queues with what version 0.5.0 has added: loops, caught errors, large values, failure handlers
/// and the index of tenants. One version stores them with [#fill], and another continues with
/// [#finish].
public final class WorkflowQueues extends JobCalls {
  private static final String LARGE = "größer 😀 ".repeat(6_000);

  public WorkflowQueues(ApiClient api) {
    super(api);
  }

  /// @param sdk the release whose Java client begins the workflow
  public void fill(Release sdk, URI node) throws IOException, InterruptedException {
    create(PaymentWorker.QUEUE, 1, KEEP);
    produce(PaymentWorker.QUEUE, job("payment", ""));
    PaymentWorker.runReleased(sdk, node);
    fillLoops();
    fillFailureHandlers();
    fillTenants();
    checkStatuses();
  }

  public void finish(URI node) {
    assertAll(
        () -> finishPayment(node),
        this::finishLoops,
        this::finishFailureHandlers,
        this::finishTenants);
  }

  /// Checks the jobs between [#fill] and [#finish], and changes nothing.
  public void checkStatuses() {
    assertThat(statuses(PaymentWorker.QUEUE, "payment")).containsExactly("waiting_for_signal");
    assertThat(statuses("crawls", "crawl")).containsExactly("leased");
    assertThat(statuses("bookings", "failed", "open")).containsExactly("dead", "leased");
    assertThat(history("acme", "")).containsExactly("withdrawn", "disputed", "paid");
  }

  private void finishPayment(URI node) {
    call("queue.signal", PaymentWorker.QUEUE, ",'alias':'payment','name':'settled','value':'17'");

    PaymentWorker.runCurrent(node);

    assertThat(texts(find(PaymentWorker.QUEUE, "payment"), "/status", "/item/result"))
        .containsExactly(
            "completed",
            "declined released, bank released, poll released, poll released, 17, poll current");
  }

  /// One loop has ended, and the other is in its second round, which has a large value.
  private void fillLoops() {
    create("crawls", 1, KEEP);
    start("crawls", "crawl", "");
    crawl("'name':'login','round':1,'value':'trying'");
    crawl("'name':'login','round':2,'value':'done','finished':true");
    crawl("'name':'pages','round':1,'value':'1'");
    crawl("'name':'first','loop':'pages','round':1,'value':'discarded'");
    crawl("'name':'pages','round':2,'value':'2'");
    crawl("'name':'second','loop':'pages','round':2,'value':'%s'".formatted(LARGE));
  }

  private void finishLoops() {
    assertThat(checkpoints("crawls", "crawl"))
        .containsExactly("login=done", "pages=2", "second=" + LARGE);

    crawl("'name':'login','round':3,'value':'too late'");
    crawl("'name':'pages','round':3,'value':'3'");

    assertThat(checkpoints("crawls", "crawl")).containsExactly("login=done", "pages=3");
  }

  private void crawl(String fields) {
    checkpoint("crawls", "crawl", fields);
  }

  /// One job has died, and the job of its final handler is waiting. The other has yet to fail.
  private void fillFailureHandlers() {
    createWithDeadQueue("bookings");
    call("queues.put", "bookings", ",'failure_handlers':[{'kind':'trip','final':true}]");
    start("bookings", "open", ",'kind':'trip'");
    start("bookings", "failed", ",'kind':'trip'");
    checkpoint("bookings", "failed", "'name':'seat','value':'12A'");
    deadLetter("bookings", "failed");
    awaitPayloads("bookings", "open", "failed");
  }

  private void finishFailureHandlers() {
    assertThat(keptByRedrive("awaiting_handler")).isOne();
    JsonNode handler = leaseOne("bookings");
    assertThat(texts(handler, "/kind", "/failed_job/reason", "/failed_job/error"))
        .containsExactly("trip.on_failure", "rejected", "boom");
    String ofFailedJob = ",'id':'%s','of_failed_job':true".formatted(handler.path("id").asText());
    assertThat(call("queue.checkpoints", "bookings", ofFailedJob).findValuesAsText("value"))
        .containsExactly("12A");

    complete("bookings", "failed");
    assertThat(keptByRedrive("undone")).isOne();

    reject("bookings", "open");
    assertThat(leaseOne("bookings").path("kind").asText()).isEqualTo("trip.on_failure");
  }

  private int keptByRedrive(String reason) {
    String request = "{'dead_queue':'bookings-dead','dry_run':true}";
    JsonNode answer = Exchange.withAllFields(api, "/v1/queue.redrive", request).answer();
    return answer.path("kept").path(reason).asInt();
  }

  /// One tenant has a kept job with each outcome.
  private void fillTenants() {
    create("invoices", 1, KEEP);
    for (String alias : List.of("paid", "disputed", "open")) {
      start("invoices", alias, ",'tenant':'acme'");
    }
    start("invoices", "foreign", ",'tenant':'globex'");
    complete("invoices", "paid", "foreign");
    reject("invoices", "disputed");
    produce("invoices", job("withdrawn", ",'tenant':'acme'"));
    assertThat(cancel("invoices", "withdrawn")).isEqualTo("cancelled");
  }

  private void finishTenants() {
    complete("invoices", "open");

    assertThat(history("acme", "completed")).containsExactly("open", "paid");
    assertThat(history("acme", "dead")).containsExactly("disputed");
    assertThat(history("acme", "cancelled")).containsExactly("withdrawn");
    assertThat(history("globex", "")).containsExactly("foreign");
  }

  private List<String> history(String tenant, String outcome) {
    String search = ",'state':'kept','sort':'newest','paged':true,'tenant':'%s','outcome':'%s'";
    return call("storage/items.search", "invoices", search.formatted(tenant, outcome))
        .findValuesAsText("alias");
  }
}
