package io.querator.storage.sql;

import io.querator.storage.SetupRisk;
import io.querator.storage.StorageException;
import io.querator.storage.sql.ServerProbe.Reading;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Runs a [ServerProbe] at most every five seconds, and keeps the risks that it has found. A slow
/// or failed probe does not affect the storage. Thread-safe.
public final class RiskWatch {
  private static final Logger log = LoggerFactory.getLogger(RiskWatch.class);
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final String storage;
  private final ConnectionPool pool;
  private final ServerProbe probe;
  private final Semaphore checking = new Semaphore(1);
  private volatile List<SetupRisk> risks = List.of();

  // Guarded by checking
  private final RiskAssessment assessment;
  private long checkedAtNanos;
  private boolean privileged = true;
  private boolean failing;

  private RiskWatch(
      String storage, ConnectionPool pool, ServerProbe probe, RiskAssessment assessment) {
    this.assessment = assessment;
    this.storage = storage;
    this.pool = pool;
    this.probe = probe;
  }

  /// Takes the first reading, which shows the settings that the start has accepted.
  ///
  /// @param durableWithoutFsync whether the operator has declared that `fsync` is unnecessary
  public static RiskWatch start(
      String storage, ConnectionPool pool, ServerProbe probe, boolean durableWithoutFsync) {
    RiskWatch watch = new RiskWatch(storage, pool, probe, new RiskAssessment(durableWithoutFsync));
    watch.check();
    return watch;
  }

  /// Starts a check in the background if one is due. Does not block.
  public void checkIfDue() {
    if (!checking.tryAcquire()) {
      return;
    }
    if (System.nanoTime() - checkedAtNanos < INTERVAL_NANOS) {
      checking.release();
      return;
    }
    Thread.ofVirtual()
        .name("risk-watch-" + storage)
        .start(() -> {
          try {
            check();
          } finally {
            checking.release();
          }
        });
  }

  /// Returns the risks as of the last successful check. Does not block.
  public List<SetupRisk> risks() {
    return risks;
  }

  private void check() {
    try {
      Reading reading = pool.repeatable("check the server", this::read);
      publish(assessment.risks(reading, System.nanoTime()));
      failing = false;
    } catch (StorageException e) {
      log.atLevel(failing ? Level.DEBUG : Level.WARN)
          .addKeyValue("storage", storage)
          .addKeyValue("reason", e.getMessage())
          .log("cannot check the settings and snapshots of the database; retrying");
      failing = true;
    } finally {
      checkedAtNanos = System.nanoTime();
    }
  }

  /// A denied view is not asked for again, because each denial may appear in an audit log.
  private Reading read(Connection connection) throws SQLException {
    try {
      return probe.read(connection, privileged);
    } catch (SQLException e) {
      if (!privileged || pool.errors().meaning(e) != SqlErrors.Meaning.SETUP) {
        throw e;
      }
      privileged = false;
      log.atInfo()
          .addKeyValue("storage", storage)
          .addKeyValue("reason", e.getMessage())
          .log("the database's user may not see who holds old snapshots");
      return probe.read(connection, false);
    }
  }

  private void publish(List<SetupRisk> found) {
    List<String> known = risks.stream().map(SetupRisk::cause).toList();
    for (SetupRisk risk : found) {
      if (!known.contains(risk.cause())) {
        log.atLevel(risk.unsafeSetting() == null ? Level.WARN : Level.ERROR)
            .addKeyValue("storage", storage)
            .addKeyValue("kind", risk.kind())
            .addKeyValue("cause", risk.cause())
            .addKeyValue("remedy", risk.remedy())
            .log("the check of the database has found a risk");
      }
    }
    risks = found;
  }
}
