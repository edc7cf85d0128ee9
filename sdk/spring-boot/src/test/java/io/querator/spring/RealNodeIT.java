package io.querator.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.task.Job;
import io.querator.client.task.JobState;
import io.querator.client.task.TaskQueue;
import io.querator.client.work.Worker;
import io.querator.storage.TestPostgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/// Applications with a real node. The [Shop] starts and takes purchases before that node does.
final class RealNodeIT {
  @TempDir private static Path directory;
  @AutoClose private static final TestNode NODE = new TestNode();
  @AutoClose private static ConfigurableApplicationContext shop;

  private final ApplicationContextRunner application =
      Applications.PLAIN.withPropertyValues(
          NODE.urlProperty(), "querator.queue=" + UUID.randomUUID());

  @BeforeAll
  static void sellWithoutANodeAndThenStartIt() throws Exception {
    TestPostgres.Database database = TestNode.databaseWithOutbox();
    shop =
        new SpringApplicationBuilder(Shop.class)
            .properties(
                NODE.urlProperty(),
                "querator.outbox.enabled=true",
                "spring.jpa.hibernate.ddl-auto=create-only",
                "spring.datasource.url=" + database.jdbcUrl(),
                "spring.datasource.username=" + database.user(),
                "spring.datasource.password=" + database.password())
            .run();
    assertThat(health(shop)).isEqualTo("UNKNOWN");
    shop.getBean(Shop.class).place(1, true);
    assertThatThrownBy(() -> shop.getBean(Shop.class).place(2, false)).hasMessage("declined");
    shop.getBean(Shop.class).place(3, true);
    shop.getBean(JdbcTemplate.class)
        .execute("INSERT INTO purchase (id, receipted) VALUES (4, false)");
    shop.getBean(Jobs.class).enqueue(Shop.Receipt.of(4));
    assertThat(query("SELECT payload FROM querator_outbox ORDER BY id"))
        .containsExactly("{\"purchase\":1}", "{\"purchase\":3}", "{\"purchase\":4}");

    NODE.start(directory, database);
    await().until(() -> health(shop).equals("UP"));
  }

  private static String health(ApplicationContext context) {
    return requireNonNull(
            context.getBean("queratorHealthIndicator", HealthIndicator.class).health())
        .getStatus()
        .getCode();
  }

  private static List<String> query(String sql) {
    return shop.getBean(JdbcTemplate.class).queryForList(sql, String.class);
  }

  @Test
  void theCommittedPurchasesGetTheirReceipts() {
    await()
        .untilAsserted(() ->
            assertThat(query("SELECT id FROM purchase WHERE receipted"))
                .containsExactlyInAnyOrder("1", "3", "4"));
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void warnsOfAnOutboxThatNoNodeReads(CapturedOutput log) {
    DataSource database = shop.getBean(DataSource.class);
    new JdbcTemplate(database).execute("CREATE TABLE unread (LIKE querator_outbox)");

    shop.getBean(Outbox.class).checkReader(shop.getBean(QueratorClient.class));
    application
        .withBean(DataSource.class, () -> new DelegatingDataSource(database))
        .withPropertyValues("querator.outbox.enabled=true", "querator.outbox.table=unread")
        .run(_ -> await().until(() -> log.getAll().contains("outbox table unread")));

    assertThat(log).containsOnlyOnce("no node reads");
  }

  @Test
  void rejectsAStepInsideATransaction() {
    Jobs jobs = shop.getBean(Jobs.class);

    jobs.enqueue(new Shop.Refund(), job -> job.alias("refund"));

    assertThatThrownBy(
            () -> jobs.byAlias(Shop.Refund.class, "refund").result(Duration.ofMinutes(1)))
        .hasMessageContaining("move the transaction into the step");
  }

  @Test
  void runsTheJobOfAServiceThatIsCalledAfterTheCommit() throws Exception {
    TransactionTemplate transaction = shop.getBean(TransactionTemplate.class);
    Jobs jobs = shop.getBean(Jobs.class);
    var listener =
        new TransactionSynchronization() {
          @Override
          public void afterCompletion(int status) {
            transaction.executeWithoutResult(
                _ -> jobs.enqueue(Shop.Receipt.of(1), job -> job.alias("late")));
          }
        };

    transaction.executeWithoutResult(
        _ -> TransactionSynchronizationManager.registerSynchronization(listener));

    Job<Void> job = jobs.byAlias(Shop.Receipt.class, "late");
    job.result(Duration.ofMinutes(1));
    assertThat(job.status().state()).isEqualTo(JobState.COMPLETED);
  }

  @Test
  void aRefusalOfANodeReachesTheCallerInsteadOfTheOutbox() {
    shop.getBean(QueratorClient.class)
        .putQueue(QueuesPutRequest.newBuilder().setQueueName("forgetful").build());
    var task = TaskQueue.named("forgetful").keep(Duration.ofHours(1)).task("ping", Ping.class);

    application
        .withBean(DataSource.class, () -> new DelegatingDataSource(shop.getBean(DataSource.class)))
        .withPropertyValues("querator.outbox.enabled=true")
        .run(context ->
            assertThatThrownBy(() ->
                    context
                        .getBean(Jobs.class)
                        .enqueueTask(task.using(job -> job.alias("ping")), new Ping(1)))
                .isInstanceOf(QueratorException.class)
                .hasMessageContaining("keep"));
  }

  record Ping(int number) {}

  record Click(int number) {}

  static class Clicks {
    final List<List<Click>> batches = new CopyOnWriteArrayList<>();

    @OnJob(value = "click", queue = "clicks", batchSize = 3, batchWait = "5m")
    void store(List<Click> clicks) {
      batches.add(clicks);
    }
  }

  @Test
  void runsABatchWorkerBesideTheWorkerForSingleJobs() {
    application
        .withUserConfiguration(Clicks.class, Events.class)
        .run(context -> {
          List.of(new Click(1), new Click(2), new Ping(1), new Click(3))
              .forEach(context.getBean(Jobs.class)::enqueue);

          await().until(() -> !context.getBean(Events.class).heard.isEmpty());
          await().until(() -> !context.getBean(Clicks.class).batches.isEmpty());
          assertThat(context.getBean(Clicks.class).batches)
              .containsExactly(List.of(new Click(1), new Click(2), new Click(3)));
        });
  }

  static class Events {
    final List<Ping> heard = new CopyOnWriteArrayList<>();
    private final ApplicationEventPublisher publisher;

    Events(ApplicationEventPublisher publisher) {
      this.publisher = publisher;
    }

    @OnJob(value = "ping", maxAttempts = 3)
    void publish(Ping ping) {
      publisher.publishEvent(ping);
    }

    @EventListener
    void hear(Ping ping) {
      heard.add(ping);
    }
  }

  @Test
  void jobsThatWaitAtTheStartReachEventListeners() {
    ApplicationContextRunner events = application.withUserConfiguration(Events.class);
    events
        .withPropertyValues("querator.worker.enabled=false")
        .run(context ->
            IntStream.range(0, 50)
                .mapToObj(Ping::new)
                .forEach(context.getBean(Jobs.class)::enqueue));

    events.run(context ->
        await().untilAsserted(() -> assertThat(context.getBean(Events.class).heard).hasSize(50)));
  }

  @Test
  void worksAgainAfterTheContextHasBeenStopped() {
    application
        .withUserConfiguration(Events.class)
        .run(context -> {
          context.stop();
          context.getBean(Jobs.class).enqueue(new Ping(1));
          context.start();

          await().until(() -> context.getBean(Events.class).heard.size() == 1);
        });
  }

  @Test
  void leavesTheKeepThatAnOperatorHasChosen() {
    QueratorClient client = shop.getBean(QueratorClient.class);
    client.putQueue(QueuesPutRequest.newBuilder().setQueueName("archive").setKeep("2160h").build());
    QueuesInfoRequest info = QueuesInfoRequest.newBuilder().setQueueName("archive").build();

    application
        .withUserConfiguration(Events.class)
        .withPropertyValues("querator.queue=archive", "querator.queues.archive.max-attempts=77")
        .run(_ -> await().until(() -> client.queueInfo(info).getMaxAttempts() == 77));

    assertThat(client.queueInfo(info).getKeep()).isEqualTo("2160h0m0s");
  }

  @Test
  void reportsAQueueThatAllowsTooFewAttempts() {
    shop.getBean(QueratorClient.class)
        .putQueue(QueuesPutRequest.newBuilder().setQueueName("few").setMaxAttempts(2).build());

    application
        .withUserConfiguration(Events.class)
        .withPropertyValues("querator.queue=few")
        .run(context -> {
          if (context.getStartupFailure() == null) {
            // On a slow machine, the node answers only after the start.
            await().until(() -> health(context).equals("DOWN"));
          } else {
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("task 'ping' of queue 'few' has maxAttempts 3");
          }
        });
  }

  static class Sweeper implements WorkerCustomizer, DisposableBean {
    final List<String> log = new CopyOnWriteArrayList<>();
    private final CountDownLatch stopping = new CountDownLatch(1);

    @OnJob(value = "sweep", cron = "* * * * * *")
    void sweep() throws InterruptedException {
      log.add("started");
      stopping.await();
      log.add("finished");
    }

    @Override
    public void customize(Worker.Builder worker) {
      worker.onStopping(stopping::countDown);
    }

    @Override
    public void destroy() {
      log.add("destroyed");
    }
  }

  @Test
  void finishesAScheduledJobBeforeItsBeanIsDestroyed() {
    Sweeper sweeper = new Sweeper();

    application
        .withBean(Sweeper.class, () -> sweeper)
        .run(_ -> await().until(() -> !sweeper.log.isEmpty()));

    assertThat(sweeper.log).containsExactly("started", "finished", "destroyed");
  }
}
