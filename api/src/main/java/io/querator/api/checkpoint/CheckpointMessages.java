package io.querator.api.checkpoint;

import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.field.Timestamps;
import io.querator.client.message.Checkpoint;
import io.querator.queue.WriteResult;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import java.util.Map;
import java.util.Optional;

/// Converts checkpoints and the results of writes to responses.
final class CheckpointMessages {
  private CheckpointMessages() {}

  static Checkpoint.Builder of(CheckpointRecord stored) {
    return Checkpoint.newBuilder()
        .setName(stored.name())
        .setValue(stored.value())
        .setAt(Timestamps.of(stored.at()))
        .setLoop(stored.round().loop())
        .setRound(stored.round().number())
        .setFinished(stored.round().finished())
        .setOmittedBytes(stored.omittedBytes())
        .setSignal(stored.kind().isSignal())
        .setRejected(stored.kind() == CheckpointRecord.Kind.REJECTED_STEP)
        .setTimedOut(stored.kind() == CheckpointRecord.Kind.TIMED_OUT_SIGNAL);
  }

  /// Returns the response to a write, or empty if the job's id was outdated.
  ///
  /// @param memory pays for an earlier value, which may be much larger than the request
  static Optional<Checkpoint> of(WriteResult result, Reservation memory) {
    return switch (result) {
      case WriteResult.Stored(var stored, var created) -> {
        if (!created && !memory.tryGrow(MemoryPool.costOf(stored.valueBytes()))) {
          throw Refusals.overloaded();
        }
        yield Optional.of(of(stored).setCreated(created).build());
      }
      case WriteResult.Refused.OUTDATED_ID -> Optional.empty();
      case WriteResult.Refused.TOO_MANY ->
          throw overLimit(
              "checkpoints",
              "name is invalid; an item cannot have more than '%s' checkpoints or signals"
                  .formatted(WriteResult.JOB_CHECKPOINTS_MAX));
      case WriteResult.Refused.TOO_LARGE ->
          throw overLimit(
              "bytes",
              "value is invalid; the checkpoints or signals of an item cannot exceed '%s' bytes"
                  .formatted(WriteResult.JOB_BYTES_MAX));
      case WriteResult.Refused.TOO_MANY_LOOPS ->
          throw overLimit(
              "loops",
              "name is invalid; an item cannot have more than '%s' unfinished loops"
                  .formatted(WriteResult.JOB_LOOPS_MAX));
      case WriteResult.Refused.WRONG_ROUND ->
          throw Refusals.invalid(
              "round is invalid; a step needs the current round of its loop, and a loop needs its next round and a name that no step has");
      case WriteResult.Refused.UNREADABLE -> throw Refusals.notReady();
    };
  }

  /// This error must have no `reason`. That is how `querator checkpoint once` recognizes a limit,
  /// and it would otherwise repeat its step in every attempt.
  private static ReplyException overLimit(String limit, String message) {
    return Refusals.invalid(message, Map.of("limit", limit));
  }
}
