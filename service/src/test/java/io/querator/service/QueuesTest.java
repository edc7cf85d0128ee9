package io.querator.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.catalog.QueueDefinition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The registry answers from indexes, which must follow every change of a definition.
class QueuesTest {
  @AutoClose private final TestService service = new TestService().started();

  @Test
  void followsCreationsChangesAndDeletions() {
    Queues queues = service.node.queues();
    service.create("b", definition("dead", 2));
    service.create("a", definition("dead", 1));
    assertThat(users("dead")).containsExactly("a", "b");
    assertThat(queues.partitionsByStorage()).isEqualTo(Map.of("default", 3));

    service.node.definitions().update("a", _ -> definition("other", 4), service.soon());
    assertThat(users("dead")).containsExactly("b");
    assertThat(users("other")).containsExactly("a");
    assertThat(queues.partitions()).isEqualTo(6);

    service.node.definitions().delete("b", false, service.soon());
    assertThat(users("dead")).isEmpty();
    assertThat(queues.partitions()).isEqualTo(4);

    service.node.definitions().delete("a", false, service.soon());
    assertThat(queues.partitionsByStorage()).isEmpty();
  }

  private static QueueDefinition definition(String deadQueue, int partitions) {
    return TestService.with(TestService.DEFINITION, deadQueue, partitions);
  }

  private List<String> users(String deadQueue) {
    return service.node.queues().withDeadQueue(deadQueue).stream().map(ServedQueue::name).toList();
  }
}
