package io.querator.storage.mysql;

import static java.util.Objects.requireNonNull;

import io.querator.storage.sql.SessionLimits;
import io.querator.storage.url.PasswordSource;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Validated settings for a MySQL or MariaDB database. [#toString] omits the password.
///
/// @param name the name of this storage in logs and metrics
/// @param url `mysql://user:password@host:port/database?sslmode=…`, or the same with `mariadb://`
/// @param user overrides the user in the URL
/// @param schema the database to use if the URL names none. It is created if it is missing
/// @param lanes the number of connection pairs over which the partitions are spread, 1 to 64
/// @param commitTimeout how long a commit is retried, 1 s to 5 min
/// @param passwordSource overrides the password in the URL
public record MysqlSettings(
    String name,
    String url,
    @Nullable String user,
    String schema,
    int lanes,
    Duration commitTimeout,
    PasswordSource passwordSource) {
  public static final String DEFAULT_SCHEMA = "querator";

  private static final Pattern DATABASE = Pattern.compile("[A-Za-z0-9_$-]{1,64}");

  public MysqlSettings {
    requireNonNull(name, "name");
    requireNonNull(url, "url");
    requireNonNull(schema, "schema");
    String named = MysqlUrl.parse(url).database();
    checkDatabase(named.isEmpty() ? schema : named);
    if (!named.isEmpty() && !schema.equals(DEFAULT_SCHEMA) && !schema.equals(named)) {
      throw new IllegalArgumentException(
          "the url names the database '%s' and schema is '%s'; on MySQL and MariaDB these are one: leave one out"
              .formatted(named, schema));
    }
    SessionLimits.check(lanes, commitTimeout);
  }

  /// Settings with a fixed password.
  public MysqlSettings(
      String name,
      String url,
      @Nullable String user,
      @Nullable String password,
      String schema,
      int lanes,
      Duration commitTimeout) {
    this(name, url, user, schema, lanes, commitTimeout, () -> password);
  }

  private static void checkDatabase(String name) {
    if (!DATABASE.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "the name of the database is 1 to 64 letters, digits, '_', '-' and '$': '" + name + "'");
    }
  }

  /// The database that holds all tables.
  String database() {
    String named = MysqlUrl.parse(url).database();
    return named.isEmpty() ? schema : named;
  }

  /// Returns the current password, or null to use the password in the URL.
  public @Nullable String password() {
    return passwordSource.current();
  }

  /// Names of parameters in the url that have no effect.
  public List<String> passedOver() {
    return MysqlUrl.parse(url).passedOver();
  }

  @Override
  public String toString() {
    return "MysqlSettings[name=%s, url=%s, database=%s, lanes=%d, commitTimeout=%s]"
        .formatted(name, MysqlUrl.parse(url), database(), lanes, commitTimeout);
  }
}
