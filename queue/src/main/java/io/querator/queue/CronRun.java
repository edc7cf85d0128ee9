package io.querator.queue;

import java.util.concurrent.CompletableFuture;

/// The state of one run of a cron schedule.
public sealed interface CronRun {
  /// The run has added its item, or was skipped by the schedule's overlap rule.
  ///
  /// @param id the id of the new item, or of the existing item if the run was skipped
  record Ended(ItemId id, boolean skipped) implements CronRun {}

  /// The run's item is being transferred to the partition of its tenant or group, which decides the
  /// result.
  ///
  /// @param position the position of the row that waits for the transfer
  record Sent(long position) implements CronRun {}

  /// A [Sent] run that a request is waiting for.
  ///
  /// @param result may never complete, so wait for it with a timeout
  record Awaited(CompletableFuture<Ended> result) implements CronRun {}
}
