package io.querator.node.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.querator.node.peer.earlier.EarlierForm;
import io.querator.node.peer.message.Wire;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A type of queue message between nodes. `peer.proto` documents each type.
///
/// @param name the last part of the request path
/// @param request the default instance of the request message
/// @param answer the default instance of the answer's message
record QueueSubject<Q extends Message, A extends Message>(String name, Q request, A answer) {
  static final QueueSubject<Wire.Announcement, Wire.Confirmation> ANNOUNCE =
      new QueueSubject<>(
          "queue/announce",
          Wire.Announcement.getDefaultInstance(),
          Wire.Confirmation.getDefaultInstance());

  static final QueueSubject<Wire.Lease, Wire.LeaseAnswer> LEASE =
      new QueueSubject<>(
          "queue/lease", Wire.Lease.getDefaultInstance(), Wire.LeaseAnswer.getDefaultInstance());

  static final QueueSubject<Wire.GiveBack, Wire.CommandOutcome> GIVE_BACK =
      command("queue/give-back-lease", Wire.GiveBack.getDefaultInstance());

  /// Previous release: its nodes do not know the ids of each other's leases.
  static final QueueSubject<Wire.GiveBack, Wire.Done> GIVE_BACK_UNNAMED =
      heard("queue/give-back", Wire.GiveBack.getDefaultInstance());

  static final QueueSubject<Wire.Withdrawal, Wire.Done> WITHDRAW =
      heard("queue/withdraw", Wire.Withdrawal.getDefaultInstance());

  static final QueueSubject<Wire.Wait, Wire.WaitAnswer> WAIT =
      new QueueSubject<>(
          "queue/wait", Wire.Wait.getDefaultInstance(), Wire.WaitAnswer.getDefaultInstance());

  static final QueueSubject<Wire.WaitNoMore, Wire.Done> WAIT_NO_MORE =
      heard("queue/wait-no-more", Wire.WaitNoMore.getDefaultInstance());

  static final QueueSubject<Wire.Yield, Wire.WaitAnswer> YIELD =
      new QueueSubject<>(
          "queue/yield", Wire.Yield.getDefaultInstance(), Wire.WaitAnswer.getDefaultInstance());

  static final QueueSubject<Wire.Interest, Wire.InterestAnswer> INTEREST =
      new QueueSubject<>(
          "queue/interest",
          Wire.Interest.getDefaultInstance(),
          Wire.InterestAnswer.getDefaultInstance());

  static final QueueSubject<Wire.Hint, Wire.HintAnswer> HINT =
      new QueueSubject<>(
          "queue/hint", Wire.Hint.getDefaultInstance(), Wire.HintAnswer.getDefaultInstance());

  static final QueueSubject<Wire.Bring, Wire.CommandOutcome> BRING =
      command("queue/bring", Wire.Bring.getDefaultInstance());

  static final QueueSubject<Wire.FindAffinityKeys, Wire.CommandOutcome> FIND_AFFINITY_KEYS =
      command("queue/find-homes", Wire.FindAffinityKeys.getDefaultInstance());

  static final QueueSubject<Wire.Accept, Wire.CommandOutcome> ACCEPT =
      command("queue/accept", Wire.Accept.getDefaultInstance());
  static final QueueSubject<Wire.AcceptOutbox, Wire.CommandOutcome> ACCEPT_OUTBOX =
      command("queue/accept-outbox", Wire.AcceptOutbox.getDefaultInstance());
  static final QueueSubject<Wire.IsSettled, Wire.CommandOutcome> IS_SETTLED =
      command("queue/is-settled", Wire.IsSettled.getDefaultInstance());
  static final QueueSubject<Wire.TakeDead, Wire.CommandOutcome> TAKE_DEAD =
      command("queue/take-dead", Wire.TakeDead.getDefaultInstance());

  static final QueueSubject<Wire.ForgetDead, Wire.CommandOutcome> FORGET_DEAD =
      command("queue/forget-dead", Wire.ForgetDead.getDefaultInstance());

  static final QueueSubject<Wire.FindKey, Wire.CommandOutcome> FIND_KEY =
      command("queue/find-key", Wire.FindKey.getDefaultInstance());

  static final QueueSubject<Wire.LocateJobs, Wire.CommandOutcome> LOCATE_JOBS =
      command("queue/locate-jobs", Wire.LocateJobs.getDefaultInstance());
  static final QueueSubject<Wire.IsEmpty, Wire.IsEmptyAnswer> IS_EMPTY =
      new QueueSubject<>(
          "queue/is-empty",
          Wire.IsEmpty.getDefaultInstance(),
          Wire.IsEmptyAnswer.getDefaultInstance());

  static final QueueSubject<Wire.SealQueue, Wire.SealedPartitions> SEAL =
      new QueueSubject<>(
          "queue/seal",
          Wire.SealQueue.getDefaultInstance(),
          Wire.SealedPartitions.getDefaultInstance());
  static final QueueSubject<Wire.FindingsRequest, Wire.FindingsAnswer> FINDINGS =
      new QueueSubject<>(
          "queue/findings",
          Wire.FindingsRequest.getDefaultInstance(),
          Wire.FindingsAnswer.getDefaultInstance());
  static final QueueSubject<Wire.StatsRequest, Wire.StatsAnswer> STATS =
      new QueueSubject<>(
          "queue/figures",
          Wire.StatsRequest.getDefaultInstance(),
          Wire.StatsAnswer.getDefaultInstance());

  static final QueueSubject<Wire.HoldersRequest, Wire.HoldersAnswer> HOLDERS =
      new QueueSubject<>(
          "queue/holders",
          Wire.HoldersRequest.getDefaultInstance(),
          Wire.HoldersAnswer.getDefaultInstance());

  static final QueueSubject<Wire.FindParts, Wire.FoundParts> FIND_PARTS =
      new QueueSubject<>(
          "queue/find-parts",
          Wire.FindParts.getDefaultInstance(),
          Wire.FoundParts.getDefaultInstance());
  static final QueueSubject<Wire.ActivityRequest, Wire.ActivityAnswer> ACTIVITY =
      new QueueSubject<>(
          "queue/activity",
          Wire.ActivityRequest.getDefaultInstance(),
          Wire.ActivityAnswer.getDefaultInstance());
  static final QueueSubject<Wire.AccessChanges, Wire.AccessAnswer> ACCESS =
      new QueueSubject<>(
          "queue/access",
          Wire.AccessChanges.getDefaultInstance(),
          Wire.AccessAnswer.getDefaultInstance());

  static final QueueSubject<Wire.QuotasRequest, Wire.QuotasAnswer> QUOTAS =
      new QueueSubject<>(
          "queue/quotas",
          Wire.QuotasRequest.getDefaultInstance(),
          Wire.QuotasAnswer.getDefaultInstance());

  static final QueueSubject<Wire.PartChange, Wire.CommandOutcome> CHANGE_PART =
      command("queue/change-part", Wire.PartChange.getDefaultInstance());

  static final QueueSubject<Wire.Cancel, Wire.CommandOutcome> CANCEL =
      command("queue/cancel", Wire.Cancel.getDefaultInstance());
  static final QueueSubject<Wire.CancelParts, Wire.CommandOutcome> CANCEL_PARTS =
      command("queue/cancel-parts", Wire.CancelParts.getDefaultInstance());

  /// The subjects of [RemoteCommands].
  static final List<QueueSubject<?, Wire.CommandOutcome>> COMMANDS =
      List.of(
          BRING,
          GIVE_BACK,
          FIND_AFFINITY_KEYS,
          CHANGE_PART,
          ACCEPT,
          ACCEPT_OUTBOX,
          IS_SETTLED,
          CANCEL,
          CANCEL_PARTS,
          TAKE_DEAD,
          FORGET_DEAD,
          FIND_KEY);

  static final Set<QueueSubject<?, ?>> ALL =
      Stream.<QueueSubject<?, ?>>concat(
              COMMANDS.stream(),
              Stream.of(
                  ANNOUNCE,
                  LEASE,
                  GIVE_BACK_UNNAMED,
                  WITHDRAW,
                  WAIT,
                  WAIT_NO_MORE,
                  YIELD,
                  INTEREST,
                  HINT,
                  LOCATE_JOBS,
                  IS_EMPTY,
                  SEAL,
                  STATS,
                  FINDINGS,
                  HOLDERS,
                  FIND_PARTS,
                  ACTIVITY,
                  ACCESS,
                  QUOTAS))
          .collect(Collectors.toUnmodifiableSet());

  private static <Q extends Message> QueueSubject<Q, Wire.Done> heard(String name, Q request) {
    return new QueueSubject<>(name, request, Wire.Done.getDefaultInstance());
  }

  private static <Q extends Message> QueueSubject<Q, Wire.CommandOutcome> command(
      String name, Q request) {
    return new QueueSubject<>(name, request, Wire.CommandOutcome.getDefaultInstance());
  }

  /// Handles a request, and encodes the response.
  ///
  /// Previous release: a request in the [EarlierForm] is answered in that form.
  ///
  /// @throws IllegalArgumentException if the bytes are not such a request
  byte[] answered(byte[] bytes, Function<Q, A> answering) {
    return EarlierForm.isOf(bytes)
        ? EarlierForm.write(answering.apply(EarlierForm.read(request, bytes)))
        : answering.apply(read(request, bytes)).toByteArray();
  }

  /// @throws IllegalArgumentException if the bytes are not an answer
  A answer(byte[] bytes) {
    return read(answer, bytes);
  }

  @SuppressWarnings("unchecked") // a message's parser makes messages of its type
  private static <M extends Message> M read(M type, byte[] bytes) {
    try {
      return (M) type.getParserForType().parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("not a " + type.getDescriptorForType().getName(), e);
    }
  }
}
