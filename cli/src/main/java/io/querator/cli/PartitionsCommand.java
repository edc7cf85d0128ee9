package io.querator.cli;

import io.querator.cli.shell.Column;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.text.NumberArgument;
import io.querator.cli.text.UsageException;
import io.querator.client.message.PartitionPlace;
import io.querator.client.message.PartitionsListRequest;
import io.querator.client.message.PartitionsMoveRequest;
import io.querator.client.message.QueuesRebalanceRequest;
import io.querator.client.message.QueuesRebalanceResponse;
import io.querator.client.message.StoragesDrainRequest;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `querator partitions`.
@Command(
    name = "partitions",
    addMethodSubcommands = false,
    description = "show and change the storage that holds each partition",
    customSynopsis = {
      "querator partitions list QUEUE",
      "       querator partitions move QUEUE PARTITION STORAGE",
      "       querator partitions drain STORAGE",
      "       querator partitions rebalance"
    })
final class PartitionsCommand extends OperatorCommand {
  private static final List<Column<PartitionPlace>> COLUMNS =
      List.of(
          Column.fixed("PARTITION", PartitionPlace::getPartition),
          Column.fixed("STORAGE", PartitionPlace::getStorage),
          Column.fixed("MOVES TO", PartitionPlace::getMovesTo),
          Column.fixed("COPIED", place -> place.getMovesTo().isEmpty() ? "" : place.getCopied()));

  PartitionsCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    throw new UsageException("say list, move, drain or rebalance; see querator partitions --help");
  }

  @Command(
      aliases = "ls",
      description = "show the storage of each partition and the progress of moves")
  void list(@Parameters(paramLabel = "QUEUE") String queue) {
    new Listing<>(output(), COLUMNS, Json::of)
        .add(
            client()
                .partitions(PartitionsListRequest.newBuilder().setQueueName(queue).build())
                .getPartitionsList())
        .end();
  }

  @Command(
      description =
          "move a partition while it stays in use; naming its current storage cancels a " + "move")
  void move(
      @Parameters(paramLabel = "QUEUE") String queue,
      @Parameters(paramLabel = "PARTITION") int partition,
      @Parameters(paramLabel = "STORAGE") String storage) {
    PartitionsMoveRequest request =
        PartitionsMoveRequest.newBuilder()
            .setQueueName(queue)
            .setPartition(NumberArgument.within("PARTITION", partition, 0, Integer.MAX_VALUE))
            .setStorage(storage)
            .build();
    client().movePartition(request);
    output()
        .done(
            "it moves to " + storage + "; see querator partitions list " + queue, Json.of(request));
  }

  @Command(
      description =
          "move all partitions out of a storage, spreading them over the others by affinity")
  void drain(@Parameters(paramLabel = "STORAGE") String storage) {
    StoragesDrainRequest request = StoragesDrainRequest.newBuilder().setStorage(storage).build();
    client().drainStorage(request);
    output()
        .done(
            "all partitions move off " + storage + "; see querator partitions list",
            Json.of(request));
  }

  @Command(
      description = "move partitions of all queues, so that they follow the storages' affinities")
  void rebalance() {
    QueuesRebalanceResponse started =
        client().rebalanceQueues(QueuesRebalanceRequest.getDefaultInstance());
    int moves = started.getPartitionsCreated();
    output()
        .done(
            moves == 0
                ? "no partition has to move"
                : "moves started: " + moves + "; see querator storages list",
            Json.of(started));
  }
}
