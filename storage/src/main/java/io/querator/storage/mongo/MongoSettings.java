package io.querator.storage.mongo;

import static java.util.Objects.requireNonNull;

import io.querator.storage.mongo.connection.MongoUrl;
import io.querator.storage.url.PasswordSource;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Validated settings for a MongoDB database. [#toString] omits the password.
///
/// @param name the name of this storage in logs and metrics
/// @param url `mongodb://user:password@host:port,…/database?option=…` or
///   `mongodb+srv://user:password@name/database?option=…`
/// @param user overrides the user in the URL
/// @param database overrides the database in the URL. The default is `querator`
/// @param connections the pool size for everything except counts, 2 to 1,000
/// @param commitTimeout how long a commit is retried, 1 s to 5 min
/// @param passwordSource overrides the password in the URL
public record MongoSettings(
    String name,
    String url,
    @Nullable String user,
    @Nullable String database,
    int connections,
    Duration commitTimeout,
    PasswordSource passwordSource) {
  public static final String DEFAULT_NAME = "mongodb";
  public static final int DEFAULT_CONNECTIONS = 32;
  public static final Duration DEFAULT_COMMIT_TIMEOUT = Duration.ofSeconds(10);

  private static final int CONNECTIONS_MIN = 2;
  private static final int CONNECTIONS_MAX = 1_000;
  private static final Duration COMMIT_TIMEOUT_MIN = Duration.ofSeconds(1);
  private static final Duration COMMIT_TIMEOUT_MAX = Duration.ofMinutes(5);

  /// Narrower than the server's rule, which also depends on its operating system.
  private static final Pattern DATABASE = Pattern.compile("[A-Za-z0-9_-]{1,38}");

  public MongoSettings {
    requireNonNull(name, "name");
    requireNonNull(url, "url");
    MongoUrl parsed = MongoUrl.parse(url);
    parsed.check(user, passwordSource.current());
    String used = database == null ? parsed.database() : database;
    if (!DATABASE.matcher(used).matches()) {
      throw new IllegalArgumentException(
          "database is 1 to 38 letters, digits, '_' and '-': '" + used + "'");
    }
    if (connections < CONNECTIONS_MIN || connections > CONNECTIONS_MAX) {
      throw new IllegalArgumentException(
          "connections is %d to %d: %d".formatted(CONNECTIONS_MIN, CONNECTIONS_MAX, connections));
    }
    if (commitTimeout.compareTo(COMMIT_TIMEOUT_MIN) < 0
        || commitTimeout.compareTo(COMMIT_TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException("commit-timeout is 1 s to 5 min: " + commitTimeout);
    }
  }

  /// Settings with a fixed password.
  public MongoSettings(
      String name,
      String url,
      @Nullable String user,
      @Nullable String password,
      @Nullable String database,
      int connections,
      Duration commitTimeout) {
    this(name, url, user, database, connections, commitTimeout, () -> password);
  }

  /// The defaults, for the database at `url`.
  public static MongoSettings of(String url) {
    return new MongoSettings(
        DEFAULT_NAME, url, null, null, null, DEFAULT_CONNECTIONS, DEFAULT_COMMIT_TIMEOUT);
  }

  /// The name of the database that holds all collections.
  public String usedDatabase() {
    return database == null ? MongoUrl.parse(url).database() : database;
  }

  /// Returns the current password, or null to use the password in the URL.
  public @Nullable String password() {
    return passwordSource.current();
  }

  /// Names of parameters in the url that have no effect.
  public List<String> passedOver() {
    return MongoUrl.parse(url).passedOver();
  }

  @Override
  public String toString() {
    return "MongoSettings[name=%s, url=%s, database=%s, connections=%d, commitTimeout=%s]"
        .formatted(name, MongoUrl.parse(url), usedDatabase(), connections, commitTimeout);
  }
}
