package io.querator.node.peer;

import io.querator.node.peer.message.Wire;
import io.querator.queue.CancelResult;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.storage.state.cancel.CancelScope;
import io.querator.storage.state.cancel.Cancellation;
import java.util.List;

/// Converts the commands that cancel jobs to and from the messages of `peer.proto`.
final class CancelCodec {
  /// The index of a state is its number in a message.
  private static final List<CancelResult.State> STATES =
      List.of(
          CancelResult.State.MOVED,
          CancelResult.State.CANCELLED,
          CancelResult.State.CANCELLING,
          CancelResult.State.DEAD);

  private CancelCodec() {}

  static Wire.Cancel message(Wire.Partition partition, JobCommand.Cancel command) {
    List<String> ids = command.ids().stream().map(ItemId::toString).toList();
    return Wire.Cancel.newBuilder()
        .setPartition(partition)
        .setPartsOfDead(command.partsOfDead())
        .setItems(message(new Cancellation(ids, command.reason(), command.scope())))
        .build();
  }

  static Wire.CancelParts message(Wire.Partition partition, JobCommand.CancelParts command) {
    Wire.CancelParts.Builder message =
        Wire.CancelParts.newBuilder()
            .setPartition(partition)
            .setOnlyWithParts(command.onlyWithParts())
            .setUntilEnded(command.untilEnded())
            .addAllNestedQueues(command.nestedQueues());
    command.cancellations().forEach(one -> message.addCancellations(message(one)));
    return message.build();
  }

  static Wire.CommandOutcome message(CancelResult result) {
    return done(result.partQueues())
        .addAllCancelledParents(result.parents())
        .addAllCancelStates(result.states().stream().map(STATES::indexOf).toList())
        .build();
  }

  private static Wire.Cancellation message(Cancellation cancellation) {
    CancelScope scope = cancellation.scope();
    return Wire.Cancellation.newBuilder()
        .addAllIds(cancellation.ids())
        .setReason(cancellation.reason())
        .setEverywhere(scope.everywhere())
        .addAllNamespaces(scope.namespaces())
        .addAllPatterns(scope.patterns())
        .build();
  }

  static Wire.CommandOutcome.Builder done(List<String> partQueues) {
    return Wire.CommandOutcome.newBuilder().setDone(true).addAllPartQueues(partQueues);
  }

  static JobCommand.Cancel command(Wire.Cancel message) {
    Cancellation items = cancellation(message.getItems());
    return new JobCommand.Cancel(
        items.ids().stream().map(ItemId::parse).toList(),
        items.reason(),
        items.scope(),
        message.getPartsOfDead());
  }

  static JobCommand.CancelParts command(Wire.CancelParts message) {
    return new JobCommand.CancelParts(
        message.getCancellationsList().stream().map(CancelCodec::cancellation).toList(),
        message.getOnlyWithParts(),
        message.getNestedQueuesList(),
        message.getUntilEnded());
  }

  static CancelResult result(Wire.CommandOutcome outcome) {
    return new CancelResult(
        outcome.getCancelStatesList().stream().map(STATES::get).toList(),
        outcome.getPartQueuesList(),
        outcome.getCancelledParentsList());
  }

  private static Cancellation cancellation(Wire.Cancellation message) {
    return new Cancellation(
        message.getIdsList(),
        message.getReason(),
        new CancelScope(
            message.getEverywhere(), message.getNamespacesList(), message.getPatternsList()));
  }
}
