package io.querator.queue;

import static java.util.Objects.requireNonNull;

import io.querator.queue.flow.limit.PartAnswer;
import io.querator.queue.flow.limit.PartChange;

/// The commands that change the partition's settings, schedules or limits, or reload it.
public sealed interface ControlCommand<R> extends Command<R> {
  /// Reads or changes the queue's cron schedules. Must be sent to partition 0.
  record Schedules<R>(CronRequest<R> request) implements ControlCommand<R> {
    @Override
    public long bytes() {
      return request instanceof CronRequest.Put(var definition, _) ? definition.sizeBytes() : 0;
    }
  }

  /// Applies a changed queue definition. It takes effect before the other commands of its turn.
  record Configure(QueueSettings settings) implements ControlCommand<Boolean> {
    public Configure {
      requireNonNull(settings, "settings");
    }
  }

  /// Changes the partition's part of the queue's limits.
  record ChangePart(PartChange change) implements ControlCommand<PartAnswer> {}

  /// Discards the partition's memory and reloads it from the store.
  record Reload() implements ControlCommand<Boolean> {}
}
