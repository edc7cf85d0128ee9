package io.querator.storage.database;

import static java.util.Objects.requireNonNull;

import io.querator.storage.login.LoginBackoff;
import io.querator.storage.url.PasswordSource;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings for a database of any kind. [#toString] omits the password.
///
/// The values are validated by [Database#check], and again when the database is opened.
///
/// @param name the name of this storage in logs and metrics
/// @param url begins with one of [Database#schemes]
/// @param user overrides the user in the URL
/// @param schema the schema for all tables
/// @param lanes the number of connection pairs over which the partitions are spread, 1 to 64
/// @param commitTimeout how long a commit is retried, 1 s to 5 min
/// @param preparedStatements false if the database is known to be behind a pooler
/// @param durableWithoutFsync whether the operator declares that commits are durable although
///   PostgreSQL runs with `fsync=off`
/// @param passwordSource overrides the password in the URL
public record DatabaseSettings(
    String name,
    String url,
    @Nullable String user,
    String schema,
    int lanes,
    Duration commitTimeout,
    boolean preparedStatements,
    boolean durableWithoutFsync,
    PasswordSource passwordSource) {
  public DatabaseSettings {
    requireNonNull(name, "name");
    requireNonNull(url, "url");
    requireNonNull(schema, "schema");
    requireNonNull(commitTimeout, "commitTimeout");
    // All connections that are made from these settings back off together.
    passwordSource = LoginBackoff.of(passwordSource);
  }

  /// Settings with a fixed password, for a server that must run with `fsync=on`.
  public DatabaseSettings(
      String name,
      String url,
      @Nullable String user,
      @Nullable String password,
      String schema,
      int lanes,
      Duration commitTimeout,
      boolean preparedStatements) {
    this(name, url, user, schema, lanes, commitTimeout, preparedStatements, false, () -> password);
  }

  @Override
  public String toString() {
    return "DatabaseSettings[name=" + name + ", schema=" + schema + ", lanes=" + lanes + "]";
  }
}
