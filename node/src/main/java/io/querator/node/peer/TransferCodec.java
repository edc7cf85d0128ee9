package io.querator.node.peer;

import io.querator.node.peer.message.Wire;
import io.querator.queue.TransferCommand;
import io.querator.queue.model.Admission;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferTarget;
import io.querator.service.routing.Peers.Target;
import io.querator.storage.PartitionKey;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.BatchId;
import io.querator.storage.state.TransferSender;
import io.querator.storage.state.TransferSource;

/// Converts transfer batches and their decisions to and from the messages of `peer.proto`.
final class TransferCodec {
  private TransferCodec() {}

  static Wire.Accept message(Wire.Partition partition, TransferCommand.Accept command) {
    TransferSender sender = command.sender();
    Wire.Accept.Builder message =
        Wire.Accept.newBuilder()
            .setPartition(partition)
            .setSender(QueueCodec.message(sender.queue(), sender.partition()))
            .setSource(message(sender.source()))
            .setBatch(message(command.batch()));
    command.transfers().forEach(transfer -> message.addTransfers(message(transfer)));
    Admission admission = command.admission();
    if (admission != null) {
      message.setAdmission(AffinityCodec.message(admission));
    }
    return message.build();
  }

  /// @throws IllegalArgumentException if the message has a source or reason of a later version
  static TransferCommand.Accept accept(Wire.Accept message) {
    PartitionKey sender = QueueCodec.key(message.getSender());
    String queue = message.getPartition().getQueue();
    return new TransferCommand.Accept(
        new TransferSender(message.getSender().getQueue(), sender, source(message.getSource())),
        batch(message.getBatch()),
        message.getTransfersList().stream().map(transfer -> transfer(queue, transfer)).toList(),
        message.hasAdmission() ? AffinityCodec.admission(message.getAdmission()) : null);
  }

  static Wire.AcceptOutbox message(Target target, TransferCommand.AcceptOutbox command) {
    Wire.AcceptOutbox.Builder message =
        Wire.AcceptOutbox.newBuilder()
            .setPartition(QueueCodec.message(target))
            .setOutbox(command.outbox())
            .setBatch(message(command.batch()))
            .setProduce(AffinityCodec.message(target, command.produce()).getProduce());
    Admission admission = command.admission();
    if (admission != null) {
      message.setAdmission(AffinityCodec.message(admission));
    }
    return message.build();
  }

  static TransferCommand.AcceptOutbox accept(Wire.AcceptOutbox message) {
    return new TransferCommand.AcceptOutbox(
        message.getOutbox(),
        batch(message.getBatch()),
        AffinityCodec.produce(message.getProduce()),
        message.hasAdmission() ? AffinityCodec.admission(message.getAdmission()) : null);
  }

  static Wire.CommandOutcome message(BatchDecision decision) {
    Wire.BatchDecision.Builder message =
        Wire.BatchDecision.newBuilder()
            .setBatch(message(decision.batch()))
            .setAccepted(decision.accepted())
            .addAllRefused(decision.refused());
    for (BatchDecision.Run run : decision.runs()) {
      message.addRunsBuilder().setIndex(run.index()).setId(run.id()).setSkipped(run.skipped());
    }
    return Wire.CommandOutcome.newBuilder().setDone(true).setDecision(message).build();
  }

  static BatchDecision decision(Wire.CommandOutcome outcome) {
    Wire.BatchDecision message = outcome.getDecision();
    return new BatchDecision(
        batch(message.getBatch()),
        message.getAccepted(),
        message.getRunsList().stream()
            .map(run -> new BatchDecision.Run(run.getIndex(), run.getId(), run.getSkipped()))
            .toList(),
        message.getRefusedList());
  }

  private static Wire.Transfer message(Transfer transfer) {
    return Wire.Transfer.newBuilder()
        .setReason(
            switch (transfer.reason()) {
              case DEAD_LETTER -> Wire.Transfer.Reason.DEAD_LETTER;
              case REDRIVE -> Wire.Transfer.Reason.REDRIVE;
              case CRON_RUN -> Wire.Transfer.Reason.CRON_RUN;
              case FOLLOW_UP -> Wire.Transfer.Reason.FOLLOW_UP;
              case REPORT -> Wire.Transfer.Reason.REPORT;
              case COPY -> Wire.Transfer.Reason.COPY;
            })
        .setPartitionIndex(transfer.target().partition())
        .setItem(QueueCodec.message(transfer.item()))
        .build();
  }

  private static Transfer transfer(String queue, Wire.Transfer message) {
    Transfer.Reason reason =
        switch (message.getReason()) {
          case DEAD_LETTER -> Transfer.Reason.DEAD_LETTER;
          case REDRIVE -> Transfer.Reason.REDRIVE;
          case CRON_RUN -> Transfer.Reason.CRON_RUN;
          case FOLLOW_UP -> Transfer.Reason.FOLLOW_UP;
          case REPORT -> Transfer.Reason.REPORT;
          case COPY -> Transfer.Reason.COPY;
          case UNRECOGNIZED ->
              throw new IllegalArgumentException(
                  "unknown transfer reason " + message.getReasonValue());
        };
    return new Transfer(
        reason,
        new TransferTarget(queue, message.getPartitionIndex()),
        QueueCodec.dead(message.getItem()));
  }

  private static Wire.Accept.Source message(TransferSource source) {
    return switch (source) {
      case DEAD -> Wire.Accept.Source.DEAD;
      case REDRIVEN -> Wire.Accept.Source.REDRIVEN;
      case OUTGOING -> Wire.Accept.Source.OUTGOING;
      case REPORTS -> Wire.Accept.Source.REPORTS;
    };
  }

  private static TransferSource source(Wire.Accept.Source message) {
    return switch (message) {
      case DEAD -> TransferSource.DEAD;
      case REDRIVEN -> TransferSource.REDRIVEN;
      case OUTGOING -> TransferSource.OUTGOING;
      case REPORTS -> TransferSource.REPORTS;
      case UNRECOGNIZED -> throw new IllegalArgumentException("unknown transfer source");
    };
  }

  private static Wire.BatchId message(BatchId batch) {
    return Wire.BatchId.newBuilder().setNumber(batch.number()).setToken(batch.token()).build();
  }

  private static BatchId batch(Wire.BatchId message) {
    return new BatchId(message.getNumber(), message.getToken());
  }
}
