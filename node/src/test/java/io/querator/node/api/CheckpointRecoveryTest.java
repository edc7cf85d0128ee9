package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.service.ServiceSettings;
import io.querator.service.storage.Storage;
import io.querator.storage.Faults;
import io.querator.storage.FaultyPartitionStore;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class CheckpointRecoveryTest {
  /// Fails one commit, after which the owner continues under a higher epoch.
  private record FailedCommit(AtomicBoolean pending) implements Faults {
    @Override
    public CommitFault commit() {
      return pending.getAndSet(false) ? CommitFault.NOT_COMMITTED : CommitFault.NONE;
    }

    @Override
    public OpenFault open() {
      return OpenFault.NONE;
    }

    @Override
    public boolean read() {
      return false;
    }
  }

  @Test
  void listsCheckpointsAfterTheOwnerHasRaisedItsEpoch() {
    AtomicBoolean pending = new AtomicBoolean();
    var store =
        new FaultyPartitionStore(
            new MemoryPartitionStore(InstantSource.system()),
            new FailedCommit(pending),
            _ -> false);
    try (TestNode node =
        new TestNode(
            ServiceSettings.DEFAULT,
            List.of(new Storage("default", store, 1)),
            new MemoryCatalogue())) {
      String queue = node.queue("'keep':'1h'");
      node.produce(queue, "job");
      String id = node.lease(queue, 1, "1m").body().at("/items/0/id").asText();
      String job = "'queue_name':'%s','id':'%s'".formatted(queue, id);
      node.post("/v1/queue.checkpoint", "{" + job + ",'name':'charge','value':'paid'}");
      pending.set(true);
      node.produce(queue, "another job");

      TestNode.Answer listed = node.post("/v1/queue.checkpoints", "{" + job + "}");

      assertThat(pending).isFalse();
      assertThat(listed.status()).isEqualTo(200);
      assertThat(listed.body().at("/items/0/value").asText()).isEqualTo("paid");
    }
  }
}
