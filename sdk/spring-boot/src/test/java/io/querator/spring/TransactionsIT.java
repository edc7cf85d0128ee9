package io.querator.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.querator.client.task.Tasks;
import io.querator.client.work.FakeNode;
import io.querator.spring.Shop.Receipt;
import io.querator.storage.TestPostgres;
import jakarta.transaction.Status;
import jakarta.transaction.UserTransaction;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/// Transactions of a real PostgreSQL, with and without the outbox, and a fake node.
final class TransactionsIT {
  @AutoClose private static final HikariDataSource POOL = new HikariDataSource();

  private final TransactionTemplate transaction =
      new TransactionTemplate(new DataSourceTransactionManager(POOL));

  @EnableTransactionManagement
  static class Receipts {
    final List<Long> sent = new ArrayList<>();
    private final Jobs jobs;

    Receipts(Jobs jobs) {
      this.jobs = jobs;
    }

    @OnJob("receipt")
    void send(Receipt receipt) {
      sent.add(receipt.getPurchase());
    }

    @TransactionalEventListener
    void committed(Receipt receipt) {
      jobs.enqueue(receipt);
    }

    @TransactionalEventListener
    void call(Runnable service) {
      service.run();
    }
  }

  @BeforeAll
  static void connect() throws Exception {
    TestPostgres.Database database = TestNode.databaseWithOutbox();
    POOL.setJdbcUrl(database.jdbcUrl());
    POOL.setUsername(database.user());
    POOL.setPassword(database.password());
    POOL.setMaximumPoolSize(2);
    // Such a pool discards every row that nobody commits.
    POOL.setAutoCommit(false);
  }

  private static void assertSends(
      boolean outbox, List<Long> expected, ContextConsumer<ApplicationContext> action) {
    Applications.FAKED
        .withUserConfiguration(Receipts.class)
        .withBean(DataSource.class, () -> POOL, bean -> bean.setDestroyMethodName(""))
        .withBean(PlatformTransactionManager.class, () -> new DataSourceTransactionManager(POOL))
        .withPropertyValues("querator.outbox.enabled=" + outbox)
        .run(context -> {
          action.accept(context);
          context.getBean(FakeWorker.class).run();
          assertThat(context.getBean(Receipts.class).sent)
              .containsExactlyInAnyOrderElementsOf(expected);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void sendsThePayloadAsItWasAtTheCallAndOnlyAfterACommit(boolean outbox) {
    assertSends(
        outbox,
        List.of(1L),
        context -> {
          Receipt receipt = Receipt.of(1);
          transaction.executeWithoutResult(_ -> {
            context.getBean(Jobs.class).enqueue(receipt);
            receipt.setPurchase(2);
            assertThat(context.getBean(FakeNode.class).queue("jobs").items()).isEmpty();
          });
          transaction.executeWithoutResult(status -> {
            context.getBean(Jobs.class).enqueue(receipt);
            status.setRollbackOnly();
          });
        });
  }

  @ParameterizedTest
  @CsvSource({"true, NESTED", "false, NESTED", "true, REQUIRES_NEW", "false, REQUIRES_NEW"})
  void dropsOnlyTheJobsOfAnInnerRollback(boolean outbox, String propagation) {
    var inner = new TransactionTemplate(new DataSourceTransactionManager(POOL));
    inner.setPropagationBehaviorName("PROPAGATION_" + propagation);

    assertSends(
        outbox,
        List.of(1L, 2L),
        context ->
            transaction.executeWithoutResult(_ -> {
              Jobs jobs = context.getBean(Jobs.class);
              jobs.enqueue(Receipt.of(1));
              inner.executeWithoutResult(_ -> jobs.enqueue(Receipt.of(2)));
              inner.executeWithoutResult(status -> {
                jobs.enqueue(Receipt.of(3));
                status.setRollbackOnly();
              });
            }));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void keepsTheJobsOfCallbacksAroundTheCommit(boolean outbox) {
    assertSends(
        outbox,
        List.of(1L, 2L, 3L),
        context ->
            transaction.executeWithoutResult(_ -> {
              context.publishEvent(Receipt.of(3));
              TransactionSynchronizationManager.registerSynchronization(
                  new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                      context.getBean(Jobs.class).enqueue(Receipt.of(1));
                    }

                    @Override
                    public void afterCommit() {
                      context.getBean(Jobs.class).enqueue(Receipt.of(2));
                    }
                  });
            }));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void refusesAnInvalidJobAtTheCall(boolean outbox) {
    assertSends(
        outbox,
        List.of(),
        context ->
            transaction.executeWithoutResult(_ ->
                assertThatThrownBy(() ->
                        context
                            .getBean(Jobs.class)
                            .enqueue(Receipt.of(1), job -> job.tenant("x".repeat(501))))
                    .hasMessageContaining("tenant")));
  }

  @Test
  void theOutboxRefusesATransactionOfAnotherDataSource() {
    var other =
        new TransactionTemplate(
            new DataSourceTransactionManager(
                new DriverManagerDataSource(
                    POOL.getJdbcUrl(), POOL.getUsername(), POOL.getPassword())));

    assertSends(
        true,
        List.of(),
        context ->
            other.executeWithoutResult(_ ->
                assertThatThrownBy(() -> context.getBean(Jobs.class).enqueue(Receipt.of(1)))
                    .hasMessageContaining("primary DataSource")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void runsTheJobOfAServiceThatAListenerCalls(boolean outbox) {
    assertSends(
        outbox,
        List.of(1L),
        context -> {
          Jobs jobs = context.getBean(Jobs.class);
          var managed = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
          Runnable service = () -> managed.executeWithoutResult(_ -> jobs.enqueue(Receipt.of(1)));

          managed.executeWithoutResult(_ -> context.publishEvent(service));

          assertThat(jobs.lost()).isZero();
        });
  }

  /// A JTA manager turns off auto-commit for the connections that it enlists.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theOutboxJoinsOnlyAnEnlistedConnectionOfAJtaTransaction(boolean enlisted) {
    DataSource database =
        enlisted
            ? new DelegatingDataSource(POOL)
            : new DriverManagerDataSource(
                POOL.getJdbcUrl(), POOL.getUsername(), POOL.getPassword());
    var idle =
        (UserTransaction)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {UserTransaction.class},
                (_, method, _) ->
                    method.getName().equals("toString") ? "idle" : Status.STATUS_NO_TRANSACTION);
    var jta = new JtaTransactionManager(idle);
    var jdbc = new JdbcTemplate(database);
    String count = "SELECT count(*) FROM querator_outbox";

    Applications.FAKED
        .withUserConfiguration(Receipts.class)
        .withBean(DataSource.class, () -> database)
        .withBean(JtaTransactionManager.class, () -> jta)
        .withPropertyValues("querator.outbox.enabled=true")
        .run(context ->
            new TransactionTemplate(jta)
                .executeWithoutResult(status -> {
                  assertThat(jdbc.queryForObject(count, Long.class)).isZero();
                  Jobs jobs = context.getBean(Jobs.class);
                  if (enlisted) {
                    jobs.enqueue(Receipt.of(1));
                    assertThat(jdbc.queryForObject(count, Long.class)).isOne();
                  } else {
                    assertThatThrownBy(() -> jobs.enqueue(Receipt.of(1)))
                        .hasMessageContaining("cannot join");
                  }
                  status.setRollbackOnly();
                }));
  }

  @Test
  void throwsInACallbackWhoseJobCannotBeSent() {
    assertSends(
        false,
        List.of(),
        context -> {
          var managed = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
          context.getBean(Tasks.class).close();

          assertThatThrownBy(() ->
                  managed.executeWithoutResult(
                      _ -> afterCommit(() -> context.getBean(Jobs.class).enqueue(Receipt.of(1)))))
              .hasMessageContaining("cannot enqueue");
        });
  }

  private static void afterCommit(Runnable action) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            action.run();
          }
        });
  }

  @Test
  void throwsAndCountsIfAJobCannotBeSentAfterTheCommit() {
    assertSends(
        false,
        List.of(),
        context -> {
          MeterRegistry meters = new SimpleMeterRegistry();
          context.getBean(MeterBinder.class).bindTo(meters);
          List<String> callbacks = new ArrayList<>();

          assertThatThrownBy(() ->
                  transaction.executeWithoutResult(_ -> {
                    context.getBean(Jobs.class).enqueue(Receipt.of(1));
                    afterCommit(() -> callbacks.add("later"));
                    context.getBean(Tasks.class).close();
                  }))
              .isInstanceOf(JobNotSentException.class)
              .hasMessageContaining("has committed");

          assertThat(callbacks).containsExactly("later");

          assertThat(meters.get("querator.jobs.lost").functionCounter().count()).isEqualTo(1);
        });
  }
}
