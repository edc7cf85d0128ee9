package io.querator.node.check;

import io.querator.cluster.NodeId;
import io.querator.node.check.Comparison.Verdict;
import io.querator.node.check.IdentityStatus.Confirmed;
import io.querator.node.check.IdentityStatus.Mismatch;
import io.querator.node.peer.message.Wire;
import io.querator.service.finding.Finding;
import io.querator.storage.Markers;
import io.querator.storage.Markers.Marker;
import io.querator.storage.StorageException;
import io.querator.storage.database.Database;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that one storage of this node is the database that the cluster uses, and not a copy.
///
/// In each round, the node writes a fresh marker and asks other nodes to read it. The result is
/// valid only for the database server on which the marker was written, so [#require] holds calls
/// back after a change of the server until the next round has ended. Only the thread that runs the
/// rounds changes the state, and any thread may read it.
final class DatabaseCheck {
  private static final Duration CONFIRMED_PAUSE = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /// The pause in the first [#URGENT_ROUNDS] rounds for which calls may be waiting.
  private static final Duration URGENT_PAUSE = Duration.ofMillis(100);

  private static final int URGENT_ROUNDS = 300;

  /// How long a call waits for a result. It is longer than a round with a node that hangs.
  private static final Duration CALL_WAIT = Duration.ofMillis(2_500);

  /// The age at which a marker must belong to a process that has ended.
  private static final Duration MARKER_AGE_MAX = Duration.ofDays(1);

  /// How old the last confirmed marker must be before a failing database counts as lost.
  static final Duration LOST_AFTER = Duration.ofSeconds(15);

  private static final String NO_WITNESS = "too few seed nodes answer and can use this database";
  private static final Logger log = LoggerFactory.getLogger(DatabaseCheck.class);

  /// @param server the database server to which the status applies
  /// @param replaced completes when there is a newer state
  private record State(IdentityStatus status, String server, CompletableFuture<Boolean> replaced) {}

  private final String name;
  private final String wireName;
  private final Supplier<Database> database;
  private final Witnesses witnesses;
  private final InstantSource clock;
  private final Semaphore wakeUps = new Semaphore(0);
  private final CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
  private volatile State state =
      new State(new IdentityStatus.Unproven(), "", new CompletableFuture<>());
  private volatile @Nullable Marker written;
  private volatile @Nullable Marker lastConfirmed;
  private volatile boolean failing;
  private volatile String obstacle = NO_WITNESS;
  private volatile boolean closed;

  /// Calls wait while this is incomplete; see [#repeat].
  private volatile CompletableFuture<Boolean> repeated = CompletableFuture.completedFuture(true);

  /// @param wireName the storage's name in a [Wire.MarkerQuery]
  /// @param database throws a [StorageException] until the storage has been opened
  DatabaseCheck(
      String name,
      String wireName,
      Supplier<Database> database,
      Witnesses witnesses,
      InstantSource clock) {
    this.name = name;
    this.wireName = wireName;
    this.database = database;
    this.witnesses = witnesses;
    this.clock = clock;
  }

  /// Runs rounds until [#close] is called.
  void run() {
    int unusableRounds = 0;
    try {
      while (!closed) {
        wakeUps.drainPermits();
        round();
        unusableRounds = state.status().isUsable() ? 0 : unusableRounds + 1;
        boolean _ = wakeUps.tryAcquire(pause(unusableRounds).toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Duration pause(int unusableRounds) {
    return switch (state.status()) {
      case Confirmed _ -> repeated.isDone() ? CONFIRMED_PAUSE : PAUSE;
      case Mismatch _, IdentityStatus.Presumed _ -> PAUSE;
      case IdentityStatus.Unproven _, IdentityStatus.Changed _, IdentityStatus.Waiting _ ->
          unusableRounds < URGENT_ROUNDS ? URGENT_PAUSE : PAUSE;
    };
  }

  /// Holds calls back until a new round has a result. Call this at most once.
  void repeat() {
    repeated = new CompletableFuture<>();
    wakeUps.release();
  }

  void round() {
    try {
      compare(database.get());
      obstacle = NO_WITNESS;
    } catch (StorageException e) {
      failing = true;
      obstacle = String.valueOf(e.getMessage());
    } catch (RuntimeException e) {
      // If this thread ended, the storage would stay unusable after its next failover.
      if (!closed) {
        log.atError().addKeyValue("storage", name).setCause(e).log("failed to compare databases");
      }
    }
  }

  private void compare(Database open) {
    try {
      var _ = open.store().databaseTime();
    } finally {
      follow(open.store().server());
    }
    CompletableFuture<Boolean> requested = repeated;
    long began = System.nanoTime();
    Marker marker = write(open.markers());
    failing = false;
    Comparison comparison = witnesses.compare(wireName, marker, state.status(), open.markers());
    // A failover during the round can lose the marker, and the answers then prove nothing.
    if (!open.markers().contains(marker) || !open.store().server().equals(state.server())) {
      publish(state.status().interrupted(), open.store().server());
      return;
    }
    IdentityStatus before = state.status();
    publish(before.after(comparison, began), state.server());
    requested.complete(true);
    logChange(before, state.status());
    boolean isConfirmed = state.status() instanceof Confirmed;
    lastConfirmed = isConfirmed ? marker : null;
    // Without a confirmation, the next node to start may still need the old markers.
    if (state.status().isUsable() && confirmed.complete(true) && isConfirmed) {
      open.markers().deleteBefore(clock.millis() - MARKER_AGE_MAX.toMillis());
    }
  }

  private void follow(String server) {
    if (!server.equals(state.server())) {
      publish(state.status().interrupted(), server);
    }
  }

  /// A database that lacks the previous marker has been replaced, even if a proxy hides that.
  private Marker write(Markers markers) {
    Marker last = written;
    if (last != null) {
      Marker next = new Marker(last.id(), Math.max(clock.millis(), last.millis() + 1));
      if (markers.advance(last, next.millis())) {
        written = next;
        return next;
      }
      publish(state.status().interrupted(), state.server());
    }
    Marker first = new Marker(UUID.randomUUID(), clock.millis());
    markers.add(first);
    written = first;
    return first;
  }

  private void publish(IdentityStatus status, String server) {
    State before = state;
    state = new State(status, server, new CompletableFuture<>());
    before.replaced().complete(true);
  }

  private void logChange(IdentityStatus before, IdentityStatus now) {
    if (now instanceof Mismatch mismatch && !(before instanceof Mismatch)) {
      Finding finding = describe(mismatch);
      log.atError()
          .addKeyValue("storage", name)
          .addKeyValue("cause", finding.cause())
          .addKeyValue("remedy", finding.remedy())
          .log("this node uses a different database than the cluster");
    } else if (now instanceof IdentityStatus.Presumed && !before.isUsable()) {
      log.atWarn()
          .addKeyValue("storage", name)
          .log("using a new database server that no other node has confirmed yet");
    } else if (now instanceof Confirmed && before instanceof Mismatch) {
      log.atInfo().addKeyValue("storage", name).log("this node now uses the cluster's database");
    }
  }

  /// As [#testify], but a node that has lost its database answers with its own last marker.
  Wire.MarkerAnswer answer(Wire.MarkerQuery query) {
    Marker last = lastConfirmed;
    if (query.getAcceptsLastMarker()
        && failing
        && last != null
        && clock.millis() - last.millis() >= LOST_AFTER.toMillis()) {
      return Wire.MarkerAnswer.newBuilder()
          .setLastId(last.id().toString())
          .setLastMillis(last.millis())
          .build();
    }
    return testify(new Marker(UUID.fromString(query.getId()), query.getMillis()));
  }

  /// Looks for another node's marker. Blocks.
  ///
  /// @throws StorageException if this node cannot tell
  Wire.MarkerAnswer testify(Marker theirs) {
    Database open = database.get();
    Marker own = written;
    State known = state;
    String server = open.store().server();
    boolean found = open.markers().contains(theirs);
    if (!found) {
      // A demoted primary also lacks the marker, but it does not accept writes.
      var _ = open.store().databaseTime();
      open.store().confirmWrites();
      server = open.store().server();
      found = open.markers().contains(theirs);
    }
    boolean unbroken = own != null && open.markers().contains(own) && server.equals(known.server());
    if (!open.store().server().equals(server)) {
      throw new StorageException.Unavailable("the database server has just changed", null);
    }
    if (!unbroken && known.status().isUsable()) {
      wakeUps.release();
    }
    return Wire.MarkerAnswer.newBuilder()
        .setFound(found)
        .setOverruled(known.status().isOverruledByAConfirmedNode())
        .setConfirmedMillis(unbroken ? known.status().confirmedMillis(System.nanoTime()) : 0)
        .build();
  }

  /// Returns once the current database server may be used. This blocks only while there is no
  /// result for that server.
  ///
  /// @throws StorageException.Unavailable if it is the wrong database, or there is no result in
  ///   time
  void require() {
    long deadline = System.nanoTime() + CALL_WAIT.toNanos();
    if (!repeated.isDone() && !await(repeated, CALL_WAIT.toNanos())) {
      throw new StorageException.Unavailable(obstacle(), null);
    }
    while (true) {
      State known = state;
      if (known.status() instanceof Mismatch mismatch) {
        throw new StorageException.Unavailable(describe(mismatch).cause(), null);
      }
      if (!known.server().equals(database.get().store().server())) {
        wakeUps.release();
      } else if (known.status().isUsable()) {
        return;
      }
      long wait = deadline - System.nanoTime();
      if (wait <= 0 || closed) {
        throw new StorageException.Unavailable(obstacle(), null);
      }
      boolean _ = await(known.replaced(), wait);
    }
  }

  private static boolean await(CompletableFuture<Boolean> event, long nanos) {
    return event.copy().completeOnTimeout(false, nanos, TimeUnit.NANOSECONDS).join();
  }

  /// Says why there is no result yet.
  String obstacle() {
    return "cannot confirm that storage " + name + " is the cluster's database: " + obstacle;
  }

  /// Completes when the database has been accepted for the first time.
  CompletableFuture<?> whenConfirmed() {
    return confirmed;
  }

  Optional<Finding> mismatch() {
    return state.status() instanceof Mismatch mismatch
        ? Optional.of(describe(mismatch))
        : Optional.empty();
  }

  private Finding describe(Mismatch mismatch) {
    NodeId node = witnesses.node();
    List<NodeId> nodes = mismatch.evidence().nodes(MarkerReport.Kind.DIFFERENT);
    String others =
        nodes.stream()
            .map(NodeId::value)
            .collect(Collectors.joining(", ", nodes.size() == 1 ? "node " : "nodes ", ""));
    String cause =
        "Node %1$s uses a different database for storage %2$s than %3$s, such as a restored copy. Node %1$s stores nothing in it."
            .formatted(node, name, others);
    String remedy =
        mismatch.evidence().verdict() == Verdict.DISPUTED
            ? "Compare the storage URLs of these nodes, and restart the wrong one with the right URL. Or start the other seed nodes, so that a majority decides."
            : "Correct the storage's URL on node %s and restart it, or correct the address that the URL's host name resolves to. If its database is the right one, stop %s instead."
                .formatted(node, others);
    return Finding.critical("database_mismatch", cause, remedy).inStorage(name);
  }

  void close() {
    closed = true;
    wakeUps.release();
  }
}
