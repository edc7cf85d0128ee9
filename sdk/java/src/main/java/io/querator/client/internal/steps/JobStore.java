package io.querator.client.internal.steps;

import io.querator.client.QueratorClient;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.message.QueuePart;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The stored state of one leased job, on a node or in a fake. Thread-safe. The methods throw
/// [io.querator.client.QueratorException] if a call fails.
public interface JobStore {
  /// The checkpoints of a failed job no longer exist.
  final class GoneException extends Exception {
    private static final long serialVersionUID = 1;

    public GoneException(@Nullable String message) {
      super(message);
    }
  }

  /// Returns the page of ended parts that starts at a part number.
  List<QueuePart> parts(int pivot);

  /// Returns all steps and signals.
  List<Checkpoint> checkpoints();

  /// For a failure handler's job, returns the steps and signals of the job that has failed.
  List<Checkpoint> failedCheckpoints() throws GoneException;

  /// Returns the checkpoint that is stored after the write.
  ///
  /// @param request needs no queue or id
  Checkpoint write(QueueCheckpointRequest request);

  /// Returns the time with which the deadlines of waits are compared.
  Instant now();

  /// Returns the client for the job handles that steps have stored.
  QueratorClient client();

  QueueTimes times();
}
