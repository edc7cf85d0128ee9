package io.querator.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import io.querator.client.QueratorClient;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.task.Job;
import io.querator.client.task.JobState;
import io.querator.client.task.Task;
import io.querator.client.task.TaskQueue;
import io.querator.client.task.Tasks;
import io.querator.client.work.GiveBack;
import io.querator.client.work.Handler;
import io.querator.client.work.Item;
import io.querator.client.work.LocalNode;
import io.querator.client.work.Reject;
import io.querator.client.work.StepFailure;
import io.querator.client.work.StepOptions;
import io.querator.client.work.Worker;
import io.querator.storage.embedded.EmbeddedPostgres;
import jakarta.persistence.Basic;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.slf4j.LoggerFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;

/// Java's steps with Spring's `RestClient`, JDBC and JPA, on a real node and a real database.
@Execution(ExecutionMode.SAME_THREAD)
final class JavaLibrariesIT {
  private static final String TOKEN = "token-" + UUID.randomUUID();
  private static final String BODY = "{\"error\":\"card_declined\"}";

  @TempDir private static Path directory;
  @AutoClose private static LocalNode node;
  @AutoClose private static QueratorClient client;
  @AutoClose private static LocalServer bank;

  @AutoClose("stop")
  private static EmbeddedPostgres postgres;

  @AutoClose private static EntityManagerFactory entityManagers;
  @AutoClose private static Tasks tasks;
  private static JdbcTemplate jdbc;
  private static EntityManager entities;
  private static TransactionTemplate transactions;

  private final TaskQueue queue =
      TaskQueue.named("shop-" + UUID.randomUUID())
          .keep(Duration.ofHours(1))
          .settings(settings -> settings.setRetryDelay("10ms").setMaxAttempts(2));
  private final Task<Purchase, Void> order = queue.task("order", Purchase.class);
  private final List<Object> seen = new CopyOnWriteArrayList<>();

  record Purchase(int id) {}

  record Renamed(int number) {}

  @Entity(name = "account")
  static class Account {
    @Id long id;
    @Basic int balance;
  }

  @BeforeAll
  static void start() throws Exception {
    node = LocalNode.start(Nodes.command(directory));
    client = QueratorClient.to(node.uri());
    tasks = new Tasks(client);
    bank =
        new LocalServer(
            "/",
            exchange -> {
              exchange.getResponseHeaders().set("Set-Cookie", TOKEN);
              LocalServer.answer(exchange, 402, "application/json", BODY.getBytes(UTF_8));
            });
    postgres = EmbeddedPostgres.start(directory.resolve("postgres"), _ -> {});
    DriverManagerDataSource database =
        new DriverManagerDataSource(postgres.jdbcUrl(), postgres.user(), postgres.password());
    jdbc = new JdbcTemplate(database);
    jdbc.execute("CREATE TABLE account (id BIGINT PRIMARY KEY, balance INT)");
    jdbc.execute("INSERT INTO account (id, balance) VALUES (1, 1000)");
    LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
    jpa.setDataSource(database);
    jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    jpa.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName()));
    jpa.afterPropertiesSet();
    entityManagers = requireNonNull(jpa.getObject());
    entities = SharedEntityManagerCreator.createSharedEntityManager(entityManagers);
    transactions = new TransactionTemplate(new JpaTransactionManager(entityManagers));
  }

  private static void charge() {
    RestClient.builder()
        .requestFactory(new JdkClientHttpRequestFactory())
        .build()
        .post()
        .uri(bank.uri() + "/charges?key=" + TOKEN)
        .header("Authorization", "Bearer " + TOKEN)
        .retrieve()
        .toBodilessEntity();
  }

  private static void insertAgain() {
    jdbc.update("INSERT INTO account (id, balance) VALUES (1, 0)");
  }

  private static Worker start(Tasks mode, Task<Purchase, Void> task, Handler<Purchase> handler) {
    return mode.worker().handleVoid(task, handler).build().start();
  }

  private static Job<Void> run(Tasks mode, Task<Purchase, Void> task, Handler<Purchase> handler) {
    Job<Void> job = mode.enqueue(task, new Purchase(1));
    try (Worker _ = start(mode, task, handler)) {
      Patience.await()
          .until(() -> job.status().state(), Set.of(JobState.COMPLETED, JobState.DEAD)::contains);
    }
    return job;
  }

  private static String checkpoints(Job<?> job) {
    return client
        .checkpoints(
            QueueCheckpointsRequest.newBuilder().setQueueName(job.queue()).setId(job.id()).build())
        .getItemsList()
        .stream()
        .map(Checkpoint::getValue)
        .collect(Collectors.joining("\n"));
  }

  /// Starts the handler again, so that what it has seen so far is replayed.
  private static void replay(Item<?> item) {
    if (item.saved("replayed", Boolean.class).isEmpty()) {
      item.save("replayed", true);
      throw new GiveBack();
    }
  }

  private StepFailure failureOf(Task<Purchase, Void> task, Item.Action action) {
    seen.clear();
    run(
        tasks,
        task,
        item -> {
          try {
            item.once("step", StepOptions.attempts(3), action);
          } catch (Reject e) {
            seen.add(e.failure().orElseThrow());
          }
          replay(item);
        });
    assertThat(seen).hasSize(2).containsOnly(seen.getFirst());
    return (StepFailure) seen.getFirst();
  }

  @Test
  void shipsNothingAfterACaughtErrorAndRevealsNoToken() {
    ListAppender<ILoggingEvent> capture = new ListAppender<>();
    capture.start();
    Logger logger = (Logger) LoggerFactory.getLogger(Worker.class.getPackageName());
    logger.addAppender(capture);
    Job<Void> job;
    try {
      job =
          run(
              tasks,
              order,
              item -> {
                try {
                  item.once("charge", JavaLibrariesIT::charge);
                } catch (HttpClientErrorException e) {
                  seen.add(e.getStatusCode().value());
                }
                item.once("ship", () -> seen.add("ship"));
              });
    } finally {
      logger.detachAppender(capture);
    }
    String log =
        capture.list.stream()
            .map(event -> event + ThrowableProxyUtil.asString(event.getThrowableProxy()))
            .collect(Collectors.joining());

    assertThat(seen).containsExactly(402, 402);
    assertThat(List.of(log, job.status().item().getError(), checkpoints(job)))
        .allSatisfy(text ->
            assertThat(text).contains("HttpClientErrorException: 402").doesNotContain(TOKEN));
  }

  @Test
  void describesAnHttpErrorWithItsBodyOnlyOnRequest() {
    assertThat(failureOf(order, JavaLibrariesIT::charge))
        .isEqualTo(
            new StepFailure("HttpClientErrorException", "402 Payment Required", 402, null, null));
    assertThat(failureOf(order.failureBody(), JavaLibrariesIT::charge).body()).isEqualTo(BODY);
  }

  @Test
  void describesDatabaseErrorsByTheirSqlState() {
    Account duplicate = new Account();
    duplicate.id = 1;

    assertThat(failureOf(order, JavaLibrariesIT::insertAgain).code()).isEqualTo("23505");
    assertThat(
            failureOf(
                    order,
                    () -> transactions.executeWithoutResult(_ -> entities.persist(duplicate)))
                .code())
        .isEqualTo("23505");
  }

  @Test
  void refusesAnEntityWithoutGetters() {
    Job<Void> job =
        run(
            tasks,
            order,
            item ->
                seen.add(item.once("load", Account.class, () -> entities.find(Account.class, 1L))));

    assertThat(job.status().item().getError()).contains("value.id would not arrive as it was sent");
    assertThat(seen).isEmpty();
  }

  @Test
  void allowsATransactionInAStepButNoStepInATransaction() {
    Runnable debit = () -> entities.find(Account.class, 1L).balance -= 100;

    Job<Void> job =
        run(
            tasks,
            order,
            item -> {
              item.once("right", () -> transactions.executeWithoutResult(_ -> debit.run()));
              transactions.executeWithoutResult(_ -> item.onceUnchecked("wrong", debit::run));
            });

    assertThat(job.status().item().getError()).contains("move the transaction into the step");
    assertThat(entities.find(Account.class, 1L).balance).isEqualTo(900);
  }

  @Test
  void keepsAJobWithARenamedFieldUntilTheRollback() throws Exception {
    tasks.enqueue(order.using(item -> item.alias("order-1")), new Purchase(1));
    Job<Void> job = tasks.jobByAlias(order, "order-1");
    Handler<Purchase> original =
        item -> {
          Purchase copy = item.once("copy", Purchase.class, item::payload);
          item.waitFor("go", Boolean.class);
          seen.add(copy);
        };
    try (Worker _ = start(tasks, order, original)) {
      Patience.await().until(job::awaitedSignals, List.of("go")::equals);
    }
    job.signal("go", true);

    try (Worker _ =
        start(
            tasks,
            order,
            item -> seen.add(item.once("copy", Renamed.class, () -> new Renamed(1))))) {
      Patience.await().until(() -> checkpoints(job).contains("the field 'id' is unknown"));
    }
    assertThatThrownBy(tasks.jobByAlias(queue.task("purge", Purchase.class), "order-1")::cancel)
        .hasMessageContaining("'order', not 'purge'");
    job.reschedule(Duration.ZERO);
    try (Worker _ = start(tasks, order, original)) {
      job.result(Patience.LIMIT);
    }

    assertThat(seen).containsExactly(new Purchase(1));
  }
}
