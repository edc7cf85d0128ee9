package io.querator.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.querator.client.message.QueratorProto;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class CallTest {
  @Test
  void holdsEveryCall() {
    assertThat(Call.all())
        .extracting(Call::path)
        .containsExactly(
            "/v1/queue.produce",
            "/v1/queue.lease",
            "/v1/queue.complete",
            "/v1/queue.retry",
            "/v1/queue.extend",
            "/v1/queue.release",
            "/v1/queue.next",
            "/v1/queue.split",
            "/v1/queue.parts",
            "/v1/queue.wait",
            "/v1/queue.cancel",
            "/v1/queue.checkpoint",
            "/v1/queue.checkpoint.batch",
            "/v1/queue.signal",
            "/v1/queue.checkpoints",
            "/v1/subscriptions.put",
            "/v1/subscriptions.list",
            "/v1/subscriptions.delete",
            "/v1/queue.pause",
            "/v1/queue.resume",
            "/v1/queue.redrive",
            "/v1/redrives.list",
            "/v1/redrives.stop",
            "/v1/schedules.put",
            "/v1/schedules.list",
            "/v1/schedules.delete",
            "/v1/schedules.run",
            "/v1/push.put",
            "/v1/push.delete",
            "/v1/dead.overview",
            "/v1/queue.clear",
            "/v1/queue.reload",
            "/v1/queue.stats",
            "/v1/queue.explain",
            "/v1/queue.failures",
            "/v1/queues.put",
            "/v1/queues.plan",
            "/v1/queues.create",
            "/v1/queues.update",
            "/v1/queues.list",
            "/v1/queues.overview",
            "/v1/queues.info",
            "/v1/queues.delete",
            "/v1/storage/items.list",
            "/v1/storage/scheduled.list",
            "/v1/storage/items.import",
            "/v1/storage/items.delete",
            "/v1/storage/items.run",
            "/v1/storage/items.find",
            "/v1/storage/items.search",
            "/v1/cluster.drain",
            "/v1/cluster.undrain",
            "/v1/partitions.move",
            "/v1/partitions.list",
            "/v1/storages.drain",
            "/v1/queues.rebalance",
            "/v1/storage/backends.list",
            "/v1/storage/backends.update",
            "/v1/outboxes.list",
            "/v1/namespaces.create",
            "/v1/namespaces.update",
            "/v1/namespaces.list",
            "/v1/namespaces.delete",
            "/v1/users.create",
            "/v1/users.list",
            "/v1/users.delete",
            "/v1/apikeys.create",
            "/v1/apikeys.list",
            "/v1/apikeys.delete",
            "/v1/roles.create",
            "/v1/roles.update",
            "/v1/roles.list",
            "/v1/roles.delete",
            "/v1/rolebindings.create",
            "/v1/rolebindings.list",
            "/v1/rolebindings.delete",
            "/v1/access.overview",
            "/v1/access.me");
  }

  @Test
  void isFoundByItsExactPath() {
    assertThat(Call.at("/v1/queue.lease")).containsSame(Call.QUEUE_LEASE);
    assertThat(Call.at("/v1/queue.lease/")).isEmpty();
    assertThat(Call.at("/v1/Queue.lease")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "/v1/queue.produce,5000000,5.0MB",
    "/v1/storage/items.import,64000000,61.0MiB",
    "/v1/queues.update,512000,500.0KiB",
    "/v1/queue.checkpoint,6400000,6.1MiB",
    "/v1/queue.checkpoint.batch,6400000,6.1MiB",
    "/v1/queue.signal,512000,500.0KiB",
    "/v1/queues.plan,4000000,4.0MB",
    "/v1/queue.lease,256000,250.0KiB",
    "/v1/queue.stats,256000,250.0KiB"
  })
  void boundsTheBody(String path, int bytes, String text) {
    assertThat(Call.at(path).orElseThrow().bodyLimit()).isEqualTo(new BodyLimit(bytes, text));
  }

  static Stream<FieldDescriptor> fields() {
    List<Descriptor> messages = QueratorProto.getDescriptor().getMessageTypes();
    return messages.stream().flatMap(message -> message.getFields().stream());
  }

  @ParameterizedTest
  @MethodSource("fields")
  void namesEachFieldInCamelCaseAndInJsonInSnakeCase(FieldDescriptor field) {
    String snakeCase = field.getName().replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT);

    if (field.getName().equals("logicalQueues")) {
      assertThat(field.getJsonName()).isEqualTo("logicalQueues");
    } else {
      assertThat(field.getJsonName()).isEqualTo(snakeCase);
    }
    if (!field.getName().equals("source_id")) {
      assertThat(field.getName()).doesNotContain("_");
    }
  }
}
