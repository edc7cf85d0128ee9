package io.querator.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.observation.ObservationRegistry;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.task.Tasks;
import java.time.InstantSource;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import tools.jackson.databind.json.JsonMapper;

/// Creates the client, [Jobs] and the worker. A `QueratorClient` bean of the application replaces
/// the client.
@AutoConfiguration
@EnableConfigurationProperties(QueratorProperties.class)
public final class QueratorAutoConfiguration {
  private final QueratorProperties properties;

  QueratorAutoConfiguration(QueratorProperties properties) {
    this.properties = properties;
  }

  @Bean
  @ConditionalOnMissingBean
  QueratorClient queratorClient() {
    ClientSettings.Builder settings = ClientSettings.builder(properties.url());
    String key = properties.apiKey();
    if (key != null && !key.isEmpty()) {
      SetupException.naming("querator.api-key", () -> settings.apiKey(key));
    }
    return new QueratorClient(
        SetupException.naming(
            "querator.url must be a URL such as http://localhost:2319", settings::build));
  }

  @Bean
  Tasks queratorTasks(QueratorClient client, ObjectProvider<JsonMapper> mapper) {
    JacksonCheck.run();
    return properties.applicationMapper()
        ? SetupException.naming(
            "querator.application-mapper",
            () ->
                new Tasks(
                    client,
                    mapper.getIfAvailable(() -> {
                      throw new IllegalStateException(
                          "there is no bean of Jackson 3's tools.jackson.databind.json.JsonMapper, which Spring Boot 3.5 does not create; define one, such as JsonMapper.builder().findAndAddModules().build()");
                    })))
        : new Tasks(client);
  }

  @Bean
  Observations queratorObservations(ObjectProvider<ObservationRegistry> registry) {
    return new Observations(registry.getIfUnique(() -> ObservationRegistry.NOOP));
  }

  @Bean
  JobRegistry queratorRegistry(
      ConfigurableApplicationContext context, Tasks queratorTasks, Observations observations) {
    WorkerSetup setup = new WorkerSetup(context, queratorTasks, properties.worker(), observations);
    return new JobRegistry(
        () -> new JobMethods(context, properties, setup),
        () -> LazyHandlers.create(context),
        properties.queues().keySet());
  }

  @Bean
  static Transactions queratorTransactions() {
    return new Transactions();
  }

  /// The bound property decides, because a condition would take `on` or `yes` for false.
  @Bean
  @Nullable Outbox queratorOutbox(ObjectProvider<DataSource> database, Transactions transactions) {
    return properties.outbox().enabled()
        ? new Outbox(
            SetupException.naming("querator.outbox.enabled", () -> database.getObject()),
            transactions,
            properties.outbox().table())
        : null;
  }

  /// Runs after all other beans are created, because any of them may create the table.
  @Bean
  SmartInitializingSingleton queratorOutboxCheck(
      ConfigurableApplicationContext context,
      QueratorClient client,
      Optional<Outbox> outbox,
      Optional<FakeWorker> fake) {
    return () -> {
      if (outbox.isPresent()) {
        outbox.get().check(context, fake.isPresent());
        if (fake.isEmpty()) {
          Thread check =
              new Thread(() -> outbox.get().checkReader(client), "querator-outbox-check");
          check.setDaemon(true);
          check.start();
        }
      }
    };
  }

  @Bean
  Jobs queratorJobs(
      Tasks queratorTasks,
      JobRegistry registry,
      Observations observations,
      Transactions transactions,
      Optional<Outbox> outbox,
      ObjectProvider<FakeWorker> fake) {
    // A fake is always available, so each of its errors is a refusal.
    return new Jobs(
        queratorTasks,
        registry,
        observations,
        transactions,
        outbox.isPresent() ? outbox.get().writer() : null,
        fake.getIfAvailable() == null ? new OutboxFallback(InstantSource.system()) : null);
  }

  @Bean
  WorkerLifecycle queratorWorker(JobRegistry registry, Optional<FakeWorker> fake) {
    return new WorkerLifecycle(registry, properties.worker().enabled() && fake.isEmpty());
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class Metrics {
    @Bean
    MeterBinder queratorMetrics(ObjectProvider<Jobs> jobs) {
      return registry ->
          FunctionCounter.builder(
                  "querator.jobs.lost", jobs, provider -> provider.getObject().lost())
              .register(registry);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  @ConditionalOnProperty(name = "management.health.querator.enabled", matchIfMissing = true)
  static class Boot4Health {
    @Bean
    HealthIndicator queratorHealthIndicator(WorkerLifecycle worker) {
      return () -> Health.status(worker.status()).withDetail("worker", worker.state()).build();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
  @ConditionalOnMissingClass("org.springframework.boot.health.contributor.HealthIndicator")
  @ConditionalOnProperty(name = "management.health.querator.enabled", matchIfMissing = true)
  static class Boot3Health {
    @Bean
    org.springframework.boot.actuate.health.HealthIndicator queratorHealthIndicator(
        WorkerLifecycle worker) {
      return () ->
          org.springframework.boot.actuate.health.Health.status(worker.status())
              .withDetail("worker", worker.state())
              .build();
    }
  }
}
