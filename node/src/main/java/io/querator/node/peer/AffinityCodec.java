package io.querator.node.peer;

import io.querator.cluster.WireNumbers;
import io.querator.node.peer.message.Wire;
import io.querator.queue.AddCommand;
import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.RequestKey;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.Produced;
import io.querator.queue.TransferCommand;
import io.querator.queue.model.Admission;
import io.querator.queue.model.Layout;
import io.querator.queue.model.Presence;
import io.querator.queue.model.Unique;
import io.querator.service.routing.Peers.Target;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.state.KeyHash;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Converts affinity key commands and their results to and from the messages of `peer.proto`.
final class AffinityCodec {
  private static final WireNumbers<Unique.While> WHILE =
      new WireNumbers<>(
          Unique.While.class,
          during ->
              switch (during) {
                case WAITING -> Wire.Unique.While.WAITING_VALUE;
                case NOT_DONE -> Wire.Unique.While.NOT_DONE_VALUE;
                case WITHIN -> Wire.Unique.While.WITHIN_VALUE;
              });

  private static final WireNumbers<Produced.Result> RESULTS =
      new WireNumbers<>(
          Produced.Result.class,
          result ->
              switch (result) {
                case ADDED -> Wire.Produced.Result.ADDED_VALUE;
                case REPEATED -> Wire.Produced.Result.REPEATED_VALUE;
                case KEY_REUSED -> Wire.Produced.Result.KEY_REUSED_VALUE;
              });

  private AffinityCodec() {}

  static Wire.FindAffinityKeys message(Target target, AddCommand.FindAffinityKeys question) {
    return Wire.FindAffinityKeys.newBuilder()
        .setPartition(QueueCodec.message(target))
        .setLayout(message(question.layout()))
        .addAllAffinityKeys(numbers(question.affinityKeys()))
        .addAllKeys(question.keys().stream().map(QueueCodec::message).toList())
        .build();
  }

  static Wire.Bring message(Target target, AddCommand.Produce produce) {
    Wire.Produce.Builder message =
        Wire.Produce.newBuilder().setArrivedAt(produce.arrivedAt()).setWantsIds(produce.wantsIds());
    produce.newItems().forEach(item -> message.addItems(message(item)));
    RequestKey key = produce.key();
    if (key != null) {
      message.setKey(QueueCodec.message(key.key())).setRequest(QueueCodec.message(key.request()));
    }
    return Wire.Bring.newBuilder()
        .setPartition(QueueCodec.message(target))
        .setProduce(message)
        .build();
  }

  static Wire.Bring message(Target target, AddCommand.AtAffinityKey<?> command) {
    Wire.Bring.Builder message =
        switch (command.brought()) {
          case AddCommand.Produce produce -> message(target, produce).toBuilder();
          case TransferCommand.LegacyTakeDead(var dead) ->
              Wire.Bring.newBuilder()
                  .setPartition(QueueCodec.message(target))
                  .addAllRedriven(dead.stream().map(QueueCodec::message).toList());
          default ->
              throw new IllegalArgumentException("only produced and redriven items are sent");
        };
    return message.setAdmission(message(command.admission())).build();
  }

  static Wire.Admission message(Admission admission) {
    return Wire.Admission.newBuilder()
        .setLayout(message(admission.layout()))
        .addAllAffinityKeys(numbers(admission.affinityKeys()))
        .setWhole(admission.whole())
        .putAllTokens(byNumber(admission.tokens()))
        .build();
  }

  private static Wire.NewItem message(NewItem item) {
    Wire.NewItem.Builder message =
        Wire.NewItem.newBuilder()
            .setContent(QueueCodec.message(item.content()))
            .setEnqueueAt(item.enqueueAt());
    Unique unique = item.unique();
    if (unique != null) {
      message.setUnique(
          Wire.Unique.newBuilder()
              .setDuringValue(WHILE.of(unique.during()))
              .setWindow(unique.windowMicros())
              .setReplace(unique.replace())
              .setMaxDelay(unique.maxDelayMicros())
              .setPartitionKey(unique.partitionKey())
              .setProtectsStarted(unique.protectsStarted()));
    }
    return message.build();
  }

  private static Wire.Layout message(Layout layout) {
    return Wire.Layout.newBuilder()
        .setVersion(layout.version())
        .setCount(layout.count())
        .setIndex(layout.index())
        .build();
  }

  static Wire.CommandOutcome message(Presence presence) {
    return Wire.CommandOutcome.newBuilder()
        .setDone(true)
        .setPresence(
            Wire.Presence.newBuilder()
                .addAllDisplacedKeys(numbers(presence.displacedKeys()))
                .addAllKeys(presence.keys().stream().map(QueueCodec::message).toList())
                .putAllTokens(byNumber(presence.tokens()))
                .setVacated(presence.vacated()))
        .build();
  }

  static Wire.CommandOutcome message(Produced produced) {
    return Wire.CommandOutcome.newBuilder()
        .setDone(true)
        .setProduced(
            Wire.Produced.newBuilder()
                .setResultValue(RESULTS.of(produced.result()))
                .addAllIds(produced.ids().stream().map(ItemId::toString).toList())
                .addAllDuplicates(produced.duplicates()))
        .build();
  }

  static Wire.CommandOutcome taken(boolean taken) {
    return Wire.CommandOutcome.newBuilder().setDone(taken).build();
  }

  /// Reads the result of a command that the partition may decline.
  static <R> Function<Wire.CommandOutcome, Optional<R>> ifTaken(
      Function<Wire.CommandOutcome, R> done) {
    return message -> message.getDone() ? Optional.of(done.apply(message)) : Optional.empty();
  }

  static AddCommand.FindAffinityKeys question(Wire.FindAffinityKeys message) {
    return new AddCommand.FindAffinityKeys(
        layout(message.getLayout()),
        Set.copyOf(affinityKeys(message.getAffinityKeysList())),
        hashes(message.getKeysList()));
  }

  static AddCommand.Produce produce(Wire.Produce message) {
    RequestKey key =
        message.hasKey()
            ? new RequestKey(
                QueueCodec.hash(message.getKey()), QueueCodec.hash(message.getRequest()))
            : null;
    return new AddCommand.Produce(
        message.getItemsList().stream().map(AffinityCodec::item).toList(),
        message.getArrivedAt(),
        key,
        message.getWantsIds());
  }

  static <R> AddCommand.AtAffinityKey<R> atAffinityKey(Wire.Admission message, Command<R> brought) {
    return new AddCommand.AtAffinityKey<>(admission(message), brought);
  }

  static Admission admission(Wire.Admission message) {
    return new Admission(
        layout(message.getLayout()),
        affinityKeys(message.getAffinityKeysList()),
        message.getWhole(),
        byAffinityKey(message.getTokensMap()));
  }

  static Presence presence(Wire.CommandOutcome outcome) {
    Wire.Presence message = outcome.getPresence();
    return new Presence(
        Set.copyOf(affinityKeys(message.getDisplacedKeysList())),
        hashes(message.getKeysList()),
        byAffinityKey(message.getTokensMap()),
        message.getVacated());
  }

  static Produced produced(Wire.CommandOutcome outcome) {
    Wire.Produced message = outcome.getProduced();
    return new Produced(
        RESULTS.constant(message.getResultValue(), Produced.Result.ADDED),
        message.getIdsList().stream().map(QueueCodec::id).toList(),
        message.getDuplicatesList());
  }

  private static NewItem item(Wire.NewItem message) {
    return new NewItem(
        QueueCodec.content(message.getContent()),
        message.getEnqueueAt(),
        message.hasUnique() ? unique(message.getUnique()) : null);
  }

  private static Unique unique(Wire.Unique message) {
    return new Unique(
        WHILE.constant(message.getDuringValue(), Unique.While.WAITING),
        message.getWindow(),
        message.getReplace(),
        message.getMaxDelay(),
        message.getPartitionKey(),
        message.getProtectsStarted());
  }

  private static Layout layout(Wire.Layout message) {
    return new Layout(message.getVersion(), message.getCount(), message.getIndex());
  }

  private static Set<KeyHash> hashes(List<Wire.Hash> messages) {
    return messages.stream().map(QueueCodec::hash).collect(Collectors.toSet());
  }

  private static List<Long> numbers(Collection<AffinityKey> affinityKeys) {
    return affinityKeys.stream().map(AffinityKey::key).toList();
  }

  private static List<AffinityKey> affinityKeys(List<Long> numbers) {
    return numbers.stream().map(AffinityKey::new).toList();
  }

  private static Map<Long, Double> byNumber(Map<AffinityKey, Double> tokens) {
    return tokens.entrySet().stream()
        .collect(Collectors.toMap(one -> one.getKey().key(), Map.Entry::getValue));
  }

  private static Map<AffinityKey, Double> byAffinityKey(Map<Long, Double> tokens) {
    return tokens.entrySet().stream()
        .collect(Collectors.toMap(one -> new AffinityKey(one.getKey()), Map.Entry::getValue));
  }
}
