package io.querator.benchmarks.features;

import java.util.List;
import java.util.function.IntSupplier;

/// Where the items of a [Trial] come from.
sealed interface Source {
  /// Sends items to the node. Safe for use by many threads.
  interface Sender {
    void send(List<String> payloads);
  }

  /// Producers that send batches for as long as the trial lasts.
  ///
  /// @param copies how many times each item must arrive
  record Producers(int batch, int copies, Sender sender) implements Source {}

  /// Items that are stored before the measurement.
  ///
  /// @param stored how many of the items are ready to be released
  /// @param release starts the work that is measured
  record Backlog(Sender sender, IntSupplier stored, Runnable release) implements Source {}
}
