package io.querator.storage.mysql;

import io.querator.storage.alarm.LimitedSockets;
import io.querator.storage.sql.Connector;
import io.querator.storage.sql.Hosts;
import io.querator.storage.sql.SqlLogins;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.mariadb.jdbc.Driver;

/// Connects with MariaDB's driver, which also supports MySQL. If the URL has several hosts, the
/// first writable one is used.
final class MysqlConnector implements Connector {
  /// Initializes a new connection.
  @FunctionalInterface
  interface Preparation {
    void prepare(Connection connection) throws SQLException;
  }

  private static final String CONNECT_MILLIS = "2000";

  private final MysqlUrl url;
  private final Hosts hosts;
  private final Properties properties;
  private final SqlLogins logins;
  private final Preparation preparation;
  private final Driver driver = new Driver();
  private volatile boolean withoutTls;

  /// @param silentSeconds the read timeout
  MysqlConnector(MysqlSettings settings, int silentSeconds, Preparation preparation) {
    this(settings, hosts(settings), silentSeconds, preparation);
  }

  /// @param hosts shared by all connectors of a store
  MysqlConnector(MysqlSettings settings, Hosts hosts, int silentSeconds, Preparation preparation) {
    this.hosts = hosts;
    this.url = MysqlUrl.parse(settings.url());
    this.properties = properties(settings, url, silentSeconds);
    this.logins =
        new SqlLogins(
            properties.getProperty("user"),
            settings.passwordSource(),
            url.password(),
            error -> error.getErrorCode() == MysqlErrors.ACCESS_DENIED);
    this.preparation = preparation;
  }

  static Hosts hosts(MysqlSettings settings) {
    return new Hosts(MysqlUrl.parse(settings.url()).hosts());
  }

  static Properties properties(MysqlSettings settings, MysqlUrl url, int silentSeconds) {
    Properties made = new Properties();
    made.setProperty("connectTimeout", CONNECT_MILLIS);
    made.putAll(url.properties());
    put(made, "user", settings.user(), url.user());
    put(made, "password", settings.password(), url.password());
    made.setProperty("socketTimeout", Integer.toString(silentSeconds * 1_000));
    // Avoids the extra thread wake-ups of timed reads, unless the URL has its own socket factory.
    made.putIfAbsent("socketFactory", LimitedSockets.class.getName());
    made.setProperty("tcpKeepAlive", "true");
    made.setProperty("connectionAttributes", "program_name:querator");
    made.setProperty("autocommit", "true");
    made.setProperty("allowLocalInfile", "false");
    // A turn is one packet of several statements, which the server stops at the first error.
    made.setProperty("allowMultiQueries", "true");
    made.setProperty("useServerPrepStmts", "false");
    made.setProperty("disablePipeline", "true");
    return made;
  }

  private static void put(
      Properties properties, String name, @Nullable String first, @Nullable String second) {
    String value = first != null ? first : second;
    if (value != null) {
      properties.setProperty(name, value);
    }
  }

  @Override
  public Connection connect() throws SQLException {
    return hosts.connect(this::connect);
  }

  private Connection connect(String host) throws SQLException {
    Connection connection = logins.logIn(host, password -> withTls(host, password));
    try {
      if (hosts.hasSeveral() && !Session.isWritable(connection)) {
        throw new SQLException(host + " is read-only", "08004");
      }
      preparation.prepare(connection);
      return connection;
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  /// The driver has no `prefer` mode, so that mode tries TLS first and then falls back.
  private Connection withTls(String host, @Nullable String password) throws SQLException {
    return switch (url.tls()) {
      case DISABLE -> plain(host, password);
      case REQUIRE -> logIn(host, "trust", password);
      case VERIFY_CA -> logIn(host, "verify-ca", password);
      case VERIFY_FULL -> logIn(host, "verify-full", password);
      case ALLOW, PREFER -> withoutTls ? plain(host, password) : preferTls(host, password);
    };
  }

  private Connection preferTls(String host, @Nullable String password) throws SQLException {
    try {
      return logIn(host, "trust", password);
    } catch (SQLException e) {
      if (!String.valueOf(e.getMessage()).contains("ssl not enabled in the server")) {
        throw e;
      }
      Connection connection = plain(host, password);
      withoutTls = true;
      return connection;
    }
  }

  /// Without TLS, SHA-256 authentication has to retrieve the server's public key first.
  private Connection plain(String host, @Nullable String password) throws SQLException {
    return logIn(host, "disable", password);
  }

  private Connection logIn(String host, String sslMode, @Nullable String password)
      throws SQLException {
    Properties all = new Properties();
    all.putAll(properties);
    if (password != null) {
      all.setProperty("password", password);
    }
    all.setProperty("sslMode", sslMode);
    if (sslMode.equals("disable")) {
      all.putIfAbsent("allowPublicKeyRetrieval", "true");
    }
    Connection connection = driver.connect("jdbc:mariadb://" + host + "/", all);
    if (connection == null) {
      throw new SQLException("the driver does not accept " + host, "08001");
    }
    return connection;
  }

  /// Returns " as USER" for error messages, or an empty string.
  String as() {
    String user = properties.getProperty("user");
    return user == null ? "" : " as " + user;
  }
}
