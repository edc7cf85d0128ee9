package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.CheckpointRequest;
import io.querator.queue.LeasedItem;
import io.querator.queue.Outcome;
import io.querator.queue.WriteResult;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import io.querator.storage.state.checkpoint.Round;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the workers and senders of one job in a [CheckpointHistory] have been told.
final class CheckpointLedger {
  /// Whether the operator redrives this job with `resume: false`.
  final boolean restarts;

  /// The delivery that may still have its lease.
  @Nullable LeasedItem holder;

  int resumes;
  int clearedSteps;
  final Set<StepRerun.Event> reruns = EnumSet.noneOf(StepRerun.Event.class);

  private final Map<Name, CheckpointRecord> acknowledged = new HashMap<>();

  /// The values that have been sent since the job last started from the beginning.
  private final Set<String> sent = new HashSet<>();

  private boolean redriven;

  record Name(boolean signal, String text, Round round) {
    static Name of(CheckpointRecord checkpoint) {
      Round round = checkpoint.round().isStep() ? checkpoint.round() : Round.NONE;
      return new Name(checkpoint.kind().isSignal(), checkpoint.name(), round);
    }
  }

  CheckpointLedger(boolean restarts) {
    this.restarts = restarts;
  }

  boolean hasCheckpoints() {
    return !acknowledged.isEmpty();
  }

  boolean hasSignal(String name) {
    return acknowledged.containsKey(new Name(true, name, Round.NONE));
  }

  /// Returns the round that a loop is known to be in, or 0.
  int round(String loop) {
    CheckpointRecord stored = acknowledged.get(new Name(false, loop, Round.NONE));
    return stored == null ? 0 : stored.round().number();
  }

  private void forgetRoundsBefore(CheckpointRecord loop) {
    acknowledged
        .keySet()
        .removeIf(name ->
            name.round().loop().equals(loop.name())
                && name.round().number() < loop.round().number());
  }

  /// @param writer null for a signal
  void wrote(
      @Nullable LeasedItem writer,
      CheckpointRecord checkpoint,
      boolean replace,
      Outcome<WriteResult> outcome) {
    Name name = Name.of(checkpoint);
    if (outcome instanceof Outcome.Unknown<WriteResult>) {
      sent.add(checkpoint.value());
      if (checkpoint.round().isLoop()) {
        forgetRoundsBefore(checkpoint);
      }
      if (replace || checkpoint.round().isLoop()) {
        acknowledged.remove(name);
      }
    } else if (outcome instanceof Outcome.Done<WriteResult>(WriteResult.Stored result)
        && result.created()) {
      if (writer != null) {
        assertThat(writer).as("only the holder of the lease writes").isSameAs(holder);
      }
      sent.add(checkpoint.value());
      CheckpointRecord earlier = acknowledged.put(name, result.checkpoint());
      if (checkpoint.round().isLoop()) {
        forgetRoundsBefore(checkpoint);
        Round previous = new Round("", checkpoint.round().number() - 1, false);
        assertThat(earlier == null || earlier.round().equals(previous))
            .as("a loop enters each round once")
            .isTrue();
      } else {
        assertThat(replace || earlier == null).as("the first write wins").isTrue();
      }
    }
  }

  void cleared(CheckpointRequest.ClearStep clear, Outcome<Boolean> outcome) {
    boolean isDone = outcome.equals(StepRerun.CLEARED);
    if (isDone || outcome instanceof Outcome.Unknown<Boolean>) {
      Stream.concat(clear.rejections().stream(), clear.attempts().stream())
          .map(Name::of)
          .forEach(acknowledged::remove);
      clear.attempts().forEach(one -> sent.add(one.value()));
    }
    if (isDone) {
      clearedSteps++;
      clear.rejections().forEach(one -> sent.remove(one.value()));
    }
  }

  void redriven() {
    redriven = true;
    if (restarts) {
      acknowledged.clear();
      sent.clear();
    }
  }

  void leased(LeasedItem item, List<CheckpointRecord> listed) {
    assertThat(listed)
        .as(
            redriven
                ? "a redrive never restarts a job silently"
                : "no acknowledged step runs again")
        .filteredOn(acknowledged::containsValue)
        .hasSameSizeAs(acknowledged.values());
    assertThat(listed)
        .as("a job sees only the checkpoints of its current run")
        .allMatch(one -> sent.contains(one.value()));
    listed.forEach(one -> acknowledged.put(Name.of(one), one));
    assertThat(listed)
        .as("a job sees no step of a finished round")
        .map(CheckpointRecord::round)
        .filteredOn(Round::isStep)
        .allMatch(step -> step.number() == round(step.loop()));
    resumes += redriven && !restarts && hasCheckpoints() ? 1 : 0;
    redriven = false;
    holder = item;
  }
}
