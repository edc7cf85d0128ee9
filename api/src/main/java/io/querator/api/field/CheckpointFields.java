package io.querator.api.field;

import io.querator.api.Refusals;
import io.querator.api.Texts;
import io.querator.client.Limits;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueSignalRequest;
import io.querator.client.message.QueueSplitRequest;

/// Validates the names and values of checkpoints and signals.
public final class CheckpointFields {
  private static final int SIGNAL_BYTES_MAX = 64 << 10;
  private static final int NAME_BYTES_MAX = 256;
  private static final int AWAITED_MAX = 32;

  private CheckpointFields() {}

  public static void check(QueueSignalRequest request) {
    checkName("name", request.getName());
    Texts.checkSize("value", request.getValue(), SIGNAL_BYTES_MAX);
  }

  public static void check(QueueCheckpointRequest request) {
    checkName("name", request.getName());
    Texts.checkSize("value", request.getValue(), Limits.STEP_BYTES_MAX);
    if (request.getTimedOut()
        && (request.getReplace() || request.getRejected() || !request.getValue().isEmpty())) {
      throw Refusals.invalid(
          "timed_out is invalid; cannot be used with value, replace or rejected");
    }
    if (usesLoop(request)) {
      checkRound(request);
    }
  }

  /// Validates a request that has `rerun_step`.
  public static void check(QueueRedriveRequest request) {
    checkName("rerun_step", request.getRerunStep());
    if (request.getIdsCount() != 1 || (request.hasResume() && !request.getResume())) {
      throw Refusals.invalid(
          "rerun_step is invalid; it needs exactly one id in 'ids', and 'resume' cannot be false");
    }
  }

  private static boolean usesLoop(QueueCheckpointRequest request) {
    return request.getRound() != 0 || !request.getLoop().isEmpty() || request.getFinished();
  }

  private static void checkRound(QueueCheckpointRequest request) {
    Texts.checkSize("loop", request.getLoop(), NAME_BYTES_MAX);
    if (request.getRound() < 1) {
      throw Refusals.invalid("round is invalid; the rounds of a loop count from 1");
    }
    if (request.getTimedOut()) {
      throw Refusals.invalid("round is invalid; the timeout of a signal belongs to no round");
    }
    boolean isStep = !request.getLoop().isEmpty();
    if (isStep && request.getFinished()) {
      throw Refusals.invalid("finished is invalid; to end a loop, give it as name instead of loop");
    }
    if (!isStep && (request.getReplace() || (request.getRejected() && !request.getFinished()))) {
      throw Refusals.invalid(
          "round is invalid; a loop cannot use replace, or rejected without finished");
    }
  }

  /// Whether a split waits for signals or for a time, instead of for parts.
  public static boolean isWait(QueueSplitRequest request) {
    return request.getSleep() || request.getUntilCount() > 0;
  }

  /// Validates `until`, `sleep` and `gather`.
  public static void check(QueueSplitRequest request) {
    if (isWait(request)) {
      checkWait(request);
    } else if (!request.getGather().isEmpty()) {
      checkName("gather", request.getGather());
    }
  }

  private static void checkWait(QueueSplitRequest request) {
    if (request.getPartsCount() > 0
        || !request.getMemo().isEmpty()
        || !request.getGather().isEmpty()
        || request.getRequireSuccess()) {
      throw Refusals.invalid(
          "until and sleep cannot be used with parts, memo, gather or require_success");
    }
    if (request.getSleep() && (request.getTimeout().isEmpty() || request.getUntilCount() > 0)) {
      throw Refusals.invalid("sleep is invalid; it needs a timeout, and cannot be used with until");
    }
    if (request.getUntilCount() > AWAITED_MAX) {
      throw Refusals.invalid("until is invalid; cannot have more than '" + AWAITED_MAX + "' names");
    }
    request.getUntilList().forEach(name -> checkName("until", name));
  }

  private static void checkName(String field, String name) {
    if (name.isEmpty()) {
      throw Refusals.invalid(field + " is invalid; a name cannot be empty");
    }
    Texts.checkSize(field, name, NAME_BYTES_MAX);
  }
}
