package io.querator.storage.sql;

import io.querator.storage.login.LoginAttempts;
import io.querator.storage.login.LoginBackoff;
import io.querator.storage.url.PasswordSource;
import java.sql.SQLException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Applies a [LoginBackoff] to one user's logins to SQL servers. Thread-safe.
public final class SqlLogins {
  /// One attempt to connect.
  @FunctionalInterface
  public interface Login<T> {
    T with(@Nullable String password) throws SQLException;
  }

  private final @Nullable String user;
  private final LoginBackoff backoff;
  private final @Nullable String urlPassword;
  private final Predicate<SQLException> isWrongPassword;

  public SqlLogins(
      @Nullable String user,
      PasswordSource passwords,
      @Nullable String urlPassword,
      Predicate<SQLException> isWrongPassword) {
    this.user = user;
    this.backoff = LoginBackoff.of(passwords);
    this.urlPassword = urlPassword;
    this.isWrongPassword = isWrongPassword;
  }

  /// Logs in with the current password, or repeats the host's last error during a pause.
  public <T> T logIn(String host, Login<T> login) throws SQLException {
    LoginAttempts attempts = backoff.attempts(user + "@" + host);
    try (var _ = attempts.begin()) {
      String password = backoff.current() instanceof String current ? current : urlPassword;
      if (attempts.pausedBy(password) instanceof SQLException last) {
        throw new SQLException(last.getMessage(), last.getSQLState(), last.getErrorCode());
      }
      try {
        T connection = login.with(password);
        attempts.forget(password);
        return connection;
      } catch (SQLException e) {
        if (isWrongPassword.test(e)) {
          attempts.refused(password, e);
        }
        throw e;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SQLException("interrupted before the login", "08001", e);
    }
  }
}
