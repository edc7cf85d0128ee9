package io.querator.client.work;

import io.querator.client.QueratorClient;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.message.QueuePart;
import java.time.Instant;
import java.util.List;

/// The stored state of one leased job, on a node or in a fake. Thread-safe. The methods throw
/// [io.querator.client.QueratorException] if a call fails.
interface JobStore {
  /// Returns the page of ended parts that starts at a part number.
  List<QueuePart> parts(int pivot);

  /// Returns all steps and signals.
  List<Checkpoint> checkpoints();

  /// Returns the checkpoint that is stored after the write.
  ///
  /// @param request needs no queue or id
  Checkpoint write(QueueCheckpointRequest request);

  /// Returns the time with which the deadlines of waits are compared.
  Instant now();

  /// Returns the client for the job handles that steps have stored.
  QueratorClient client();
}
