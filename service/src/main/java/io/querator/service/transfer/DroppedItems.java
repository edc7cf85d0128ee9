package io.querator.service.transfer;

import io.querator.queue.DropReason;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.PartitionKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Logs a warning about items that were deleted because their queue deletes dead items. It writes
/// at most one line per queue and minute, however many items there are. Any thread may call [#add],
/// and the other methods run on the [ServiceThread].
public final class DroppedItems {
  /// How often to check for new counts, which is also the longest delay of a queue's first line.
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /// The minimum time between two lines about the same queue.
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /// Tells the log not to suppress any of these lines, although they all have the same message.
  private static final Marker EACH = MarkerFactory.getMarker("EACH");

  private static final Logger log = LoggerFactory.getLogger(DroppedItems.class);

  private final Queues queues;
  private final InstantSource clock;
  private final ConcurrentMap<PartitionKey, Map<DropReason, Integer>> pending =
      new ConcurrentHashMap<>();

  /// When each queue was last logged, if that was within the interval.
  private final Map<String, Instant> loggedAt = new HashMap<>();

  public DroppedItems(Queues queues, InstantSource clock) {
    this.queues = queues;
    this.clock = clock;
  }

  /// Adds the numbers of items that a partition has deleted, by reason.
  void add(PartitionKey partition, Map<DropReason, Integer> counts) {
    pending.merge(partition, counts, DroppedItems::sum);
  }

  private static Map<DropReason, Integer> sum(
      Map<DropReason, Integer> one, Map<DropReason, Integer> other) {
    Map<DropReason, Integer> sum = new EnumMap<>(one);
    other.forEach((reason, count) -> sum.merge(reason, count, Integer::sum));
    return sum;
  }

  /// Logs the pending counts now, and then periodically.
  public void begin(ServiceThread thread) {
    logPending();
    thread.runOnBeat(CHECK_INTERVAL, () -> begin(thread));
  }

  void logPending() {
    Instant now = clock.instant();
    loggedAt.values().removeIf(at -> !at.plus(INTERVAL).isAfter(now));
    if (pending.isEmpty()) {
      return;
    }
    Set<PartitionKey> known = new HashSet<>();
    for (ServedQueue queue : queues.all()) {
      queue.partitions().forEach(slot -> known.add(slot.key()));
      if (!loggedAt.containsKey(queue.name()) && logPending(queue)) {
        loggedAt.put(queue.name(), now);
      }
    }
    pending.keySet().retainAll(known);
  }

  /// Logs all remaining counts. Called when the node shuts down.
  public void end() {
    queues.all().forEach(this::logPending);
  }

  /// @return whether the queue had any counts to log
  private boolean logPending(ServedQueue queue) {
    Map<DropReason, Integer> counts = Map.of();
    for (PartitionSlot slot : queue.partitions()) {
      Map<DropReason, Integer> more = pending.remove(slot.key());
      counts = more == null ? counts : counts.isEmpty() ? more : sum(counts, more);
    }
    if (counts.isEmpty()) {
      return false;
    }
    LoggingEventBuilder line = log.atWarn().addMarker(EACH).addKeyValue("queue", queue.name());
    for (Map.Entry<DropReason, Integer> entry : counts.entrySet()) {
      line = line.addKeyValue(entry.getKey().name().toLowerCase(Locale.ROOT), entry.getValue());
    }
    line.log(
        "items were deleted that nobody had completed; to keep such items, give the queue a"
            + " dead_queue");
    return true;
  }
}
