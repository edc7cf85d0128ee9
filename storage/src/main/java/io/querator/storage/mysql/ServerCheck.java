package io.querator.storage.mysql;

import io.querator.storage.ServerSetting;
import io.querator.storage.StorageException;
import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that the server and session meet the storage's requirements, and reports what to change.
///
/// @param storage the storage's name, for messages
record ServerCheck(String storage) {
  private static final Logger log = LoggerFactory.getLogger(ServerCheck.class);

  /// The minimum `max_allowed_packet`. It fits an escaped turn of 16 MiB, or one larger request.
  static final long PACKET_MIN = 64L << 20;

  private static final Pattern VERSION = Pattern.compile("(\\d+)\\.(\\d+)\\.(\\d+)");
  private static final int MYSQL_OLDEST = 8_000_017;
  private static final int MARIADB_OLDEST = 10_011_000;

  /// The first versions that have `JSON_TABLE`.
  private static final int MYSQL_OUTBOX_OLDEST = 8_000_004;

  private static final int MARIADB_OUTBOX_OLDEST = 10_006_000;

  /// @return the server's global variables
  /// @throws StorageException.Corrupt if an operator must fix something
  /// @throws StorageException.Unavailable if the server is read-only. It may be a replica that is
  ///   about to be promoted
  Map<String, String> check(Connection connection) throws SQLException {
    Map<String, String> server = variables(connection, "GLOBAL");
    Map<String, String> state = new HashMap<>(server);
    state.putAll(status(connection));
    problem(state).ifPresent(this::refuse);
    if (isReadOnly(value(server, "read_only")) || isOn(server, "innodb_read_only")) {
      throw new StorageException.Unavailable(
          "storage " + storage + ": the server is read-only; the url must lead to the primary",
          null);
    }
    sessionProblem(variables(connection, "SESSION")).ifPresent(this::refuse);
    if (unsafe(server).containsKey(ServerSetting.INNODB_DOUBLEWRITE)) {
      log.warn(
          "innodb_doublewrite is OFF: safe only where the file system never writes half a page");
    }
    return server;
  }

  static long packetBytes(Map<String, String> server) {
    return Long.parseLong(server.getOrDefault("max_allowed_packet", "0"));
  }

  private void refuse(String problem) {
    throw new StorageException.Corrupt("storage " + storage + ": " + problem, null);
  }

  static Map<String, String> variables(Connection connection, String scope) throws SQLException {
    Map<String, String> variables = new HashMap<>();
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SHOW " + scope + " VARIABLES")) {
      while (row.next()) {
        variables.put(row.getString(1), row.getString(2));
      }
    }
    return variables;
  }

  /// Returns the settings that the server shows as a status, and not as a variable. That needs no
  /// privilege. Only MySQL 8.0.21 and newer can disable the redo log.
  static Map<String, String> status(Connection connection) throws SQLException {
    String name = ServerSetting.INNODB_REDO_LOG_ENABLED.variable();
    return Query.of("SHOW GLOBAL STATUS LIKE ?", name)
        .map(connection, _ -> name, row -> row.getString(2));
  }

  /// Returns what an operator must change on a server with these global variables and this
  /// [#status], if anything.
  static Optional<String> problem(Map<String, String> server) {
    return topologyProblem(server)
        .or(() -> versionProblem(server))
        .or(() -> settingProblem(server));
  }

  /// Rejects clusters whose row locks apply to only one node, because fencing relies on those
  /// locks.
  private static Optional<String> topologyProblem(Map<String, String> server) {
    String version = value(server, "version") + " " + value(server, "version_comment");
    if (isOn(server, "wsrep_on")) {
      return Optional.of(
          "this is a Galera cluster (wsrep_on is ON), where row locks hold on one node only, so that nothing keeps an old owner from writing; use a server with asynchronous or semi-synchronous replicas, or single-primary Group Replication");
    }
    if (!value(server, "group_replication_group_name").isEmpty()
        && !isOn(server, "group_replication_single_primary_mode")) {
      return Optional.of(
          "this is Group Replication in multi-primary mode, where row locks hold on one node only, so that nothing keeps an old owner from writing; run SELECT group_replication_switch_to_single_primary_mode()");
    }
    for (String other : new String[] {"TiDB", "Vitess", "PlanetScale", "SingleStore"}) {
      if (version.toLowerCase(Locale.ROOT).contains(other.toLowerCase(Locale.ROOT))) {
        return Optional.of(
            "this is " + other + ", whose locks are not those of InnoDB; use MySQL or MariaDB");
      }
    }
    return Optional.empty();
  }

  /// An outbox keeps the order of its rows only if it can see the uncommitted rows of all writers.
  static Optional<String> outboxTopologyProblem(Map<String, String> server) {
    return topologyProblem(server)
        .map(_ ->
            "rows may be enqueued out of order, because this server is part of a multi-primary or"
                + " distributed database such as Galera; use MySQL or MariaDB with a single primary");
  }

  static Optional<String> outboxVersionProblem(String version) {
    return isAtLeast(version, MYSQL_OUTBOX_OLDEST, MARIADB_OUTBOX_OLDEST)
        ? Optional.empty()
        : Optional.of("an outbox needs MySQL 8.0, MariaDB 10.6 or newer, but this is " + version);
  }

  private static Optional<String> versionProblem(Map<String, String> server) {
    String version = value(server, "version");
    return isAtLeast(version, MYSQL_OLDEST, MARIADB_OLDEST)
        ? Optional.empty()
        : Optional.of("MySQL 8.0.17, MariaDB 10.11 or newer is needed, this is " + version);
  }

  private static boolean isAtLeast(String version, int mysqlOldest, int mariadbOldest) {
    boolean mariadb = version.toLowerCase(Locale.ROOT).contains("mariadb");
    Matcher matcher = VERSION.matcher(version);
    int number =
        matcher.find()
            ? Integer.parseInt(matcher.group(1)) * 1_000_000
                + Integer.parseInt(matcher.group(2)) * 1_000
                + Integer.parseInt(matcher.group(3))
            : 0;
    return number >= (mariadb ? mariadbOldest : mysqlOldest);
  }

  private static Optional<String> settingProblem(Map<String, String> server) {
    return unsafe(server).entrySet().stream()
        .filter(setting -> setting.getKey().isRequired())
        .map(setting -> setting.getKey().refusal(setting.getValue()))
        .findFirst();
  }

  /// Returns the unsafe settings among these global variables and this [#status], with their
  /// values.
  static Map<ServerSetting, String> unsafe(Map<String, String> server) {
    Map<ServerSetting, String> unsafe = new EnumMap<>(ServerSetting.class);
    for (ServerSetting setting : ServerSetting.values()) {
      String value = value(server, setting.variable());
      boolean isUnsafe =
          switch (setting) {
            // MariaDB's value 3 flushes at the prepare too.
            case INNODB_FLUSH_LOG_AT_TRX_COMMIT -> !value.equals("1") && !value.equals("3");
            case INNODB_REDO_LOG_ENABLED -> value.equals("OFF");
            case INNODB_FLUSH_METHOD -> value.equals("nosync") || value.equals("littlesync");
            case INNODB_DOUBLEWRITE ->
                value.equals("OFF") || value.equals("0") || value.equals("DETECT_ONLY");
            case SYNC_BINLOG -> hasBinlogFiles(server) && !value.equals("1");
            case BINLOG_FORMAT -> isOn(server, "log_bin") && value.equals("STATEMENT");
            case MAX_ALLOWED_PACKET -> packetBytes(server) < PACKET_MIN;
            case FSYNC, FULL_PAGE_WRITES, UNLOGGED_TABLE, TABLE_ENGINE -> false;
          };
      if (isUnsafe) {
        unsafe.put(setting, value);
      }
    }
    return unsafe;
  }

  /// MariaDB 12.3 can keep its binary log in InnoDB, whose redo log then makes it durable.
  private static boolean hasBinlogFiles(Map<String, String> server) {
    return isOn(server, "log_bin")
        && !value(server, "binlog_storage_engine").equalsIgnoreCase("innodb");
  }

  /// Returns a problem if the requested session settings did not take effect.
  static Optional<String> sessionProblem(Map<String, String> session) {
    String isolation =
        session.getOrDefault("transaction_isolation", value(session, "tx_isolation"));
    if (!isolation.equals(Session.ISOLATION)) {
      return Optional.of(
          "the session's isolation is "
              + isolation
              + " although READ COMMITTED was asked for; a proxy may be between: connect to the server itself");
    }
    if (!value(session, "sql_mode").contains("STRICT_ALL_TABLES")) {
      return Optional.of(
          "the session's sql_mode is '"
              + value(session, "sql_mode")
              + "' although STRICT_ALL_TABLES was asked for; a proxy may be between: connect to the server itself");
    }
    return Optional.empty();
  }

  /// Interprets `read_only`. It is a number in `@@read_only`, but a word in `SHOW VARIABLES` and
  /// everywhere since MariaDB 12, whose `NO_LOCK` and `NO_LOCK_NO_ADMIN` are stricter than `ON`.
  static boolean isReadOnly(String value) {
    return !value.isEmpty() && !value.equals("0") && !value.equalsIgnoreCase("OFF");
  }

  private static boolean isOn(Map<String, String> variables, String name) {
    String value = value(variables, name);
    return value.equals("ON") || value.equals("1");
  }

  /// A variable that is not set can be null.
  private static String value(Map<String, String> variables, String name) {
    return Objects.requireNonNullElse(variables.get(name), "");
  }
}
