package io.querator.node.api;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.RefusalCode;
import io.querator.service.ServiceSettings;
import io.querator.service.storage.Storage;
import io.querator.storage.PartitionStore;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `queue.checkpoints` commits nothing, so the fence does not stop an owner that has not learned of
/// its replacement. Such an owner may not know what the new owner has written.
@Tag("slow")
final class ReplacedOwnerCheckpointsTest {
  private volatile boolean isReplaced;
  private final TestNode node =
      new TestNode(
          ServiceSettings.DEFAULT,
          List.of(new Storage("default", store(), 1)),
          new MemoryCatalogue());
  private final String queue = node.queue("'keep':'1h'");

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void doesNotListAJobsSteps() {
    String job = leasedJob();
    node.post("/v1/queue.checkpoint", "{" + job + ",'name':'charge','value':'paid'}");
    assertThat(list(job).body().at("/items/0/value").asText()).isEqualTo("paid");

    isReplaced = true;

    assertRefused(list(job), RefusalCode.MOVED);
  }

  @Test
  void doesNotSayThatAJobDoesNotExist() {
    String job = leasedJob();
    node.post(
        "/v1/queue.clear", "{'queue_name':'%s','queue':true,'destructive':true}".formatted(queue));
    assertRefused(list(job), RefusalCode.NO_ITEM);

    isReplaced = true;

    assertRefused(list(job), RefusalCode.MOVED);
  }

  /// Returns the JSON fields that name the job.
  private String leasedJob() {
    node.produce(queue, "job");
    String id = node.lease(queue, 1, "1m").body().at("/items/0/id").asText();
    return "'queue_name':'%s','id':'%s'".formatted(queue, id);
  }

  private TestNode.Answer list(String job) {
    return node.post("/v1/queue.checkpoints", "{" + job + "}");
  }

  private static void assertRefused(TestNode.Answer answer, RefusalCode code) {
    assertThat(answer.detail(RefusalCode.DETAIL)).as("%s", answer).isEqualTo(code.text());
  }

  /// A store that reports all partitions as taken over once [#isReplaced] is set.
  private PartitionStore store() {
    PartitionStore store = new MemoryPartitionStore(InstantSource.system());
    InvocationHandler handler =
        (_, method, arguments) -> {
          if (isReplaced && method.getName().equals("superseded")) {
            return ((Map<?, ?>) arguments[0]).keySet();
          }
          try {
            return method.invoke(store, arguments);
          } catch (InvocationTargetException e) {
            throw requireNonNull(e.getCause());
          }
        };
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(), new Class<?>[] {PartitionStore.class}, handler);
  }
}
