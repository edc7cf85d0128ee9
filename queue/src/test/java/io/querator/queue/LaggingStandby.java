package io.querator.queue;

import io.querator.storage.Batch;
import io.querator.storage.CommitResult;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.memory.MemoryPartitionStore;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;

/// A second store that receives the batches of a [LoopHarness] until it is held, and can then
/// replace the first store.
final class LaggingStandby {
  private static final String PROMOTED = "standby";

  private final MemoryPartitionStore standby;
  private boolean held;
  private boolean promoted;
  private String noticed = "";
  private int reopeningsUntilFailure;

  LaggingStandby(LoopHarness partition) {
    standby = new MemoryPartitionStore(partition.clock);
    standby.create(LoopHarness.STORED);
    partition.aroundStore = this::around;
    partition.restart();
  }

  void hold() {
    held = true;
  }

  void promote() {
    promoteUnnoticed();
    noticed = PROMOTED;
  }

  /// As behind a pooler, where only the next batch finds out that the server has changed.
  void promoteUnnoticed() {
    promoted = true;
  }

  /// Makes one reopening fail. The next reopening has the number 1.
  void failReopening(int number) {
    reopeningsUntilFailure = number;
  }

  private PartitionStore around(PartitionStore primary) {
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) ->
                switch (method.getName()) {
                  case "server" -> noticed;
                  case "commit" ->
                      List.of(commit(primary, (Batch) ((List<?>) arguments[0]).getFirst()));
                  case "reopen" ->
                      promoted ? reopen((Opened) arguments[0]) : method.invoke(primary, arguments);
                  default -> method.invoke(promoted ? standby : primary, arguments);
                });
  }

  private CommitResult commit(PartitionStore primary, Batch batch) {
    if (promoted) {
      noticed = PROMOTED;
      return batch.partition().server().equals(PROMOTED)
          ? standby.commit(List.of(batch)).getFirst()
          : new CommitResult.Diverged(false);
    }
    // The standby gets the epoch of the opening even if it is held before the first batch.
    Opened opened = batch.partition();
    standby.open(Map.of(opened.key(), new Epoch(opened.epoch().value() - 1)), opened.claim());
    if (!held) {
      standby.commit(List.of(batch));
    }
    return primary.commit(List.of(batch)).getFirst();
  }

  private Opened reopen(Opened last) {
    if (--reopeningsUntilFailure == 0) {
      throw new StorageException.Unavailable("the standby does not respond", null);
    }
    Opened again = (Opened) standby.reopen(last);
    return new Opened(
        again.key(),
        again.claim(),
        again.epoch(),
        again.databaseTime(),
        again.lowWater(),
        again.historyLost(),
        again.empty(),
        again.mayHaveState(),
        PROMOTED);
  }
}
