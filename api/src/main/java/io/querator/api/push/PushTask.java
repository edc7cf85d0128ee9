package io.querator.api.push;

import static java.util.Objects.requireNonNull;

import io.querator.api.field.Deadlines;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.service.ownership.OwnerTask;
import io.querator.service.routing.PartitionSlot;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs a [Consumer] for each queue with push delivery whose first partition this node owns, and
/// replaces it when the queue's settings change.
public final class PushTask implements OwnerTask {
  private static final Duration INTERVAL = Duration.ofMillis(250);

  private final QueueDefinitions definitions;
  private final Deadlines deadlines;
  private final Function<PushedQueue, Consumer> starter;

  /// Pushes the items of one queue. Its methods are called by one thread at a time.
  public interface Consumer {
    /// Does periodic work, about four times a second. If it throws, the consumer is replaced after
    /// a back-off.
    ///
    /// @return false if the consumer has stopped
    boolean maintain();

    /// Called once at the end. It must not wait for requests that are still running.
    void stop();
  }

  public PushTask(
      QueueDefinitions definitions, Deadlines deadlines, Function<PushedQueue, Consumer> starter) {
    this.definitions = definitions;
    this.deadlines = deadlines;
    this.starter = starter;
  }

  @Override
  public String name() {
    return "push";
  }

  @Override
  public Duration interval() {
    return INTERVAL;
  }

  @Override
  public boolean appliesTo(ServedQueue queue) {
    return queue.record().definition().push() != null;
  }

  @Override
  public List<PartitionSlot> partitionsWithWork(ServedQueue queue) {
    return pushingPartitions(queue);
  }

  /// Returns the partition whose owner pushes the queue, or none if it has no push delivery.
  static List<PartitionSlot> pushingPartitions(ServedQueue queue) {
    PartitionSlot first =
        queue.record().definition().push() == null ? null : queue.partition(PushedQueue.PARTITION);
    return first == null ? List.of() : List.of(first);
  }

  @Override
  public Job start(ServedQueue queue, PartitionSlot slot) {
    PushedQueue pushed =
        new PushedQueue(
            definitions,
            deadlines,
            queue,
            slot,
            requireNonNull(queue.record().definition().push()));
    return new Job() {
      /// It is started by the first step, because this method runs on the service thread.
      private @Nullable Consumer consumer;

      @Override
      public Optional<Duration> step() {
        if (consumer == null) {
          consumer = starter.apply(pushed);
        }
        return consumer.maintain() ? Optional.of(INTERVAL) : Optional.empty();
      }

      @Override
      public void stop() {
        if (consumer != null) {
          consumer.stop();
        }
      }
    };
  }
}
