package io.querator.service;

import io.querator.service.finding.Finding;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The queues that exist, but are not served because their stored definitions cannot be decoded.
/// Unlike a deleted queue, such a queue keeps its partitions, and items that are on their way to it
/// wait. Any thread may read this, but only the service thread changes it.
public final class DamagedDefinitions {
  private static final Duration ANNOUNCEMENT_INTERVAL = Duration.ofSeconds(5);
  private static final String REMEDY =
      "Correct the definition in the database, or copy it from a backup. The queue's items are kept,"
          + " and it is served again without a restart.";
  private static final Logger log = LoggerFactory.getLogger(DamagedDefinitions.class);

  private final Map<String, Damage> byQueue = new ConcurrentHashMap<>();

  private record Damage(String cause, Instant announcedAt) {}

  /// Records that a definition is damaged, and returns whether to announce that to the other nodes.
  /// The announcement is repeated, because a starting node may not know the others yet.
  public boolean add(String queue, String cause, Instant now) {
    Damage known = byQueue.get(queue);
    if (known == null) {
      log.atError()
          .addKeyValue("queue", queue)
          .addKeyValue("cause", cause)
          .log("a queue is not served because its definition is damaged");
    } else if (now.isBefore(known.announcedAt().plus(ANNOUNCEMENT_INTERVAL))) {
      return false;
    }
    byQueue.put(queue, new Damage(cause, now));
    return true;
  }

  public void remove(String queue) {
    byQueue.remove(queue);
  }

  public Set<String> names() {
    return Collections.unmodifiableSet(byQueue.keySet());
  }

  public List<Finding> findings() {
    return byQueue.entrySet().stream()
        .map(one ->
            Finding.critical("definition_damaged", one.getValue().cause(), REMEDY)
                .inQueue(one.getKey()))
        .toList();
  }
}
