package io.querator.chaos;

import io.querator.chaos.cluster.Cluster;
import io.querator.chaos.history.History;
import io.querator.chaos.history.SeedUptime;
import io.querator.chaos.history.Span;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Counts the compactions of the seed nodes by listing their Raft folders, and records a
/// [SeedUptime] for each process. Used by one thread.
final class Compactions {
  private static final Duration INTERVAL = Duration.ofMillis(500);

  private final Cluster cluster;
  private final History history;
  private final LongSupplier clock;
  private final Map<Cluster.AgingSeed, Counter> counters = new HashMap<>();

  /// @param clock nanoseconds since the run began
  Compactions(Cluster cluster, History history, LongSupplier clock) {
    this.cluster = cluster;
    this.history = history;
    this.clock = clock;
  }

  void watch(CountDownLatch end) throws InterruptedException {
    do {
      List<Cluster.AgingSeed> running = cluster.agingSeeds();
      List.copyOf(counters.keySet()).stream()
          .filter(seed -> !running.contains(seed))
          .forEach(this::record);
      for (Cluster.AgingSeed seed : running) {
        counters.computeIfAbsent(seed, _ -> new Counter(clock.getAsLong())).look(seed.raft());
      }
    } while (!end.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
    List.copyOf(counters.keySet()).forEach(this::record);
  }

  private void record(Cluster.AgingSeed seed) {
    Counter counter = Objects.requireNonNull(counters.remove(seed));
    Span span = new Span(counter.since, clock.getAsLong());
    history.add(new SeedUptime(span, seed.name(), counter.compactions()));
  }

  /// Follows one folder. A new snapshot alone is no compaction, because Atomix deletes the log
  /// files that it replaces only ten seconds later, and a follower also gets the leader's
  /// snapshots.
  static final class Counter {
    private static final Pattern LOG = Pattern.compile(".*-(\\d+)\\.log");
    private static final Pattern SNAPSHOT = Pattern.compile(".*-(\\d+)\\.snapshot");

    private final long since;
    private long firstLog;
    private long countedSnapshot;
    private int compactions;

    Counter(long since) {
      this.since = since;
    }

    void look(Path folder) {
      // The node creates the folder after its start, and may set it aside.
      String[] names = Objects.requireNonNullElse(folder.toFile().list(), new String[0]);
      long log = lowest(LOG, names);
      long snapshot = lowest(SNAPSHOT, names);
      if (firstLog > 0 && log > firstLog && snapshot > 0 && snapshot != countedSnapshot) {
        countedSnapshot = snapshot;
        compactions++;
      }
      firstLog = log;
    }

    int compactions() {
      return compactions;
    }

    /// The lowest number among the files of one kind, or 0 if there is no such file.
    private static long lowest(Pattern kind, String[] names) {
      return Stream.of(names)
          .map(kind::matcher)
          .filter(Matcher::matches)
          .mapToLong(name -> Long.parseLong(name.group(1)))
          .min()
          .orElse(0);
    }
  }
}
