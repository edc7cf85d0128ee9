package io.querator.service.catalog;

import io.querator.queue.TransferCommand;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import io.querator.service.storage.Storages;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.Micros;
import java.time.Duration;
import java.time.InstantSource;

/// Makes this node read everything again after a storage has moved to another server. Safe for use
/// by many threads.
///
/// A busy partition notices the change with its next batch. An idle partition has to be woken, or
/// it would keep wrong counts and would not deliver the items that have come back.
public final class DatabaseFailovers {
  private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(5);

  private final ServiceThread thread;
  private final Storages storages;
  private final Queues queues;
  private final CatalogueFollower follower;
  private final InstantSource clock;

  public DatabaseFailovers(
      ServiceThread thread,
      Storages storages,
      Queues queues,
      CatalogueFollower follower,
      InstantSource clock) {
    this.thread = thread;
    this.storages = storages;
    this.queues = queues;
    this.follower = follower;
    this.clock = clock;
  }

  /// Returns at once; the work continues in the background.
  public void serverChanged(Storage storage) {
    if (storage.name().equals(storages.all().getFirst().name())) {
      follower.rereadAll();
    }
    thread.runInBackground(() -> wakePartitions(storage));
  }

  /// Lets the idle partitions of a storage notice a jump of the clock. Returns at once.
  public void clockJumped(Storage storage) {
    thread.runInBackground(() -> wakePartitions(storage));
  }

  /// Wakes one partition at a time, so that thousands of idle partitions do not compete with the
  /// busy ones for connections. Any command makes the loop check the server first. A partition that
  /// cannot reload keeps trying by itself, so the outcome is not needed.
  private void wakePartitions(Storage storage) {
    for (ServedQueue queue : queues.all()) {
      for (PartitionSlot slot : queue.partitions()) {
        if (slot.isServedHere() && slot.record().storage().equals(storage.name())) {
          var _ =
              slot.call(
                  new TransferCommand.WakeDead(), Micros.of(clock.instant().plus(RELOAD_TIMEOUT)));
        }
      }
    }
  }
}
