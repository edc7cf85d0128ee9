package io.querator.storage.mongo;

import static java.util.Objects.requireNonNull;

import io.querator.storage.PartitionKey;
import io.querator.storage.mongo.connection.Connections;
import io.querator.storage.mongo.connection.History;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notices that collections were dropped or replaced on a running server, as by `dropDatabase` or
/// `mongorestore --drop`, and suspends the store until the restore is complete. Safe for use by
/// many threads.
///
/// A collection that is created again has a new UUID. A partition that was opened while
/// `mongorestore` fills it would have its items deleted as debris, because their log records come
/// later. `mongorestore` builds indexes only after it has loaded all collections, so the first
/// index on a new collection shows that the data is complete.
///
/// If only a partition's collection is gone, and nothing is loading it, only that partition stops.
///
/// A store that is in use lists all collections with every poll. An idle store checks only the
/// shared ones, and lists all of them less often the more there are, so that its reads do not grow
/// with its queues. It makes up for that before it changes anything.
final class RestoreWatch {
  private static final Logger log = LoggerFactory.getLogger(RestoreWatch.class);

  private static final Duration INTERVAL = Duration.ofMillis(400);
  private static final Duration INTERVAL_MAX = Duration.ofSeconds(10);

  /// A listing of many collections is slow, so the pause after it is this many times as long.
  private static final int PAUSE_FACTOR = 20;

  /// What each collection adds to the time between two listings of all collections.
  private static final Duration INTERVAL_EACH = Duration.ofMillis(50);

  private final String storage;
  private final Connections connections;
  private final Collections unguarded;
  private final History history;
  private final OpenEpochs holdings;

  /// The partitions whose collections were found missing, until they are opened again.
  private final Set<PartitionKey> missing = ConcurrentHashMap.newKeySet();

  /// Whether a partition was opened or written to since the last poll.
  private final AtomicBoolean used = new AtomicBoolean();

  /// Whether a poll has left out the partitions' collections since they were last listed.
  private volatile boolean isBehind;

  // Guarded by this
  private final Map<String, BsonValue> uuids = new HashMap<>();
  private long elections;
  private long nextPollNanos = System.nanoTime();
  private long listedAllNanos = System.nanoTime();

  /// How many collections the last listing of all has found, or 0 if the next poll must list all.
  private int listedAll;

  /// @param unguarded collections that can be read while the store is suspended
  RestoreWatch(
      String storage,
      Connections connections,
      Collections unguarded,
      History history,
      OpenEpochs holdings) {
    this.storage = storage;
    this.connections = connections;
    this.unguarded = unguarded;
    this.history = history;
    this.holdings = holdings;
  }

  /// Checks the collections that are due, unless that was done a moment ago.
  ///
  /// @throws History.ChangedException while the database is missing or incomplete
  void poll() {
    long began = System.nanoTime();
    if (isPollDue(began)) {
      boolean listsAll = used.getAndSet(false) || isDeleting() || isListingOfAllDue(began);
      if (!listsAll) {
        isBehind = true;
      }
      check(listsAll ? null : Collections.SHARED);
      polled(began);
    }
    history.requireComplete();
  }

  /// Must be called before a commit, and before keys are pruned. After an idle period, it checks
  /// the partition's collection.
  ///
  /// @throws History.ChangedException if that finds the database missing or incomplete
  void beforeCommit(PartitionKey key) {
    used.set(true);
    if (isBehind) {
      check(withShared(List.of(key)));
      history.requireComplete();
    }
  }

  /// Deletions would also reach a restored collection, and can continue long after their commit.
  private boolean isDeleting() {
    return holdings.all().stream().anyMatch(holding -> holding.cleanUp().hasWork());
  }

  private synchronized boolean isPollDue(long now) {
    return now - nextPollNanos >= 0;
  }

  private synchronized boolean isListingOfAllDue(long now) {
    return history.isSuspended() || now - listedAllNanos >= listedAll * INTERVAL_EACH.toNanos();
  }

  private synchronized void polled(long began) {
    long pause = PAUSE_FACTOR * (System.nanoTime() - began);
    nextPollNanos = began + Math.clamp(pause, INTERVAL.toNanos(), INTERVAL_MAX.toNanos());
  }

  private static Set<String> withShared(Collection<PartitionKey> keys) {
    Set<String> names = new HashSet<>(Collections.SHARED);
    keys.forEach(key -> names.add(Ids.collection(key)));
    return names;
  }

  /// Checks the shared collections and those of `keys` now, before something is decided by their
  /// contents.
  ///
  /// @throws History.ChangedException while the database is missing or incomplete
  void require(Collection<PartitionKey> keys) {
    if (history.isSuspended()) {
      poll();
    } else if (!keys.isEmpty()) {
      catchUp();
    }
    check(withShared(keys));
    history.requireComplete();
  }

  /// Like [#require], before a partition is created or dropped. Other nodes would take the indexes
  /// of a new collection for the end of a restore.
  void requireAfterIdle() {
    catchUp();
    require(List.of());
  }

  /// A restore that has begun may so far show only in collections that an idle store leaves out.
  private void catchUp() {
    used.set(true);
    if (isBehind) {
      check(null);
    }
  }

  /// Returns the UUID that [#require] has found for a partition's collection, or null if it has
  /// none.
  @Nullable BsonValue uuid(PartitionKey key) {
    String name = Ids.collection(key);
    BsonValue known = known(Set.of(name)).get(name);
    return known != null ? known : connections.uuids(Set.of(name)).get(name);
  }

  boolean isBehind() {
    return isBehind;
  }

  boolean isMissing(PartitionKey key) {
    return missing.contains(key);
  }

  /// Checks now whether a partition's collection is missing, and remembers it if so.
  boolean checkMissing(PartitionKey key) {
    if (!unguarded.hasFirstRecord(key)) {
      missing.add(key);
    }
    return isMissing(key);
  }

  /// Whether a collection that was found missing has not come back completely.
  boolean isStillMissing(PartitionKey key) {
    if (isMissing(key) && unguarded.hasFirstRecord(key) && unguarded.hasIndexes(key)) {
      missing.remove(key);
    }
    return isMissing(key);
  }

  /// @param names the collections to check, or null for all
  private void check(@Nullable Set<String> names) {
    long version = history.version();
    long election = history.elections();
    boolean suspended = history.isSuspended();
    long knownElection;
    // Copied before the listing, so that a collection that is created meanwhile is not missed.
    Map<String, BsonValue> before;
    synchronized (this) {
      knownElection = elections;
      before = known(names);
    }
    Map<String, BsonValue> now = connections.uuids(names);
    if (suspended && names == null && isBehind) {
      adoptUnlisted(before, now);
    }
    boolean restored = suspended && names == null && hasNewIndex(before, now);
    Set<String> dropped = suspended ? Set.of() : dropped(before, now);
    synchronized (this) {
      if (history.version() != version || history.elections() != election) {
        return;
      }
      if (elections != knownElection) {
        return; // Another check has started over, so `before` describes the previous primary.
      }
      if (names == null) {
        listedAllNanos = System.nanoTime();
        listedAll = now.size();
      } else if (election != elections) {
        listedAll = 0;
      }
      if (restored || election != elections) {
        // An election may undo the creation of a collection that no majority had confirmed.
        startOver(election, now);
      } else if (!suspended) {
        compare(before, now, dropped);
      }
      // A comparison that suspends the store stops before it has recorded the new collections.
      if (names == null && (suspended || !history.isSuspended())) {
        isBehind = false;
      }
    }
  }

  private synchronized Map<String, BsonValue> known(@Nullable Set<String> names) {
    Map<String, BsonValue> known = new HashMap<>();
    for (String name : names == null ? uuids.keySet() : names) {
      BsonValue uuid = uuids.get(name);
      if (uuid != null) {
        known.put(name, uuid);
      }
    }
    return known;
  }

  /// Other nodes may have created collections while this store was idle. Their indexes must not be
  /// taken for the end of a restore.
  private void adoptUnlisted(Map<String, BsonValue> before, Map<String, BsonValue> now) {
    now.forEach((name, uuid) -> {
      PartitionKey key = Ids.partition(name);
      // A collection without indexes may be one that the restore is loading.
      if (key != null && !before.containsKey(name) && unguarded.hasIndexes(key)) {
        before.put(name, uuid);
        remember(name, uuid);
      }
    });
  }

  private synchronized void remember(String name, BsonValue uuid) {
    uuids.putIfAbsent(name, uuid);
  }

  private boolean hasNewIndex(Map<String, BsonValue> before, Map<String, BsonValue> now) {
    return now.keySet().stream()
        .filter(name -> !Objects.equals(before.get(name), now.get(name)))
        .map(Ids::partition)
        .anyMatch(key -> key != null && unguarded.hasIndexes(key));
  }

  private void startOver(long election, Map<String, BsonValue> now) {
    elections = election;
    uuids.clear();
    uuids.putAll(now);
    if (history.isSuspended()) {
      holdings.all().forEach(OpenEpoch::markRestored);
      history.resume();
    }
  }

  /// Returns the collections of this store's partitions that are gone, and are not being restored.
  private Set<String> dropped(Map<String, BsonValue> before, Map<String, BsonValue> now) {
    return before.keySet().stream()
        .filter(name -> !Objects.equals(before.get(name), now.get(name)) && isHeld(name))
        .filter(name ->
            !now.containsKey(name)
                || !unguarded.hasFirstRecord(requireNonNull(Ids.partition(name))))
        .collect(Collectors.toSet());
  }

  /// Before MongoDB 7.0, a further turn would create the collection again, without the earlier
  /// items. A pending deletion would remove documents that a restore brings back.
  private void stopWriting(PartitionKey key) {
    missing.add(key);
    OpenEpoch holding = holdings.get(key);
    if (holding != null) {
      holding.breakOff();
      holding.cleanUp().close();
    }
  }

  /// A dropped collection keeps its old UUID here, so that its later restore is noticed.
  private void compare(
      Map<String, BsonValue> before, Map<String, BsonValue> now, Set<String> dropped) {
    for (Map.Entry<String, BsonValue> known : before.entrySet()) {
      String name = known.getKey();
      BsonValue uuid = now.get(name);
      if (known.getValue().equals(uuid)) {
        continue;
      }
      if (dropped.contains(name)) {
        stopWriting(requireNonNull(Ids.partition(name)));
      } else if (Collections.SHARED.contains(name) || isHeld(name)) {
        log.atError()
            .addKeyValue("storage", storage)
            .addKeyValue("collection", name)
            .log(
                "a collection was dropped or replaced; waiting for a restore to finish."
                    + " After moveCollection, restart the node");
        history.suspend();
        return;
      } else {
        uuids.remove(name);
      }
    }
    now.forEach(uuids::putIfAbsent);
  }

  private boolean isHeld(String collection) {
    PartitionKey key = Ids.partition(collection);
    return key != null && holdings.get(key) != null;
  }
}
