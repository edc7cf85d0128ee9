package io.querator.storage.sql.login;

import io.querator.storage.url.PasswordSource;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Keeps all connections of a storage or an outbox from repeating a password that a SQL server has
/// refused, because some providers ban an address after a few failed logins. A refused password is
/// tried again after growing pauses, and any other password at once. Thread-safe.
public final class LoginBackoff implements PasswordSource {
  private static final long PAUSE_MIN_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long PAUSE_MAX_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// How long a login waits for the outcome of another one. After a restart of the database, all
  /// pools would otherwise fail at once. The wait is short, because the other login may hang.
  private static final long WAIT_MILLIS = 250;

  private final PasswordSource source;
  private final LongSupplier nanoTime;
  private final Map<String, Host> hosts = new ConcurrentHashMap<>();

  /// One attempt to connect.
  @FunctionalInterface
  public interface Login<T> {
    T with(@Nullable String password) throws SQLException;
  }

  LoginBackoff(PasswordSource source, LongSupplier nanoTime) {
    this.source = source;
    this.nanoTime = nanoTime;
  }

  /// Returns `source` itself if it is a back-off already, so that its users share the pauses.
  public static LoginBackoff of(PasswordSource source) {
    return source instanceof LoginBackoff shared
        ? shared
        : new LoginBackoff(source, System::nanoTime);
  }

  @Override
  public @Nullable String current() {
    return source.current();
  }

  /// Logs in with the current password, or repeats the last error of `address` during a pause.
  public <T> T logIn(String address, Login<T> login, Predicate<SQLException> isWrongPassword)
      throws SQLException {
    Host host = hosts.computeIfAbsent(address, _ -> new Host());
    boolean hasPermit = host.awaitPermit();
    try {
      return attempt(host, login, isWrongPassword);
    } finally {
      if (hasPermit) {
        host.permit.release();
      }
    }
  }

  private <T> T attempt(Host host, Login<T> login, Predicate<SQLException> isWrongPassword)
      throws SQLException {
    String password = current();
    Refusal last = host.refusal;
    long pauseNanos = PAUSE_MIN_NANOS;
    if (last != null && Objects.equals(last.password(), password)) {
      if (nanoTime.getAsLong() - last.atNanos() < last.pauseNanos()) {
        throw last.repeated();
      }
      pauseNanos = Math.min(2 * last.pauseNanos(), PAUSE_MAX_NANOS);
    }
    try {
      T connection = login.with(password);
      host.refusal = null;
      return connection;
    } catch (SQLException e) {
      if (isWrongPassword.test(e)) {
        host.refusal = new Refusal(password, e, nanoTime.getAsLong(), pauseNanos);
      }
      throw e;
    }
  }

  private record Refusal(
      @Nullable String password, SQLException error, long atNanos, long pauseNanos) {
    SQLException repeated() {
      return new SQLException(error.getMessage(), error.getSQLState(), error.getErrorCode());
    }
  }

  /// Each host has its own state, because a standby may get a new password late.
  private static final class Host {
    private final Semaphore permit = new Semaphore(1);
    private volatile @Nullable Refusal refusal;

    private boolean awaitPermit() throws SQLException {
      try {
        return permit.tryAcquire(WAIT_MILLIS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new SQLException("interrupted before the login", "08001", e);
      }
    }
  }
}
