package io.querator.node.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.querator.cluster.WireNumbers;
import io.querator.node.peer.message.Wire;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.LeasedItem;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Outcome.Refused;
import io.querator.queue.Outcome.Unknown;
import io.querator.queue.model.TransferItem;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.service.lease.ForwardedLeases;
import io.querator.service.lease.LeasePeers.Answer;
import io.querator.service.lease.LeasePeers.Hinted;
import io.querator.service.routing.Peers.Target;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemContent;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;

/// Converts items, leases and command outcomes to and from the messages of `peer.proto`.
///
/// The decoding methods throw an [IllegalArgumentException] if a message is invalid.
final class QueueCodec {
  private static final WireNumbers<Reason> REASONS =
      new WireNumbers<>(
          Reason.class,
          reason ->
              switch (reason) {
                case OVERLOADED -> Wire.Reason.OVERLOADED_VALUE;
                case TIMEOUT -> Wire.Reason.TIMEOUT_VALUE;
                case FAILING -> Wire.Reason.FAILING_VALUE;
                case MOVED -> Wire.Reason.MOVED_VALUE;
                case DELETED -> Wire.Reason.DELETED_VALUE;
                case SHUTDOWN -> Wire.Reason.SHUTDOWN_VALUE;
                case LEFT -> Wire.Reason.LEFT_VALUE;
                case PAUSED -> Wire.Reason.PAUSED_VALUE;
              });

  private static final WireNumbers<Answer> ANSWERS =
      new WireNumbers<>(
          Answer.class,
          answer ->
              switch (answer) {
                case NO -> Wire.WaitAnswer.Answer.NO_VALUE;
                case YES -> Wire.WaitAnswer.Answer.YES_VALUE;
                case UNKNOWN -> Wire.WaitAnswer.Answer.UNKNOWN_VALUE;
              });

  private static final WireNumbers<Hinted> HINTED =
      new WireNumbers<>(
          Hinted.class,
          hinted ->
              switch (hinted) {
                case TOOK -> Wire.HintAnswer.Hinted.TOOK_VALUE;
                case NOTHING -> Wire.HintAnswer.Hinted.NOTHING_VALUE;
                case NOBODY -> Wire.HintAnswer.Hinted.NOBODY_VALUE;
              });

  private QueueCodec() {}

  private static Reason reason(int number) {
    return REASONS.constant(number, Reason.FAILING);
  }

  static Wire.WaitAnswer message(Answer answer) {
    return Wire.WaitAnswer.newBuilder().setAnswerValue(ANSWERS.of(answer)).build();
  }

  static Answer answer(Wire.WaitAnswer message) {
    return ANSWERS.constant(message.getAnswerValue(), Answer.UNKNOWN);
  }

  static Wire.HintAnswer message(Hinted hinted) {
    return Wire.HintAnswer.newBuilder().setHintedValue(HINTED.of(hinted)).build();
  }

  static Hinted hinted(Wire.HintAnswer message) {
    return HINTED.constant(message.getHintedValue(), Hinted.NOBODY);
  }

  static Wire.Partition message(Target target) {
    return message(target.queue(), target.partition());
  }

  static Wire.Partition message(String queue, PartitionKey key) {
    return Wire.Partition.newBuilder().setQueue(queue).setKey(key.bits()).build();
  }

  static PartitionKey key(Wire.Partition message) {
    return new PartitionKey(message.getKey());
  }

  static ItemId id(String text) {
    try {
      return ItemId.parse(text);
    } catch (ItemId.MalformedException e) {
      throw new IllegalArgumentException("not an item's id", e);
    }
  }

  static Wire.Content message(ItemContent content) {
    Wire.Content.Builder message =
        Wire.Content.newBuilder()
            .setKind(content.kind())
            .setReference(content.reference())
            .setEncoding(content.encoding())
            .setPayload(wrapped(content.payload()));
    byte[] extra = content.extra();
    return extra == null ? message.build() : message.setExtra(wrapped(extra)).build();
  }

  /// Wraps without copying, which is safe because an item's arrays are never modified.
  private static ByteString wrapped(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  static ItemContent content(Wire.Content message) {
    String kind = message.getKind();
    String reference = message.getReference();
    String encoding = message.getEncoding();
    byte[] payload = message.getPayload().toByteArray();
    return message.hasExtra()
        ? new ItemContent(kind, reference, encoding, payload, message.getExtra().toByteArray())
        : new ItemContent(kind, reference, encoding, payload);
  }

  static Wire.DeadItem message(TransferItem item) {
    return Wire.DeadItem.newBuilder()
        .setSourceId(item.sourceId())
        .setContent(message(item.content()))
        .build();
  }

  static TransferItem dead(Wire.DeadItem message) {
    return new TransferItem(message.getSourceId(), content(message.getContent()));
  }

  static Wire.Hash message(KeyHash hash) {
    return Wire.Hash.newBuilder().setHigh(hash.high()).setLow(hash.low()).build();
  }

  static KeyHash hash(Wire.Hash message) {
    return new KeyHash(message.getHigh(), message.getLow());
  }

  private static Wire.KeyEntry message(KeyEntry entry) {
    return Wire.KeyEntry.newBuilder()
        .setHash(message(entry.hash()))
        .setMinute(entry.minute())
        .setRequest(message(entry.request()))
        .setFirst(entry.first())
        .setCount(entry.count())
        .build();
  }

  private static KeyEntry entry(Wire.KeyEntry message) {
    return new KeyEntry(
        hash(message.getHash()),
        message.getMinute(),
        hash(message.getRequest()),
        message.getFirst(),
        message.getCount());
  }

  /// Encodes the result of a key lookup.
  static Wire.CommandOutcome found(Optional<KeyEntry> entry) {
    Wire.CommandOutcome.Builder message =
        Wire.CommandOutcome.newBuilder().setDone(entry.isPresent());
    entry.ifPresent(found -> message.setKey(message(found)));
    return message.build();
  }

  static Optional<KeyEntry> found(Wire.CommandOutcome message) {
    return message.getDone() ? Optional.of(entry(message.getKey())) : Optional.empty();
  }

  /// @param arrivedAt when the request arrived, in microseconds by the monotonic clock
  static Wire.LeaseAnswer message(LeaseAnswer answer, long arrivedAt) {
    Wire.LeaseAnswer.Builder message = Wire.LeaseAnswer.newBuilder();
    return switch (answer) {
      case LeaseAnswer.Leased lease -> {
        Wire.Leased.Builder leased =
            Wire.Leased.newBuilder()
                .setPartition(lease.partition())
                .setLease(lease.lease())
                .setLasts(ForwardedLeases.lasts(lease, arrivedAt));
        lease.items().forEach(item -> leased.addItems(message(item)));
        yield message.setLeased(leased).build();
      }
      case LeaseAnswer.RanOut() -> message.setEnded(Wire.Reason.TIMEOUT).setRanOut(true).build();
      case LeaseAnswer.Ended(var reason) -> message.setEndedValue(REASONS.of(reason)).build();
      case LeaseAnswer.Unknown() -> message.setEnded(Wire.Reason.NOT_KNOWN).build();
    };
  }

  /// @param endsAt see [ForwardedLeases.Request#endsAt]
  static LeaseAnswer lease(Wire.LeaseAnswer message, LongUnaryOperator endsAt) {
    if (message.getRanOut()) {
      return new LeaseAnswer.RanOut();
    }
    return switch (message.getAnswerCase()) {
      case LEASED ->
          new LeaseAnswer.Leased(
              message.getLeased().getPartition(),
              message.getLeased().getItemsList().stream().map(QueueCodec::item).toList(),
              message.getLeased().getLease(),
              endsAt.applyAsLong(message.getLeased().getLasts()));
      case ENDED ->
          message.getEnded() == Wire.Reason.NOT_KNOWN
              ? new LeaseAnswer.Unknown()
              : new LeaseAnswer.Ended(reason(message.getEndedValue()));
      case ANSWER_NOT_SET -> throw new IllegalArgumentException("an unknown answer to a lease");
    };
  }

  static Wire.GiveBack message(Target target, GiveBack lease) {
    return Wire.GiveBack.newBuilder()
        .setPartition(message(target))
        .addAllIds(lease.ids().stream().map(ItemId::toString).toList())
        .setDeadline(lease.deadline())
        .setLease(lease.lease())
        .build();
  }

  static GiveBack giveBack(Wire.GiveBack message) {
    return new GiveBack(
        message.getIdsList().stream().map(QueueCodec::id).toList(),
        message.getLease(),
        message.getDeadline());
  }

  private static Wire.LeasedItem message(LeasedItem item) {
    return Wire.LeasedItem.newBuilder()
        .setId(item.id().toString())
        .setAttempts(item.attempts())
        .setDeadline(item.deadline())
        .setContent(message(item.content()))
        .setCreatedAt(item.createdAt())
        .build();
  }

  private static LeasedItem item(Wire.LeasedItem message) {
    return new LeasedItem(
        id(message.getId()),
        message.getAttempts(),
        message.getDeadline(),
        message.getCreatedAt(),
        content(message.getContent()));
  }

  /// @param done encodes the result of a command that was executed
  static <R> Wire.CommandOutcome message(
      Outcome<R> outcome, Function<R, Wire.CommandOutcome> done) {
    Wire.CommandOutcome.Builder message = Wire.CommandOutcome.newBuilder();
    return switch (outcome) {
      case Done<R>(var value) -> done.apply(value);
      case NotExecuted<R>(var reason) -> message.setNotExecutedValue(REASONS.of(reason)).build();
      case Unknown<R>(var late) -> message.setUnknown(late).build();
      case Refused<R>(var text) -> message.setRefused(text).build();
    };
  }

  /// @param done decodes the result of a command that was executed
  static <R> Outcome<R> outcome(
      Wire.CommandOutcome message, Function<Wire.CommandOutcome, R> done) {
    return switch (message.getOutcomeCase()) {
      case DONE -> new Done<>(done.apply(message));
      case NOT_EXECUTED -> new NotExecuted<>(reason(message.getNotExecutedValue()));
      case UNKNOWN -> new Unknown<>(message.getUnknown());
      case REFUSED -> new Refused<>(message.getRefused());
      case OUTCOME_NOT_SET -> throw new IllegalArgumentException("an unknown outcome");
    };
  }
}
