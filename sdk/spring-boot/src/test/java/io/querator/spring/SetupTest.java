package io.querator.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.querator.client.work.Failed;
import io.querator.client.work.Item;
import io.querator.storage.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/// Mistakes that fail the start.
@SuppressWarnings({"rawtypes", "unused"}) // The handlers are wrong on purpose.
final class SetupTest {
  record Mail(String to) {}

  record Sms(String to) {}

  record Envelope(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object content) {}

  static class Valid {
    @OnJob("mail")
    void send(Mail mail) {}
  }

  static class TwoParameters {
    @OnJob("a")
    void send(Sms sms, int count) {}
  }

  static class NoParameter {
    @OnJob("a")
    void send() {}
  }

  static class RawItem {
    @OnJob("a")
    void send(Item item) {}
  }

  static class Text {
    @OnJob("a")
    void send(String text) {}
  }

  static class ClassInPayload {
    @OnJob("a")
    void send(Envelope envelope) {}
  }

  static class ListResult {
    @OnJob("a")
    List<Sms> send(Sms sms) {
      return List.of();
    }
  }

  static class Hidden {
    @OnJob("a")
    private void send(Sms sms) {}
  }

  @EnableTransactionManagement
  static class Final {
    @OnJob("a")
    @Transactional
    final void send(Sms sms) {}
  }

  static class Asynchronous {
    @OnJob("a")
    @Async
    void send(Sms sms) {}
  }

  static class FutureResult {
    @OnJob("a")
    Future<Sms> send(Sms sms) {
      return new CompletableFuture<>();
    }
  }

  static class SameKind {
    @OnJob("mail")
    void send(Sms sms) {}
  }

  static class SamePayload {
    @OnJob("a")
    void send(Item<Mail> item) {}
  }

  static class ScheduledPayload {
    @OnJob(value = "a", every = "1h")
    void send(Sms sms) {}
  }

  static class ListWithoutSize {
    @OnJob("a")
    void send(List<Sms> all) {}
  }

  static class SizeWithoutList {
    @OnJob(value = "a", queue = "sms", batchSize = 2)
    void send(Sms sms) {}
  }

  static class MixedQueue {
    @OnJob(value = "a", batchSize = 2)
    void send(List<Sms> all) {}
  }

  static class LimitedBatch {
    @OnJob(value = "a", queue = "sms", batchSize = 2, maxAttempts = 2)
    void send(List<Sms> all) {}
  }

  static class FailedBatch {
    @OnJob(value = "a", queue = "sms", batchSize = 2)
    void sendAll(List<Sms> all) {}

    @OnJobFailure
    void send(Failed<Sms> failed) {}
  }

  static class NoJob {
    @OnJobFailure
    void send(Failed<Sms> failed) {}
  }

  static class Undecided {
    @OnJobFailure
    void send(Failed<Mail> failed) {}
  }

  static class TypedItem {
    @OnJobFailure
    void send(Failed<Mail> failed, Item<Mail> item) {}
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          TwoParameters, takes one payload
          NoParameter, takes one payload
          RawItem, the payload must be a class
          Text, String
          ClassInPayload, JsonTypeInfo
          ListResult, the result must be a class without type parameters
          Hidden, must not be private
          Final, must not be final
          Asynchronous, must not be @Async
          FutureResult, return a future
          SameKind, Valid.send
          SamePayload, Valid.send
          ScheduledPayload, a constructor without parameters
          ListWithoutSize, need batchSize
          SizeWithoutList, must take a list of items
          MixedQueue, need the same batchSize and batchWait
          LimitedBatch, use the queue's settings
          FailedBatch, must take a list of items
          NoJob, no bean has an @OnJob method
          TypedItem, optionally Item<?>
          Undecided, set either undoes = true
          """)
  void namesAWrongMethod(String bean, String reason) throws ClassNotFoundException {
    Applications.FAKED
        .withUserConfiguration(Valid.class, Class.forName(getClass().getName() + "$" + bean))
        .run(context ->
            assertThat(context)
                .getFailure()
                .isInstanceOf(SetupException.class)
                .hasMessageContainingAll(bean + ".send", reason));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          url=, querator.url must be a URL
          url=localhost:2319, querator.url must be a URL
          strict=0.6, querator.strict
          worker.concurency=5, querator.worker.concurency
          worker.concurrency=0, querator.worker: concurrency
          worker.grace=soon, querator.worker.grace
          queue=my shop, set querator.queue
          queues.jbos.keep=1h, querator.queues.jbos: the @OnJob methods use only the queues [jobs]
          queues.jobs.kept=1h, querator.queues.jobs.kept
          queues.jobs.lease-timeout=60, lease-timeout must be from
          queues.jobs.retry-delay=366d, retry-delay must be from PT0S to PT8760H
          outbox=true, querator.outbox
          outbox.enabled=on, querator.outbox.enabled: No qualifying bean
          outbox.table=a;b, table must be a name
          application-mapper=true, define one
          """)
  void namesAWrongProperty(String property, String message) {
    Applications.PLAIN
        .withUserConfiguration(Valid.class)
        .withPropertyValues(
            "querator.url=http://127.0.0.1:" + TestPorts.reserve(), "querator." + property)
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
  }

  @Test
  void describesItsPropertiesForIdes() throws Exception {
    Path classes = Path.of(Jobs.class.getProtectionDomain().getCodeSource().getLocation().toURI());

    assertThat(classes.resolve("META-INF/spring-configuration-metadata.json"))
        .content()
        .contains("querator.worker.concurrency", "\"How many handlers run at once.\"");
  }
}
