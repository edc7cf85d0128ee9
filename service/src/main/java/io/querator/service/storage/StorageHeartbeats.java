package io.querator.service.storage;

import io.querator.cluster.link.ControlPlane;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.StorageException;
import io.querator.storage.alarm.Sleep;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends a heartbeat query to each storage twice a second. This detects storages that are
/// unavailable, have a skewed clock, or have failed over to another server. Thread-safe.
public final class StorageHeartbeats {
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /// A storage that has not answered for this long counts as unavailable.
  public static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final Logger log = LoggerFactory.getLogger(StorageHeartbeats.class);

  private final ServiceThread thread;
  private final Storages storages;
  private final ClockWatch clocks;

  /// One thread for each storage. A node whose heartbeats are late loses its partitions, so they
  /// must wait neither behind clients' requests nor behind the tasks of the [ServiceThread].
  private final Executor probes = ControlPlane.pool("storage-heartbeat");

  private final Map<String, Long> answeredAt = new ConcurrentHashMap<>();

  /// The error message of each storage whose last heartbeat failed.
  private final Map<String, String> failures = new ConcurrentHashMap<>();

  /// The server that each storage was on at its last heartbeat.
  private final Map<String, String> servers = new ConcurrentHashMap<>();

  private volatile Consumer<Storage> serverChanged = _ -> {};

  /// The storages that have been logged as unavailable, and have not recovered since.
  private final Set<String> loggedUnavailable = ConcurrentHashMap.newKeySet();

  public StorageHeartbeats(ServiceThread thread, Storages storages, ClockWatch clocks) {
    this.thread = thread;
    this.storages = storages;
    this.clocks = clocks;
  }

  /// Starts the heartbeats. Before this call, all storages count as available. Afterwards, a
  /// storage that has never been reached counts as unavailable immediately.
  ///
  /// @param whenServerChanged is called after a storage was restarted or has failed over
  public void begin(Consumer<Storage> whenServerChanged) {
    serverChanged = whenServerChanged;
    storages
        .all()
        .forEach(storage -> {
          long now = System.nanoTime();
          answeredAt.put(storage.name(), wasReached(storage) ? now : now - TIMEOUT.toNanos());
          thread.runInBackground(probes, () -> probeUntilClosed(storage));
        });
  }

  private static boolean wasReached(Storage storage) {
    try {
      var _ = storage.store();
      return true;
    } catch (StorageException.Unavailable e) {
      log.atDebug().addKeyValue("storage", storage.name()).setCause(e).log("not reached yet");
      return false;
    }
  }

  private void probeUntilClosed(Storage storage) {
    while (!thread.isClosed()) {
      try {
        servers.putIfAbsent(storage.name(), storage.store().server());
        clocks.compare(storage);
        answered(storage);
        compareServers(storage);
      } catch (StorageException e) {
        heartbeatFailed(storage, e);
      }
      Sleep.forNanos(INTERVAL.toNanos() - Math.floorMod(System.nanoTime(), INTERVAL.toNanos()));
    }
  }

  private void compareServers(Storage storage) {
    String server = storage.store().server();
    String before = servers.put(storage.name(), server);
    // An empty identity means that the store had not connected yet.
    if (before != null && !before.isEmpty() && !before.equals(server)) {
      serverChanged.accept(storage);
    }
  }

  /// Returns the error message of each storage whose last heartbeat failed, by storage name.
  public Map<String, String> failures() {
    return Map.copyOf(failures);
  }

  /// Returns the storages that are unavailable or have a skewed clock.
  public List<StorageTrouble> troubles() {
    List<StorageTrouble> troubles = new ArrayList<>();
    answeredAt.forEach((storage, at) -> {
      Duration silence = Duration.ofNanos(System.nanoTime() - at);
      if (silence.compareTo(TIMEOUT) >= 0) {
        troubles.add(new StorageTrouble(StorageTrouble.AWAY, storage, silence));
      }
    });
    troubles.addAll(clocks.troubles());
    return troubles;
  }

  private void answered(Storage storage) {
    long now = System.nanoTime();
    failures.remove(storage.name());
    long before = answeredAt.put(storage.name(), now);
    if (loggedUnavailable.remove(storage.name())) {
      log.atInfo()
          .addKeyValue("storage", storage.name())
          .addKeyValue("after", Duration.ofNanos(now - before).truncatedTo(ChronoUnit.SECONDS))
          .log("the storage can be used again");
    }
  }

  private void heartbeatFailed(Storage storage, StorageException problem) {
    failures.put(storage.name(), String.valueOf(problem.getMessage()));
    if (isUnavailable(storage) && loggedUnavailable.add(storage.name())) {
      log.atWarn()
          .addKeyValue("storage", storage.name())
          .setCause(problem)
          .log("the storage cannot be used; its partitions are unavailable until it recovers");
    }
  }

  public boolean isUnavailable(Storage storage) {
    Long at = answeredAt.get(storage.name());
    return at != null && System.nanoTime() - at >= TIMEOUT.toNanos();
  }

  /// Returns the names of the storages that are unavailable.
  public Set<String> unavailable() {
    return storages.all().stream()
        .filter(this::isUnavailable)
        .map(Storage::name)
        .collect(Collectors.toSet());
  }

  public boolean isAnyUnavailable() {
    return storages.all().stream().anyMatch(this::isUnavailable);
  }
}
