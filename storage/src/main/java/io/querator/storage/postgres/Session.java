package io.querator.storage.postgres;

import io.querator.storage.alarm.LimitedSockets;
import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/// How every session with the database is set up.
///
/// The database's owner can change the default of any setting at any time, so a session sets all
/// that its statements rely on. The exception is `default_transaction_read_only`, with which the
/// owner stops writes for a switchover.
final class Session {
  static final String APPLICATION = "querator";
  static final String READ_COMMITTED = "read committed";

  /// An expression that makes the commit of the current transaction wait for the disk, whatever the
  /// default is. Each write evaluates it, because a fixed value for the session would weaken a
  /// default of `remote_apply`.
  static final String DURABLE =
      "set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), true)";

  /// PostgreSQL's own defaults for the settings that change the plan or the result of a statement.
  /// Values are written as `current_setting` shows them.
  private static final String DEFAULTS =
      """
      enable_indexscan=on enable_indexonlyscan=on enable_bitmapscan=on enable_tidscan=on enable_sort=on
      enable_nestloop=on enable_hashjoin=on enable_mergejoin=on enable_hashagg=on enable_material=on
      seq_page_cost=1 random_page_cost=4 cpu_tuple_cost=0.01 cpu_index_tuple_cost=0.005
      cpu_operator_cost=0.0025 parallel_setup_cost=1000 effective_cache_size=4GB
      from_collapse_limit=8 join_collapse_limit=8 geqo_threshold=12
      array_nulls=on extra_float_digits=1 quote_all_identifiers=off
      lock_timeout=0 exit_on_error=off\
      """;

  /// Settings that must be 0, but that older servers lack. Those refuse them as startup options.
  private static final List<String> NEWER =
      List.of("idle_session_timeout", "transaction_timeout", "log_parameter_max_length_on_error");

  /// TCP settings for the server's side of the connection, so that it soon detects a dead client.
  private static final Map<String, String> TCP =
      Map.of(
          "tcp_keepalives_idle", "5",
          "tcp_keepalives_interval", "1",
          "tcp_keepalives_count", "3",
          "tcp_user_timeout", "8000");

  /// The OIDs of the array types sent in binary: int8, timestamptz, int4, text, bytea and uuid.
  private static final String BINARY_ARRAYS = "1016,1185,1007,1009,1001,2951";

  /// Executions after which the driver prepares a statement at the server.
  private static final String PREPARE_THRESHOLD = "2";

  private static final String CONNECT_SECONDS = "2";

  /// A custom setting whose presence shows that the startup options reached the server.
  static final String MARKER = "querator.session";

  private Session() {}

  /// Returns a query that makes the current transaction [#DURABLE], and applies `settings` to it.
  /// The query skips a setting that the server does not have. Its two arrays cost less to plan than
  /// one call for each setting.
  static String query(Map<String, String> settings) {
    Map<String, String> all = new LinkedHashMap<>(settings);
    NEWER.forEach(name -> all.put(name, "0"));
    return """
    SELECT count(set_config(name, value, true)), %s \
    FROM unnest('{%s}'::text[], '{%s}'::text[]) AS setting (name, value) \
    WHERE current_setting(name, true) <> value\
    """
        .formatted(DURABLE, String.join(",", all.keySet()), String.join(",", all.values()));
  }

  /// Returns the first statements of an explicit transaction that relies on nothing in its session.
  static String opening(String isolation, Map<String, String> settings) {
    return "SET LOCAL transaction_isolation = '" + isolation + "';" + local(settings);
  }

  /// Returns [#query] as a prefix for another statement.
  static String local(Map<String, String> settings) {
    return query(settings) + ";";
  }

  /// Applies the settings that a session of our own cannot get from its startup options.
  static void complete(Connection connection) throws SQLException {
    String sql =
        """
        SELECT set_config(name, '0', false) FROM unnest('{%s}'::text[]) AS name
        WHERE current_setting(name, true) IS NOT NULL
        """;
    Query.of(sql.formatted(String.join(",", NEWER))).execute(connection);
  }

  /// The required settings, and a short lock timeout, because many partitions share a lane. It is
  /// half a second by default, and always below the statement timeout.
  static Map<String, String> forLanes(Duration commitTimeout) {
    Map<String, String> settings = required();
    settings.put("lock_timeout", Math.clamp(commitTimeout.toMillis() / 20, 500, 5_000) + "ms");
    return settings;
  }

  /// The [#DEFAULTS], and the settings that make query plans independent of statistics and time out
  /// hung sessions.
  static Map<String, String> required() {
    Map<String, String> settings = new LinkedHashMap<>();
    DEFAULTS
        .lines()
        .flatMap(line -> Arrays.stream(line.split(" ")))
        .map(setting -> setting.split("=", 2))
        .forEach(setting -> settings.put(setting[0], setting[1]));
    settings.put("plan_cache_mode", "force_generic_plan");
    settings.put("enable_seqscan", "off");
    settings.put("jit", "off");
    settings.put("work_mem", "32MB");
    settings.put("statement_timeout", "10s");
    settings.put("idle_in_transaction_session_timeout", "3s");
    settings.put("client_min_messages", "warning");
    return settings;
  }

  /// Returns the driver's properties. `silentSeconds` is the read timeout, or 0 for none.
  static Properties properties(PostgresSettings settings, int silentSeconds) {
    return properties(settings, silentSeconds, required());
  }

  /// @param session the server settings under which statements run
  static Properties properties(
      PostgresSettings settings, int silentSeconds, Map<String, String> session) {
    PostgresUrl url = PostgresUrl.parse(settings.url());
    Properties properties = new Properties();
    properties.setProperty("ApplicationName", APPLICATION);
    // The driver then sends the application's name with the login, where Pgpool-II looks for it.
    properties.setProperty("assumeMinServerVersion", "9.0");
    properties.setProperty("connectTimeout", CONNECT_SECONDS);
    properties.setProperty("tcpKeepAlive", "true");
    // The detail of an error can quote a whole row.
    properties.setProperty("logServerErrorDetail", "false");
    properties.putAll(url.parameters());
    put(properties, "user", settings.user(), url.user());
    put(properties, "password", settings.password(), url.password());
    limitReads(properties, silentSeconds);
    properties.setProperty("binaryTransferEnable", BINARY_ARRAYS);
    if (settings.preparedStatements()) {
      properties.setProperty("prepareThreshold", PREPARE_THRESHOLD);
      properties.setProperty(
          "options", url.parameters().getOrDefault("options", "") + options(session));
    } else {
      properties.setProperty("prepareThreshold", "0");
      properties.setProperty("preparedStatementCacheQueries", "0");
    }
    return properties;
  }

  /// Sets the read timeout through [LimitedSockets], because `socketTimeout` causes extra thread
  /// wake-ups. Falls back to `socketTimeout` if the URL has its own socket factory.
  private static void limitReads(Properties properties, int silentSeconds) {
    String limit = Integer.toString(silentSeconds);
    if (properties.containsKey("socketFactory")) {
      properties.setProperty("socketTimeout", limit);
    } else {
      properties.setProperty("socketFactory", LimitedSockets.class.getName());
      properties.setProperty("socketFactoryArg", limit);
    }
  }

  private static void put(
      Properties properties, String name, @Nullable String first, @Nullable String second) {
    String value = first != null ? first : second;
    if (value != null) {
      properties.setProperty(name, value);
    }
  }

  private static String options(Map<String, String> session) {
    StringBuilder options = new StringBuilder();
    session.forEach((name, value) -> append(options, name, value));
    TCP.forEach((name, value) -> append(options, name, value));
    append(options, "default_transaction_isolation", READ_COMMITTED);
    append(options, MARKER, "own");
    return options.toString();
  }

  private static void append(StringBuilder options, String name, String value) {
    options.append(" -c ").append(name).append('=').append(value.replace(" ", "\\ "));
  }
}
