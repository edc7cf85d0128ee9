package io.querator.chaos.history;

import java.util.Map;

/// The entries about the steps and signals of sagas.
public sealed interface SagaEntry extends JobEntry {
  /// The name of the signal. Its value is [#YES], [#NO] or [#TIMED_OUT].
  String APPROVAL = "approval";

  String YES = "yes";
  String NO = "no";
  String TIMED_OUT = "timed out";

  String CHARGE = "charge";
  String RELEASE = "release";

  /// The name of the checkpoint that a [LateWrite] tries to store.
  String LATE = "late";

  /// A client has produced an order.
  ///
  /// @param plan what is going to happen to it, for the reader of a report
  record Order(Span span, String job, String plan) implements SagaEntry {}

  /// The code of a step has run. This is recorded before the checkpoint is sent.
  ///
  /// @param id the id under which the job was leased. A later lease has a higher id
  /// @param value the step's result or error, which no other run has
  record Run(Span span, String job, String id, String step, String value, boolean rejected)
      implements SagaEntry {}

  /// A handler got the stored value of a step or of the signal.
  record Read(Span span, String job, String name, String value) implements SagaEntry {}

  /// A response of `queue.signal`.
  ///
  /// @param stored empty if the node refused the signal because the job had ended or was unknown
  record Signal(Span span, String job, String sent, String stored) implements SagaEntry {}

  /// A call of `queue.checkpoint` with an id whose lease had certainly ended.
  record LateWrite(Span span, String job, Result result) implements SagaEntry {}

  /// The values that `queue.checkpoints` listed at the end of the run, by name.
  record Stored(Span span, String job, Map<String, String> values) implements SagaEntry {}
}
