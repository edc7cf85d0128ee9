package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.CheckpointRequest.ClearStep;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.transfer.CheckpointLedger.Name;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.RowState;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import io.querator.storage.state.checkpoint.CheckpointRecord.Kind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// The first commit of a redrive with `rerun_step` in a [CheckpointHistory], and its invariants.
record StepRerun(ClearStep request) {
  static final String ATTEMPTS = "querator:attempts:";
  static final Outcome<Boolean> CLEARED = new Outcome.Done<>(true);

  /// What the histories must contain.
  enum Event {
    /// The node has crashed between clearing the step and redriving the job.
    CRASHED,
    /// The request has succeeded again after such a crash.
    REPEATED,
    REFUSED_AS_NOT_DEAD,
    /// The job has moved since the request was planned.
    REFUSED_AS_OUTDATED
  }

  /// Plans to clear the last rejection, or the last few as for nested steps. Unlike a node, this
  /// also accepts steps that have later ones.
  ///
  /// @param reset the new value of the records of attempts
  static Optional<StepRerun> plan(
      ItemId id,
      String origin,
      List<CheckpointRecord> listed,
      String reset,
      RandomGenerator random) {
    List<CheckpointRecord> rejections =
        listed.reversed().stream()
            .filter(one -> one.kind() == Kind.REJECTED_STEP)
            .limit(random.nextBoolean() ? 1 : random.nextInt(2, 20))
            .toList();
    List<CheckpointRecord> attempts =
        rejections.stream()
            .map(one ->
                new CheckpointRecord(Kind.STEP, ATTEMPTS + one.name(), reset, 0).with(one.round()))
            .toList();
    return rejections.isEmpty()
        ? Optional.empty()
        : Optional.of(new StepRerun(new ClearStep(id, origin, rejections, attempts)));
  }

  /// Returns the reason if the partition had to refuse the request, and has done so.
  ///
  /// @param rows the job's rows before the request
  Optional<Event> checkOutcome(List<StoredItem> rows, Outcome<Boolean> outcome) {
    if (rows.stream().noneMatch(row -> request.id().names(row.head()))) {
      assertThat(outcome).as("an outdated plan clears no step").isNotEqualTo(CLEARED);
      return Optional.of(Event.REFUSED_AS_OUTDATED)
          .filter(_ -> outcome instanceof Outcome.Done<Boolean>);
    }
    if (!rows.stream().allMatch(this::isDead)) {
      assertThat(outcome).as("only a dead job's step is cleared").isNotEqualTo(CLEARED);
      return Optional.of(Event.REFUSED_AS_NOT_DEAD)
          .filter(_ -> outcome instanceof Outcome.Done<Boolean>);
    }
    return Optional.empty();
  }

  private boolean isDead(StoredItem row) {
    if (!request.id().names(row.head())) {
      return row.head().state() == RowState.DEAD; // The dead letter may still be in the outbox.
    }
    ItemChain.Ending ending = row.extra().chain().ending();
    return row.head().isKept() && ending != null && !ending.isCompleted();
  }

  /// Compares all checkpoints of the job, including their order.
  void checkRecords(
      List<CheckpointRecord> before, List<CheckpointRecord> after, Outcome<Boolean> outcome) {
    boolean isApplied =
        outcome instanceof Outcome.Unknown<Boolean>
            ? !after.equals(before)
            : outcome.equals(CLEARED);
    if (!isApplied) {
      assertThat(after).as("a refused rerun_step changes nothing").isEqualTo(before);
      return;
    }
    Map<Name, CheckpointRecord> expected = new LinkedHashMap<>();
    before.forEach(one -> expected.put(Name.of(one), one));
    request.rejections().forEach(one -> expected.remove(Name.of(one)));
    request.attempts().forEach(one -> expected.put(Name.of(one), one));
    assertThat(after)
        .as("rerun_step changes exactly the failed step")
        .map(one -> request.attempts().contains(one.storedAt(0)) ? one.storedAt(0) : one)
        .isEqualTo(List.copyOf(expected.values()));
  }
}
