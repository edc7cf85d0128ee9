package io.querator.node.peer;

import com.google.protobuf.Message;
import io.querator.node.peer.message.Wire;
import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.ControlCommand;
import io.querator.queue.JobCommand;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.Outcome;
import io.querator.queue.TransferCommand;
import io.querator.service.routing.Peers.Target;
import io.querator.storage.PartitionKey;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The commands that one node can execute in a partition of another, as messages of `peer.proto`.
///
/// To send a further command, add its subject to [QueueSubject#COMMANDS], and one case each to
/// [#encode] and [#decode].
final class RemoteCommands {
  private RemoteCommands() {}

  /// A command on the sending node.
  ///
  /// @param result reads the command's result from the answer, if it was executed
  record Outgoing<Q extends Message>(
      QueueSubject<Q, Wire.CommandOutcome> subject,
      Q message,
      Function<Wire.CommandOutcome, ?> result) {}

  /// A command on the receiving node.
  ///
  /// @param result writes the command's result, if it was executed
  record Incoming<R>(
      Wire.Partition partition, Command<R> command, Function<R, Wire.CommandOutcome> result) {
    Wire.CommandOutcome answer(Outcome<R> outcome) {
      return QueueCodec.message(outcome, result);
    }
  }

  /// @throws IllegalArgumentException if commands of that kind are not sent between nodes
  static Outgoing<?> encode(Target target, Command<?> command) {
    Wire.Partition partition = QueueCodec.message(target);
    return switch (command) {
      case AddCommand.Produce produce ->
          new Outgoing<>(
              QueueSubject.BRING, AffinityCodec.message(target, produce), AffinityCodec::produced);
      case AddCommand.AtAffinityKey<?> keyed ->
          new Outgoing<>(
              QueueSubject.BRING,
              AffinityCodec.message(target, keyed),
              AffinityCodec.ifTaken(answer ->
                  keyed.brought() instanceof AddCommand.Produce
                      ? AffinityCodec.produced(answer)
                      : true));
      case AddCommand.FindAffinityKeys find ->
          new Outgoing<>(
              QueueSubject.FIND_AFFINITY_KEYS,
              AffinityCodec.message(target, find),
              AffinityCodec.ifTaken(AffinityCodec::presence));
      case ControlCommand.ChangePart(var change) ->
          new Outgoing<>(
              QueueSubject.CHANGE_PART, FlowCodec.message(partition, change), FlowCodec::answer);
      case TransferCommand.Accept accept ->
          new Outgoing<>(
              QueueSubject.ACCEPT,
              TransferCodec.message(partition, accept),
              TransferCodec::decision);
      case TransferCommand.AcceptOutbox accept ->
          new Outgoing<>(
              QueueSubject.ACCEPT_OUTBOX,
              TransferCodec.message(target, accept),
              TransferCodec::decision);
      case TransferCommand.IsSettled(var batchTarget) ->
          new Outgoing<>(
              QueueSubject.IS_SETTLED,
              Wire.IsSettled.newBuilder()
                  .setPartition(partition)
                  .setTarget(batchTarget.bits())
                  .build(),
              Wire.CommandOutcome::getDone);
      case JobCommand.Cancel cancel ->
          new Outgoing<>(
              QueueSubject.CANCEL, CancelCodec.message(partition, cancel), CancelCodec::result);
      case JobCommand.CancelParts parts ->
          new Outgoing<>(
              QueueSubject.CANCEL_PARTS,
              CancelCodec.message(partition, parts),
              AffinityCodec.ifTaken(answer -> List.copyOf(answer.getPartQueuesList())));
      case GiveBack lease ->
          new Outgoing<>(
              QueueSubject.GIVE_BACK,
              QueueCodec.message(target, lease),
              Wire.CommandOutcome::getDone);
      case TransferCommand.LegacyTakeDead(var items) ->
          new Outgoing<>(
              QueueSubject.TAKE_DEAD,
              Wire.TakeDead.newBuilder()
                  .setPartition(partition)
                  .addAllItems(items.stream().map(QueueCodec::message).toList())
                  .build(),
              Wire.CommandOutcome::getDone);
      case TransferCommand.LegacyForgetDead(var keys) ->
          new Outgoing<>(
              QueueSubject.FORGET_DEAD,
              Wire.ForgetDead.newBuilder()
                  .setPartition(partition)
                  .addAllKeys(keys.stream().map(QueueCodec::message).toList())
                  .build(),
              Wire.CommandOutcome::getDone);
      case AddCommand.FindKey(var key) ->
          new Outgoing<>(
              QueueSubject.FIND_KEY,
              Wire.FindKey.newBuilder()
                  .setPartition(partition)
                  .setKey(QueueCodec.message(key))
                  .build(),
              QueueCodec::found);
      default ->
          throw new IllegalArgumentException(
              command.getClass().getSimpleName() + " is not sent between nodes");
    };
  }

  /// @throws IllegalArgumentException if the message is not a valid command
  static Incoming<?> decode(Message message) {
    return switch (message) {
      case Wire.Bring bring -> decode(bring);
      case Wire.FindAffinityKeys find ->
          new Incoming<>(
              find.getPartition(),
              AffinityCodec.question(find),
              orDeclined(AffinityCodec::message));
      case Wire.PartChange change ->
          new Incoming<>(
              change.getPartition(),
              new ControlCommand.ChangePart(FlowCodec.change(change)),
              FlowCodec::done);
      case Wire.Accept accept ->
          new Incoming<>(
              accept.getPartition(), TransferCodec.accept(accept), TransferCodec::message);
      case Wire.AcceptOutbox accept ->
          new Incoming<>(
              accept.getPartition(), TransferCodec.accept(accept), TransferCodec::message);
      case Wire.IsSettled question ->
          new Incoming<>(
              question.getPartition(),
              new TransferCommand.IsSettled(new PartitionKey(question.getTarget())),
              AffinityCodec::taken);
      case Wire.Cancel cancel ->
          new Incoming<>(cancel.getPartition(), CancelCodec.command(cancel), CancelCodec::message);
      case Wire.CancelParts parts ->
          new Incoming<>(
              parts.getPartition(),
              CancelCodec.command(parts),
              orDeclined(queues -> CancelCodec.done(queues).build()));
      case Wire.GiveBack lease ->
          new Incoming<>(lease.getPartition(), QueueCodec.giveBack(lease), AffinityCodec::taken);
      case Wire.TakeDead take ->
          new Incoming<>(take.getPartition(), takeDead(take.getItemsList()), AffinityCodec::taken);
      case Wire.ForgetDead forget ->
          new Incoming<>(
              forget.getPartition(),
              new TransferCommand.LegacyForgetDead(
                  forget.getKeysList().stream().map(QueueCodec::hash).toList()),
              AffinityCodec::taken);
      case Wire.FindKey find ->
          new Incoming<>(
              find.getPartition(),
              new AddCommand.FindKey(QueueCodec.hash(find.getKey())),
              QueueCodec::found);
      default ->
          throw new IllegalArgumentException(
              message.getDescriptorForType().getName() + " is not a command");
    };
  }

  private static Incoming<?> decode(Wire.Bring bring) {
    if (!bring.hasProduce()) {
      return new Incoming<>(
          bring.getPartition(),
          AffinityCodec.atAffinityKey(bring.getAdmission(), takeDead(bring.getRedrivenList())),
          orDeclined(AffinityCodec::taken));
    }
    AddCommand.Produce produce = AffinityCodec.produce(bring.getProduce());
    return bring.hasAdmission()
        ? new Incoming<>(
            bring.getPartition(),
            AffinityCodec.atAffinityKey(bring.getAdmission(), produce),
            orDeclined(AffinityCodec::message))
        : new Incoming<>(bring.getPartition(), produce, AffinityCodec::message);
  }

  private static TransferCommand.LegacyTakeDead takeDead(List<Wire.DeadItem> items) {
    return new TransferCommand.LegacyTakeDead(items.stream().map(QueueCodec::dead).toList());
  }

  /// Writes the result of a command that the partition may decline.
  private static <R> Function<Optional<R>, Wire.CommandOutcome> orDeclined(
      Function<R, Wire.CommandOutcome> result) {
    return answer -> answer.map(result).orElseGet(() -> AffinityCodec.taken(false));
  }
}
