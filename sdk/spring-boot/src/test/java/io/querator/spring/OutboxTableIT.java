package io.querator.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.TestMysql;
import io.querator.storage.TestPorts;
import io.querator.storage.TestPostgres;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceInitializationAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/// The check of `querator.outbox.table` at the start.
final class OutboxTableIT {
  @Test
  void checksTheTableOnPostgres() {
    var database = TestPostgres.database();
    checksTheTable(
        new DriverManagerDataSource(database.jdbcUrl(), database.user(), database.password()));
  }

  @Test
  @Tag("long")
  void checksTheTableOnMysql() {
    var database = TestMysql.database(TestMysql.Kind.MYSQL);
    String url = "jdbc:mariadb://" + database.place() + "?sslMode=trust";
    checksTheTable(new DriverManagerDataSource(url, database.user(), database.password()));
  }

  @Test
  void startsWhileTheDatabaseIsDown() {
    String url = "jdbc:postgresql://127.0.0.1:" + TestPorts.reserve() + "/shop";

    lazyApplication(new DriverManagerDataSource(url), "any")
        .run(context -> assertThat(context).hasNotFailed());
  }

  private static void checksTheTable(DataSource database) {
    lazyApplication(database, "migrated")
        .withConfiguration(
            AutoConfigurations.of(
                DataSourceInitializationAutoConfiguration.class,
                JdbcTemplateAutoConfiguration.class))
        .withPropertyValues(
            "spring.sql.init.mode=always",
            "spring.sql.init.schema-locations=classpath:migration.sql")
        .run(context -> assertThat(context).hasNotFailed());

    for (String table : List.of("typo", "typo.migrated", "purchases")) {
      lazyApplication(database, table)
          .run(context ->
              assertThat(context)
                  .getFailure()
                  .isInstanceOf(SetupException.class)
                  .hasMessageStartingWith("querator.outbox.table is '" + table + "'"));
    }
  }

  private static ApplicationContextRunner lazyApplication(DataSource database, String table) {
    return Applications.FAKED
        .withInitializer(context ->
            context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
        .withBean(DataSource.class, () -> database)
        .withPropertyValues("querator.outbox.enabled=true", "querator.outbox.table=" + table);
  }
}
