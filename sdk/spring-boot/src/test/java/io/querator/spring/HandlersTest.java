package io.querator.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.handler.PropagatingReceiverTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingSenderTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelPropagator;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.querator.client.Call;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.task.Job;
import io.querator.client.work.Ending;
import io.querator.client.work.Failed;
import io.querator.client.work.FakeNode;
import io.querator.client.work.Item;
import io.querator.client.work.NewItem;
import io.querator.client.work.Reject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.MDC;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.util.Assert;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

final class HandlersTest {
  record Order(int orderNumber) {}

  record Charge(boolean temporary) {}

  record Probe() {}

  static class Shop {
    final List<String> log = new ArrayList<>();
    private final Jobs jobs;

    Shop(Jobs jobs) {
      this.jobs = jobs;
    }

    @OnJob("order")
    String order(Item<Order> item) throws Exception {
      item.once("reserve", Boolean.class, () -> log.add("reserved"));
      String approver = item.waitFor("approval", String.class, Duration.ofDays(3), "nobody");
      item.then(jobs.item(new Probe()));
      return "approved by " + approver;
    }

    @OnJob(value = "charge", queue = "payments", maxAttempts = 2, retryOn = IOException.class)
    void charge(Charge charge) throws IOException {
      log.add("attempt");
      Assert.state(charge.temporary(), "declined");
      throw new IOException("timeout");
    }

    @OnJobFailure(resumable = true)
    void apologize(Failed<Charge> failed) {
      log.add("failed " + failed.payload().temporary());
    }

    @OnJob("probe")
    String probe(Probe probe) {
      log.add("probed");
      return MDC.get("jobId") + " " + Span.current().getSpanContext().getTraceId();
    }
  }

  private final ApplicationContextRunner shop =
      Applications.FAKED.withUserConfiguration(Shop.class);

  @Test
  void runsAWorkflowWithASignalAResultAndAFollowUp() {
    shop.run(context -> {
      context.getBean(Jobs.class).enqueue(new Order(17), job -> job.alias("order-17"));
      Job<String> job = context.getBean(Jobs.class).byAlias(Order.class, "order-17");

      context.getBean(FakeWorker.class).runFor(Duration.ofDays(1));
      job.signal("approval", "Ada");
      context.getBean(FakeWorker.class).run();

      assertThat(job.result(Duration.ofSeconds(1))).isEqualTo("approved by Ada");
      assertThat(context.getBean(Shop.class).log).containsExactly("reserved", "probed");
    });
  }

  @ParameterizedTest
  @CsvSource({"true, attempt attempt failed true", "false, attempt failed false"})
  void retriesAsAnnotatedAndThenCallsTheFailureHandler(boolean temporary, String expected) {
    shop.run(context -> {
      context.getBean(Jobs.class).enqueue(new Charge(temporary));

      context.getBean(FakeWorker.class).run();

      assertThat(String.join(" ", context.getBean(Shop.class).log)).isEqualTo(expected);
    });
  }

  static class Returning {
    @OnJob(value = "charge", maxAttempts = 2)
    Object charge(Charge charge) {
      return charge.temporary() ? List.of(new IOException("timeout")) : new CompletableFuture<>();
    }

    @OnJobFailure(resumable = true)
    Stream<String> apologize(Failed<Charge> failed) {
      return Stream.of("sorry");
    }
  }

  @ParameterizedTest
  @CsvSource({"true, RETRIED, java.io.IOException: timeout", "false, REJECTED, unfinished work"})
  void completesNoJobWhoseMethodReturnsAFailureOrUnfinishedWork(
      boolean temporary, Ending.Kind kind, String error) {
    Applications.FAKED
        .withUserConfiguration(Returning.class)
        .run(context -> {
          context.getBean(Jobs.class).enqueue(new Charge(temporary));

          List<Ending> endings = context.getBean(FakeWorker.class).run();

          assertThat(endings.getFirst().kind()).isEqualTo(kind);
          assertThat(endings.getFirst().error()).contains(error);
          assertThat(endings.getLast().kind()).isEqualTo(Ending.Kind.REJECTED);
          assertThat(endings.getLast().error()).contains("unfinished work (java.util.stream.");
        });
  }

  @Test
  void declaresEachQueueWithItsProperties() {
    shop.withPropertyValues(
            "spring.application.name=shop",
            "querator.queues.payments.keep=30s",
            "querator.queues.payments.max-attempts=4")
        .run(context ->
            assertThat(context.getBean(FakeNode.class).requests(Call.QUEUES_PUT))
                .extracting(
                    QueuesPutRequest::getQueueName,
                    QueuesPutRequest::getKeep,
                    QueuesPutRequest::getMaxAttempts)
                .contains(tuple("shop", "168h0m0s", 0), tuple("payments", "30s", 4)));
  }

  @ParameterizedTest
  @CsvSource({"false, orderNumber", "true, order_number"})
  void usesTheApplicationsMapperOnlyOnRequest(boolean requested, String field) {
    shop.withBean(
            JsonMapper.class,
            () ->
                JsonMapper.builder()
                    .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                    .build())
        .withPropertyValues("querator.application-mapper=" + requested)
        .run(context -> {
          context.getBean(Jobs.class).enqueue(new Order(17));

          NewItem sent = context.getBean(FakeNode.class).queue("jobs").items().getFirst();
          assertThat(sent.message().getBytes().toStringUtf8()).contains(field);
        });
  }

  @Test
  void observesAJobInTheProducersTraceWithItsIdInTheMdc() {
    var openTelemetry = SdkTracerProvider.builder().build().get("test");
    var tracer = new OtelTracer(openTelemetry, new OtelCurrentTraceContext(), _ -> {});
    var propagator =
        new OtelPropagator(
            ContextPropagators.create(W3CTraceContextPropagator.getInstance()), openTelemetry);
    var meters = new SimpleMeterRegistry();
    var observations = ObservationRegistry.create();
    observations
        .observationConfig()
        .observationHandler(DefaultMeterObservationHandler.builder(meters).build())
        .observationHandler(new PropagatingSenderTracingObservationHandler<>(tracer, propagator))
        .observationHandler(new PropagatingReceiverTracingObservationHandler<>(tracer, propagator));

    shop.withBean(ObservationRegistry.class, () -> observations)
        .run(context -> {
          Jobs jobs = context.getBean(Jobs.class);
          var request = tracer.startScopedSpan("request");
          jobs.enqueue(new Probe(), job -> job.alias("probe"));
          request.end();
          context
              .getBean(FakeNode.class)
              .queue("jobs")
              .produce(NewItem.text("{}").kind("java.io.File"));

          context.getBean(FakeWorker.class).run();

          Job<String> job = jobs.byAlias(Probe.class, "probe");
          assertThat(job.result(Duration.ofSeconds(1)))
              .isEqualTo(job.id() + " " + request.context().traceId());
          assertThat(MDC.get("jobId")).isNull();
          assertThat(meters.get("querator.job").tag("queue", "jobs").timers())
              .extracting(timer -> timer.getId().getTag("kind"))
              .containsExactlyInAnyOrder("probe", "unknown");
        });
  }

  static class Batches {
    final List<String> log = new ArrayList<>();

    @OnJob(value = "order", queue = "events", batchSize = 2, batchWait = "${wait:2s}")
    void orders(List<Order> orders) {
      log.add(orders.stream().map(Order::orderNumber).toList() + " " + MDC.get("tenant"));
      MDC.put("tenant", "acme");
    }

    @OnJob(value = "charge", queue = "events", batchSize = 2, batchWait = "PT2S")
    void charges(List<Item<Charge>> charges) {
      charges.getFirst().fail(new Reject("declined"));
    }

    @OnJob("probe")
    void probe(Probe probe) {}
  }

  @Test
  void givesAQueueWithBatchMethodsAWorkerOfItsOwnAndObservesEachCall() {
    List<String> observedKinds = new ArrayList<>();
    var observations = ObservationRegistry.create();
    observations
        .observationConfig()
        .observationHandler(
            new ObservationHandler<>() {
              @Override
              public boolean supportsContext(Observation.Context observed) {
                return "querator.job".equals(observed.getName());
              }

              @Override
              public void onStop(Observation.Context observed) {
                observedKinds.add(
                    requireNonNull(observed.getLowCardinalityKeyValue("kind")).getValue());
              }
            });
    List<String> customized = new ArrayList<>();

    Applications.FAKED
        .withUserConfiguration(Batches.class)
        .withBean(ObservationRegistry.class, () -> observations)
        .withBean(WorkerCustomizer.class, () -> _ -> customized.add("single"))
        .withBean(BatchWorkerCustomizer.class, () -> (queue, _) -> customized.add(queue))
        .run(context -> {
          List.of(new Probe(), new Order(1), new Order(2), new Order(3), new Charge(false))
              .forEach(context.getBean(Jobs.class)::enqueue);

          assertThat(context.getBean(FakeWorker.class).run())
              .map(Ending::error)
              .containsExactly("", "", "", "", "declined");
          assertThat(context.getBean(Batches.class).log).containsExactly("[1, 2] null", "[3] null");
          assertThat(observedKinds).filteredOn("order"::equals).hasSize(2);
          assertThat(customized).containsExactly("single", "events");
        });
  }

  interface Prober {
    void probe(Probe probe);
  }

  static class LazyFactory {
    @Bean
    Prober prober() {
      return new Prober() {
        @Override
        @OnJob("probe")
        public void probe(Probe probe) {}
      };
    }

    @Bean
    Runnable unrelated() {
      throw new AssertionError("a bean without handlers must stay lazy");
    }
  }

  @Test
  void findsALazyHandlerBehindAnInterfaceAndLeavesOtherBeansLazy() {
    Applications.FAKED
        .withInitializer(context ->
            context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
        .withUserConfiguration(LazyFactory.class)
        .run(context -> {
          context.getBean(Jobs.class).enqueue(new Probe());

          assertThat(context.getBean(FakeWorker.class).run())
              .extracting(Ending::kind)
              .containsExactly(Ending.Kind.COMPLETED);
        });
  }

  static class Careless {
    final List<String> seen = new ArrayList<>();

    static String threadState() {
      Authentication user = SecurityContextHolder.getContext().getAuthentication();
      return (user == null ? null : user.getName()) + " " + MDC.get("tenant");
    }

    @OnJob(value = "order", maxAttempts = 2)
    void order(Order order) {
      seen.add(threadState());
      SecurityContextHolder.getContext()
          .setAuthentication(new TestingAuthenticationToken("eve", ""));
      MDC.put("tenant", "evil");
      Assert.state(order.orderNumber() > 0, "no such order");
    }
  }

  @ParameterizedTest
  @CsvSource({",", "ada, acme"})
  void aJobLeavesNoAuthenticationOrMdcKeyOnItsThread(
      @Nullable String user, @Nullable String tenant) {
    Applications.FAKED
        .withUserConfiguration(Careless.class)
        .run(context -> {
          context.getBean(Jobs.class).enqueue(new Order(0));
          context.getBean(Jobs.class).enqueue(new Order(1));
          if (user != null) {
            SecurityContextHolder.getContext()
                .setAuthentication(new TestingAuthenticationToken(user, ""));
            MDC.put("tenant", tenant);
          }

          try {
            context.getBean(FakeWorker.class).run();

            assertThat(context.getBean(Careless.class).seen)
                .hasSize(3)
                .containsOnly(user + " " + tenant);
            assertThat(Careless.threadState()).isEqualTo(user + " " + tenant);
          } finally {
            SecurityContextHolder.clearContext();
            MDC.clear();
          }
        });
  }

  interface Notifier {}

  static class Email implements Notifier {
    @OnJob("probe")
    void probe(Probe probe) {}
  }

  static class LazySms {
    int creations;

    @Lazy
    @Bean
    Notifier sms() {
      creations++;
      throw new IllegalStateException("no credentials");
    }
  }

  @Test
  void leavesABeanLazyIfTheHandlerOfItsTypeIsAnotherBean() {
    Applications.FAKED
        .withUserConfiguration(Email.class, LazySms.class)
        .run(context -> assertThat(context.getBean(LazySms.class).creations).isZero());
  }

  @Test
  void startsIfALazyBeanThatMayHaveAHandlerCannotBeCreated() {
    Applications.FAKED
        .withUserConfiguration(LazySms.class)
        .run(context -> assertThat(context.getBean(LazySms.class).creations).isOne());
  }

  abstract static class Generic<P> {
    @OnJob("inherited")
    void handle(P payload) {}
  }

  @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
  static class Scoped extends Generic<Order> {}

  static class Factory {
    @Bean
    Consumer<Probe> behindAnInterface(Jobs jobs) {
      jobs.enqueue(new Order(1));
      return new Consumer<>() {
        @Override
        @OnJob("probe")
        public void accept(Probe probe) {}
      };
    }
  }

  @Test
  void findsInheritedScopedAndFactoryMadeHandlersAndEnqueuesDuringTheStart() {
    Applications.FAKED
        .withUserConfiguration(Factory.class, Scoped.class)
        .run(context -> {
          context.getBean(Jobs.class).enqueue(new Probe());

          assertThat(context.getBean(FakeWorker.class).run())
              .extracting(Ending::kind)
              .containsExactly(Ending.Kind.COMPLETED, Ending.Kind.COMPLETED);
        });
  }
}
