package io.querator.storage.postgres;

import static java.util.Objects.requireNonNull;

import io.querator.storage.sql.SessionLimits;
import io.querator.storage.url.PasswordSource;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Validated settings for a PostgreSQL database. [#toString] omits the password.
///
/// @param name the name of this storage in logs and metrics
/// @param url `postgres://user:password@host:port/database?sslmode=…` or
///   `jdbc:postgresql://host:port/database?…`
/// @param user overrides the user in the URL
/// @param schema the schema for all tables, which is created if it is missing
/// @param lanes the number of connection pairs over which the partitions are spread, 1 to 64
/// @param commitTimeout how long a commit is retried, 1 s to 5 min
/// @param preparedStatements false behind a pooler. Statements are then not prepared on the server,
///   and each carries the session settings
/// @param durableWithoutFsync whether the operator declares that commits are durable although
///   PostgreSQL runs with `fsync=off`
/// @param passwordSource overrides the password in the URL
public record PostgresSettings(
    String name,
    String url,
    @Nullable String user,
    String schema,
    int lanes,
    Duration commitTimeout,
    boolean preparedStatements,
    boolean durableWithoutFsync,
    PasswordSource passwordSource) {
  public static final String DEFAULT_NAME = "postgres";
  public static final String DEFAULT_SCHEMA = "querator";
  public static final int DEFAULT_LANES = 4;
  public static final Duration DEFAULT_COMMIT_TIMEOUT = Duration.ofSeconds(10);

  private static final Pattern SCHEMA = Pattern.compile("[a-z_][a-z0-9_]{0,39}");

  public PostgresSettings {
    requireNonNull(name, "name");
    requireNonNull(url, "url");
    PostgresUrl.parse(url);
    if (!SCHEMA.matcher(schema).matches() || schema.startsWith("pg_")) {
      throw new IllegalArgumentException(
          "schema is 1 to 40 lower-case letters, digits and '_', and not pg_…: '" + schema + "'");
    }
    SessionLimits.check(lanes, commitTimeout);
  }

  /// Settings with a fixed password, for a server that must run with `fsync=on`.
  public PostgresSettings(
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

  /// The defaults, for the database at `url`.
  public static PostgresSettings of(String url) {
    return new PostgresSettings(
        DEFAULT_NAME, url, null, null, DEFAULT_SCHEMA, DEFAULT_LANES, DEFAULT_COMMIT_TIMEOUT, true);
  }

  /// Returns these settings, adjusted for a database behind a pooler.
  PostgresSettings withoutPreparedStatements() {
    return new PostgresSettings(
        name, url, user, schema, lanes, commitTimeout, false, durableWithoutFsync, passwordSource);
  }

  /// Returns the current password, or null to use the password in the URL.
  public @Nullable String password() {
    return passwordSource.current();
  }

  /// Names of parameters in the url that have no effect.
  public List<String> passedOver() {
    return PostgresUrl.parse(url).passedOver();
  }

  @Override
  public String toString() {
    return "PostgresSettings[name=%s, url=%s, schema=%s, lanes=%d, commitTimeout=%s, preparedStatements=%s]"
        .formatted(name, PostgresUrl.parse(url), schema, lanes, commitTimeout, preparedStatements);
  }
}
