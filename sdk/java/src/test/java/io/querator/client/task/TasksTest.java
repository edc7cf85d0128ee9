package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.client.Call;
import io.querator.client.message.Push;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.work.Ending;
import io.querator.client.work.FakeNode;
import io.querator.client.work.FakeQueue;
import io.querator.client.work.NewItem;
import io.querator.client.work.Producer;
import io.querator.client.work.Results;
import io.querator.client.work.RetryLater;
import io.querator.client.work.Worker;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class TasksTest {
  record Order(int number) {}

  record Invoice(int cents) {}

  private static final TaskQueue SHOP = TaskQueue.named("shop").keep(Duration.ofDays(1));
  private static final Task<Order, Invoice> INVOICE =
      SHOP.task("invoice", Order.class, Invoice.class);
  private static final Task<Order, Void> MAIL = SHOP.task("mail", Order.class);
  private static final Order ORDER = new Order(17);

  @AutoClose private final FakeNode node = new FakeNode();
  @AutoClose private final Tasks tasks = new Tasks(node.client());

  private Worker invoicing() {
    return tasks
        .worker()
        .handle(INVOICE, item -> new Invoice(100 * item.payload().number()))
        .build();
  }

  @Test
  void createsAMissingQueueOnceAndReturnsTypedResults() throws Exception {
    Job<Invoice> first = tasks.enqueueAsync(INVOICE, ORDER).get();
    List<Job<Invoice>> more = tasks.enqueueAll(INVOICE, List.of(new Order(1), new Order(2)));
    assertThat(node.requests(Call.QUEUES_PUT))
        .map(QueuesPutRequest::getCreateOnly)
        .containsExactly(true);

    node.run(invoicing());

    assertThat(first.result(Duration.ZERO)).isEqualTo(new Invoice(1700));
    assertThat(tasks.job(INVOICE, more.getLast().id()).result(Duration.ZERO))
        .isEqualTo(new Invoice(200));
    assertThat(node.requests(Call.QUEUE_PRODUCE)).hasSize(2);
  }

  @Test
  void leavesAnUnknownKindToANewerWorker() throws Exception {
    Job<Void> job = tasks.enqueue(MAIL, ORDER);

    assertThat(node.run(invoicing())).map(Ending::kind).containsExactly(Ending.Kind.RELEASED);
    node.run(tasks.worker().handleVoid(MAIL, item -> assertThat(item.attempts()).isOne()).build());

    assertThat(job.result(Duration.ZERO)).isNull();
  }

  @Test
  void rejectsTheLastFailedAttempt() {
    Job<Void> job = tasks.enqueue(MAIL, ORDER);
    Worker worker =
        tasks
            .worker()
            .handleVoid(
                MAIL.maxAttempts(2),
                _ -> {
                  throw new RetryLater("mailbox full");
                })
            .build();

    assertThat(node.run(worker))
        .map(Ending::kind)
        .containsExactly(Ending.Kind.RETRIED, Ending.Kind.REJECTED);
    assertThatThrownBy(() -> job.result(Duration.ZERO))
        .isExactlyInstanceOf(Results.DeadException.class)
        .hasMessageEndingWith("mailbox full");
  }

  @Test
  void refusesContradictoryDefinitionsAtTheStart() {
    TaskWorkerBuilder worker = tasks.worker().handleVoid(MAIL.maxAttempts(11), _ -> {});

    assertThatThrownBy(worker::build).hasMessageContaining("the queue allows only 10");
    assertThatThrownBy(() -> worker.handleVoid(MAIL, _ -> {}))
        .hasMessageContaining("defined twice");
    assertThatThrownBy(
            () -> worker.handleVoid(TaskQueue.named("shop").task("other", Order.class), _ -> {}))
        .hasMessageContaining("other queue settings");
  }

  @Test
  void declaresSchedules() {
    Worker _ = tasks.worker().handleVoid(MAIL.cron("0 3 * * *", ORDER), _ -> {}).build();

    assertThat(node.requests(Call.SCHEDULES_PUT))
        .map(put ->
            put.getName() + " " + put.getCron() + " " + put.getItem().getBytes().toStringUtf8())
        .containsExactly("mail 0 3 * * * {\"number\":17}");
  }

  @Test
  void neverReplacesAJobOfAnotherTask() {
    UnaryOperator<NewItem> replacing = job -> job.group("customer").replace();

    List<Job<?>> jobs =
        List.of(
            tasks.enqueue(INVOICE.using(job -> job.group("customer")), ORDER),
            tasks.enqueue(MAIL.using(replacing), ORDER),
            tasks.enqueue(MAIL.using(replacing), ORDER));

    assertThat(jobs)
        .map(job -> job.status().state())
        .containsExactly(JobState.WAITING, JobState.GONE, JobState.WAITING);
  }

  @Test
  void findsAJobFromTheOutboxByItsAlias() throws Exception {
    Worker worker = invoicing();
    Job<Invoice> job = tasks.jobByAlias(INVOICE, "order-17");
    assertThatThrownBy(() -> job.result(Duration.ZERO)).isInstanceOf(Results.GoneException.class);

    String id = node.insert(INVOICE.using(item -> item.alias("order-17")).outboxRow(ORDER)).id();
    node.run(worker);

    assertThat(job.id()).isEqualTo(id);
    assertThat(job.result(Duration.ZERO)).isEqualTo(new Invoice(1700));
  }

  @Test
  void findsAJobByTheAliasOfItsDuplicate() {
    Job<Invoice> job = tasks.enqueue(INVOICE.using(item -> item.uniqueKey("k")), ORDER);

    tasks.enqueue(INVOICE.using(item -> item.uniqueKey("k").alias("again")), ORDER);

    assertThat(tasks.jobByAlias(INVOICE, "again").id()).isEqualTo(job.id());
    Job<Invoice> newer = tasks.enqueue(INVOICE.using(item -> item.alias("again")), ORDER);
    tasks.enqueue(INVOICE.using(item -> item.uniqueKey("k").alias("again")), ORDER);
    assertThat(tasks.jobByAlias(INVOICE, "again").id()).isEqualTo(newer.id());
  }

  @Test
  void reschedulesAndCancels() {
    Job<Invoice> job = tasks.enqueue(INVOICE, ORDER);

    assertThat(job.reschedule(Duration.ofHours(2))).isTrue();
    assertThat(node.runFor(Duration.ofHours(1), invoicing())).isEmpty();
    assertThat(job.cancel("too late").state()).isEqualTo(JobState.CANCELLED);

    assertThat(node.run(invoicing())).isEmpty();
    assertThatThrownBy(() -> job.result(Duration.ZERO))
        .isInstanceOf(Results.JobCancelledException.class)
        .hasMessageEndingWith("was cancelled: too late");
    assertThat(tasks.job(INVOICE, "unknown").cancel().state()).isEqualTo(JobState.GONE);
  }

  @Test
  void fakeRunsStartUpCodeAndRefusesWhatANodeRefuses() {
    node.client().putQueue("hooks");
    node.client().putPush(Push.newBuilder().setQueueName("hooks").build());

    try (Producer misspelt = Producer.to(node.client(), "hoks")) {
      assertThatThrownBy(() -> misspelt.produce(NewItem.text("")))
          .asString()
          .contains("did you mean 'hooks'?");
    }
    assertThatThrownBy(() -> node.queue("hooks").produce(NewItem.text("").alias("a")))
        .hasMessageContaining("keep");
    assertThat(
            FakeQueue.runItem(item -> item.setResult(item.payload()), "x".repeat(100_000)).error())
        .contains("at most 65536 bytes");
  }
}
