package io.querator.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.client.QueratorClient;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import io.querator.client.message.StorageItemsRunRequest;
import io.querator.client.task.Job;
import io.querator.client.task.JobState;
import io.querator.client.task.Overlap;
import io.querator.client.task.Task;
import io.querator.client.task.TaskQueue;
import io.querator.client.task.Tasks;
import io.querator.client.work.NewItem;
import io.querator.client.work.Reject;
import io.querator.client.work.SplitOptions;
import io.querator.client.work.Worker;
import io.querator.client.work.WorkerHealth;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Java's tasks and job handles with real nodes.
@Order(2)
@ExtendWith(Nodes.Shared.class)
final class JavaTasksIT {
  record Input(int number) {}

  private final TaskQueue queue =
      TaskQueue.named("tasks-" + UUID.randomUUID()).keep(Duration.ofHours(1));
  private final Task<Input, Integer> echo = queue.task("echo", Input.class, Integer.class);
  private final QueratorClient client;
  @AutoClose private final Tasks tasks;

  JavaTasksIT(Nodes nodes) {
    client = nodes.client();
    tasks = new Tasks(client);
  }

  @Test
  void pausesARetiredScheduleAndResumesItAfterARollback() {
    Task<Input, Integer> yearly = echo.cron("0 0 1 1 *", new Input(0));
    SchedulesListRequest list =
        SchedulesListRequest.newBuilder().setQueueName(queue.name()).build();

    List<Boolean> paused =
        Stream.of(yearly, echo, echo.noCron(), echo, yearly)
            .map(task -> {
              tasks.worker().handle(task, _ -> 0).build().close();
              return client.schedules(list).getItems(0).getPaused();
            })
            .toList();

    assertThat(paused).containsExactly(false, false, true, true, false);
  }

  private Schedule declare(Task<Input, Integer> task) {
    tasks.worker().handle(task, _ -> 0).build().close();
    return client
        .schedules(SchedulesListRequest.newBuilder().setQueueName(queue.name()).build())
        .getItems(0);
  }

  @Test
  void changesOnlyTheOptionsOfAScheduleThatItsTaskDeclares() {
    Task<Input, Integer> daily = echo.every(Duration.ofDays(1), new Input(0));
    client.putSchedule(
        declare(daily).toBuilder().setOverlap("allow").setCatchUp("20s").setJitter("5s").build());

    assertThat(
            Stream.of(
                    daily,
                    echo.noCron(),
                    daily.overlap(Overlap.SKIP),
                    daily.catchUp(Duration.ofSeconds(30)).jitter(Duration.ofSeconds(1)))
                .map(this::declare))
        .map(one ->
            String.join(" ", one.getEvery(), one.getOverlap(), one.getCatchUp(), one.getJitter()))
        .containsExactly(
            "24h0m0s allow 20s 5s",
            "24h0m0s allow 20s 5s",
            "24h0m0s skip 20s 5s",
            "24h0m0s skip 30s 1s");
    assertThat(declare(daily.jitter(Duration.ZERO)).getJitter()).isIn("", "0s");
    assertThatThrownBy(() -> echo.overlap(Overlap.ALLOW)).hasMessageContaining("needs a schedule");
    assertThatThrownBy(() -> echo.every(Duration.ofMillis(10), new Input(0)))
        .hasMessage("every must be at least 1s, but is 10ms");
  }

  private static Worker startInBackground(Tasks tasks, Task<Input, Integer> task) {
    return tasks.worker().handle(task, _ -> 7).declareInBackground().build().start();
  }

  @Test
  void startsAndStopsWithoutANodeAndDeclaresWhenOneAnswers(Nodes nodes) throws Exception {
    try (FaultyProxy proxy = new FaultyProxy(nodes.uri("n1"), Patience.LIMIT);
        QueratorClient behind = QueratorClient.to(proxy.uri());
        Tasks remote = new Tasks(behind)) {
      proxy.setDown(true);
      Worker stopped = startInBackground(remote, echo);
      Patience.await().until(() -> proxy.faults() > 0);
      stopped.close();
      assertThat(stopped.await().completed()).isZero();
      assertThat(stopped.awaitDeclarations(Patience.LIMIT)).isFalse();

      try (Worker worker =
          startInBackground(remote, echo.every(Duration.ofSeconds(1), new Input(0)))) {
        assertThat(worker.awaitDeclarations(Duration.ofMillis(100))).isFalse();
        assertThat(worker.health()).isEqualTo(WorkerHealth.STARTING);

        proxy.setDown(false);

        assertThat(worker.awaitDeclarations(Patience.LIMIT)).isTrue();
        Patience.await().until(() -> worker.summary().completed() > 0);
      } finally {
        tasks.worker().handle(echo.noCron(), _ -> 0).build().close();
      }
    }
  }

  @Test
  void stopsIfANodeRefusesADeclarationInTheBackground() {
    try (Worker worker = startInBackground(tasks, echo.cron("0 0 3 * * *", new Input(0)))) {
      assertThatThrownBy(() -> worker.awaitDeclarations(Patience.LIMIT))
          .hasMessageContaining("cron");
      assertThatThrownBy(worker::await).hasMessageContaining("cron");
      assertThat(worker.health()).isEqualTo(WorkerHealth.STOPPING);
    }
  }

  @Test
  void aTasksOwnLimitReportsTheExpiredLease() {
    Job<Integer> job = tasks.enqueue(echo, new Input(1));
    var lease =
        QueueLeaseRequest.newBuilder()
            .setQueueName(job.queue())
            .setClientId("c")
            .setBatchSize(1)
            .build();
    var retry = QueueRetryRequest.newBuilder().setQueueName(job.queue());
    retry.addItemsBuilder().setId(client.lease(lease).getItems(0).getId()).setError("first");
    client.retry(retry.build());
    client.extend(
        QueueExtendRequest.newBuilder()
            .setQueueName(job.queue())
            .addIds(client.lease(lease).getItems(0).getId())
            .setLeaseTimeout("1ms")
            .setExact(true)
            .build());

    try (Worker _ = tasks.worker().handle(echo.maxAttempts(2), _ -> 0).build().start()) {
      assertThatThrownBy(() -> job.result(Duration.ofMinutes(1)))
          .hasMessageContaining("the lease ran out");
    }
  }

  @Test
  void stopsANestedPartBeforeTheUndo() throws Exception {
    CompletableFuture<Void> started = new CompletableFuture<>();
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    CompletableFuture<Boolean> stoppedFirst = new CompletableFuture<>();
    var leg = queue.task("leg", Input.class, Integer.class);
    var book = queue.task("book", Input.class, Integer.class);
    Worker worker =
        tasks
            .worker()
            .handle(
                book,
                _ -> {
                  started.complete(null);
                  try {
                    return new CompletableFuture<Integer>().get();
                  } finally {
                    stopped.complete(null);
                  }
                })
            .handle(
                echo,
                item -> item.gather("legs", List.of(leg.item(new Input(1))), Integer.class, _ -> 0))
            .handle(
                leg,
                item ->
                    item.gather(
                        "bookings", List.of(book.item(new Input(1))), Integer.class, _ -> 0))
            .onFailureFinal(
                echo,
                (failed, _) -> {
                  failed.cancelParts();
                  stoppedFirst.complete(stopped.isDone());
                })
            .build();
    try (Worker _ = worker.start()) {
      Job<Integer> job = tasks.enqueue(echo, new Input(1));
      started.get(1, TimeUnit.MINUTES);

      client.runItems(
          StorageItemsRunRequest.newBuilder()
              .setQueueName(job.queue())
              .addIds(job.id())
              .setProtectJoins(false)
              .build());

      assertThat(stoppedFirst.get(1, TimeUnit.MINUTES)).isTrue();
    }
  }

  @Test
  void undoesTheStepsOfAJobThatIsCancelledWhileItWaits() throws Exception {
    CompletableFuture<Void> reserved = new CompletableFuture<>();
    Worker worker =
        tasks
            .worker()
            .handle(
                echo,
                item -> {
                  item.once("reserve", Input.class, () -> new Input(7));
                  reserved.complete(null);
                  return item.waitFor("approval", Integer.class);
                })
            .onFailureFinal(
                echo,
                (failed, item) ->
                    item.setResult(
                        List.of(
                                failed.id(),
                                failed.reason(),
                                failed.error(),
                                failed.payload().number(),
                                failed.saved("reserve", Input.class).orElseThrow().number())
                            .toString()))
            .build();
    try (Worker _ = worker.start()) {
      Job<Integer> job = tasks.enqueue(echo, new Input(1));
      reserved.get(1, TimeUnit.MINUTES);

      job.cancel("too late");

      assertThatThrownBy(() -> job.result(Duration.ofMinutes(1))).hasMessageContaining("too late");
      Job<String> handler =
          tasks.job(
              queue.task("echo.on_failure", Input.class, String.class),
              job.status().item().getHandlerJob());
      assertThat(handler.result(Duration.ofMinutes(1)))
          .isEqualTo("[" + job.id() + ", CANCELLED, too late, 1, 7]");
    }
  }

  @Test
  void waitsForAnAliasThatArrivesLaterAndReschedulesItsJob() throws Exception {
    Task<Input, Integer> yearly =
        echo.maxAttempts(3).cron("0 0 1 1 *", ZoneId.of("Europe/Berlin"), new Input(0));
    try (Worker _ =
        tasks.worker().handle(yearly, item -> item.payload().number()).build().start()) {
      Job<Integer> job = tasks.jobByAlias(echo, "late");
      FutureTask<Integer> result = new FutureTask<>(() -> job.result(Patience.LIMIT));
      Thread.startVirtualThread(result);
      assertThat(job.status().state()).isEqualTo(JobState.GONE);

      String id =
          tasks
              .enqueue(
                  echo.using(item -> item.alias("late").delay(Duration.ofHours(1))), new Input(7))
              .id();

      assertThat(job.id()).isEqualTo(id);
      assertThat(job.reschedule(Duration.ZERO)).isTrue();
      assertThat(result.get()).isEqualTo(7);
      assertThat(job.cancel().state()).isEqualTo(JobState.COMPLETED);
    }
  }

  @Test
  void listsADeadPartAndFinishesAfterItsRedrive() throws Exception {
    Task<Input, String> all = queue.task("all", Input.class, String.class);
    List<NewItem> parts = List.of(echo.item(new Input(1)), echo.item(new Input(2)));
    AtomicBoolean fixed = new AtomicBoolean();
    Job<String> job = tasks.enqueue(all, new Input(0));
    Worker worker =
        tasks
            .worker()
            .handle(
                all,
                item ->
                    item.gather(
                        "parts",
                        parts,
                        SplitOptions.DEFAULTS.requireSuccess(),
                        String.class,
                        ended -> echo.results(ended).toString()))
            .handle(
                echo,
                item -> {
                  if (item.payload().number() == 2 && !fixed.get()) {
                    throw new Reject("a bug");
                  }
                  return item.payload().number();
                })
            .build()
            .start();

    try (worker) {
      QueuePart dead =
          Patience.await()
              .until(
                  () -> job.openParts().getItemsList(),
                  open -> open.size() == 1 && open.getFirst().getError().equals("a bug"))
              .getFirst();
      fixed.set(true);
      new Submitted(client, dead.getQueueName(), dead.getOrigin())
          .redrive(QueueRedriveRequest.newBuilder());

      assertThat(job.result(Patience.LIMIT)).isEqualTo("[1, 2]");
    }
  }

  @Test
  void replacesOnlyJobsOfTheSameTaskInAQueueWithoutKeep() {
    TaskQueue plain = TaskQueue.named(queue.name());
    Task<Input, Void> charge = plain.task("charge", Input.class).using(item -> item.group("g"));
    Task<Input, Void> reindex =
        plain.task("reindex", Input.class).using(item -> item.group("g").replace());

    List<Job<Void>> jobs =
        Stream.of(charge, reindex, reindex).map(task -> tasks.enqueue(task, new Input(1))).toList();

    assertThat(jobs)
        .map(job -> job.status().state())
        .containsExactly(JobState.WAITING, JobState.GONE, JobState.WAITING);
  }
}
