package io.querator.service.ownership;

import io.querator.service.QueuePartition;
import io.querator.service.storage.StorageTrouble;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Reports that a database has lost commits: in the log, as a count for the metrics, and as a
/// notice for the dashboard. Safe for use by many threads.
public final class HistoryLosses {
  /// Long enough that a loss during the night is still shown in the morning.
  private static final Duration SHOWN = Duration.ofHours(24);

  private static final Logger log = LoggerFactory.getLogger(HistoryLosses.class);

  private final InstantSource clock;
  private final LongAdder count = new LongAdder();
  private final Map<String, Instant> latest = new ConcurrentHashMap<>();

  public HistoryLosses(InstantSource clock) {
    this.clock = clock;
  }

  /// How many losses this node has noticed since it started.
  public long count() {
    return count.sum();
  }

  /// The database has lost commits of a partition.
  void ofPartition(String storage, QueuePartition partition) {
    report(storage)
        .addKeyValue("queue", partition.queue().name())
        .addKeyValue("index", partition.slot().index())
        .addKeyValue("partition", partition.slot().key())
        .addKeyValue("epoch", partition.slot().highestEpoch())
        .addKeyValue("lost", "items")
        .log("storage_history_lost");
  }

  /// The database has lost a change of a queue's definition.
  public void ofDefinition(String storage, String queue) {
    report(storage)
        .addKeyValue("queue", queue)
        .addKeyValue("lost", "definition")
        .log("storage_history_lost");
  }

  /// The database has lost changes of users, roles or API keys.
  public void ofAccessData(String storage) {
    report(storage).addKeyValue("lost", "access").log("storage_history_lost");
  }

  private LoggingEventBuilder report(String storage) {
    count.increment();
    latest.put(storage, clock.instant());
    return log.atError().addKeyValue("storage", storage);
  }

  /// The storages that have lost commits recently.
  public List<StorageTrouble> troubles() {
    Instant now = clock.instant();
    return latest.entrySet().stream()
        .map(one ->
            new StorageTrouble(
                StorageTrouble.HISTORY_LOST, one.getKey(), Duration.between(one.getValue(), now)))
        .filter(trouble -> trouble.amount().compareTo(SHOWN) < 0)
        .toList();
  }
}
