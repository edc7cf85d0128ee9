package io.querator.cli;

import io.querator.cli.shell.Column;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.text.UsageException;
import io.querator.client.message.BackendPendingQueue;
import io.querator.client.message.StorageBackend;
import io.querator.client.message.StorageBackendsListRequest;
import io.querator.client.message.StorageBackendsUpdateRequest;
import java.math.BigDecimal;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `querator storages`.
@Command(
    name = "storages",
    addMethodSubcommands = false,
    description = "show the storages, and change their affinities",
    customSynopsis = {
      "querator storages list",
      "       querator storages affinity STORAGE AFFINITY"
    })
final class StoragesCommand extends OperatorCommand {
  private static final List<Column<StorageBackend>> COLUMNS =
      List.of(
          Column.fixed("STORAGE", StorageBackend::getBackend),
          Column.fixed("AFFINITY", StoragesCommand::affinityOf),
          Column.number("PARTITIONS", StorageBackend::getPartitionsCount),
          Column.number("DRAINING", StoragesCommand::draining),
          Column.number("WOULD GET", storage -> count(storage.getPending().getCreateList())),
          Column.number("WOULD LOSE", storage -> count(storage.getPending().getDrainList())));

  StoragesCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    throw new UsageException("say list or affinity; see querator storages --help");
  }

  @Command(
      aliases = "ls",
      description = "show each storage's affinity and partitions, and what a rebalance would move")
  void list() {
    new Listing<>(output(), COLUMNS, Json::of)
        .add(
            client()
                .storageBackends(StorageBackendsListRequest.getDefaultInstance())
                .getBackendsList())
        .end();
  }

  @Command(description = "save a storage's affinity for all nodes, without moving partitions")
  void affinity(
      @Parameters(paramLabel = "STORAGE") String storage,
      @Parameters(paramLabel = "AFFINITY") double affinity) {
    StorageBackendsUpdateRequest request =
        StorageBackendsUpdateRequest.newBuilder().setBackend(storage).setAffinity(affinity).build();
    client().updateStorageBackend(request);
    output()
        .done(
            "the affinity is saved; querator partitions rebalance moves existing partitions",
            Json.of(request));
  }

  private static String affinityOf(StorageBackend storage) {
    return storage.getConfigured()
        ? BigDecimal.valueOf(storage.getAffinity()).stripTrailingZeros().toPlainString()
        : "not configured";
  }

  private static long draining(StorageBackend storage) {
    return storage.getPartitionsList().stream()
        .filter(partition -> partition.getState().equals("draining"))
        .count();
  }

  private static int count(List<BackendPendingQueue> queues) {
    return queues.stream().mapToInt(BackendPendingQueue::getPartitionsCount).sum();
  }
}
