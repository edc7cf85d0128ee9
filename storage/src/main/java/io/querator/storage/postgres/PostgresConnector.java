package io.querator.storage.postgres;

import io.querator.storage.sql.Connector;
import io.querator.storage.sql.Hosts;
import io.querator.storage.sql.SqlLogins;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;

/// Connects by the driver, with the settings that every session has.
///
/// The driver is given one host at a time. With a list, it would wait for a frozen primary as long
/// as for any statement, and would skip a promoted standby for ten seconds after it last saw it.
final class PostgresConnector implements Connector {
  private final PostgresUrl url;
  private final Hosts hosts;
  private final Properties properties;
  private final SqlLogins logins;
  private final int socketTimeoutMillis;
  private final boolean ownSessions;
  private final PoolerPrefix prefix;
  private final Driver driver = new Driver();

  /// @param silentSeconds the read timeout, or 0 for none
  PostgresConnector(PostgresSettings settings, int silentSeconds) {
    this(settings, hosts(settings), silentSeconds, Session.required());
  }

  /// @param hosts shared by all connectors of a store
  /// @param session the server settings under which statements run
  PostgresConnector(
      PostgresSettings settings, Hosts hosts, int silentSeconds, Map<String, String> session) {
    this.prefix = new PoolerPrefix(session);
    this.url = PostgresUrl.parse(settings.url());
    this.hosts = hosts;
    this.properties = Session.properties(settings, silentSeconds, session);
    this.logins =
        new SqlLogins(
            properties.getProperty("user"),
            settings.passwordSource(),
            url.password(),
            PostgresDialect.ERRORS::isWrongPassword);
    this.socketTimeoutMillis =
        Integer.parseInt(properties.getProperty("socketTimeout", "0")) * 1_000;
    this.ownSessions = settings.preparedStatements();
    if (hosts.hasSeveral()) {
      // The kernel of a frozen server still accepts connections, so the login needs a limit too.
      properties.setProperty("socketTimeout", properties.getProperty("connectTimeout"));
    }
  }

  static Hosts hosts(PostgresSettings settings) {
    return new Hosts(List.of(PostgresUrl.parse(settings.url()).hosts().split(",")));
  }

  @Override
  public Connection connect() throws SQLException {
    Connection connection = hosts.connect(this::connect);
    if (ownSessions) {
      return connection;
    }
    try {
      prefix.readDefault(connection);
      return PrefixedConnection.wrap(connection, prefix);
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  /// Connects for a caller that configures each of its transactions itself.
  Connection connectWithoutSettings() throws SQLException {
    return hosts.connect(this::connect);
  }

  private Connection connect(String host) throws SQLException {
    return logins.logIn(host, password -> logIn(host, password));
  }

  private Connection logIn(String host, @Nullable String password) throws SQLException {
    Properties login = new Properties();
    login.putAll(properties);
    if (password != null) {
      login.setProperty("password", password);
    }
    Connection connection = driver.connect(url.jdbc(host), login);
    if (connection == null) {
      throw new SQLException("the driver does not accept " + url.jdbc(host), "08001");
    }
    try {
      if (ownSessions) {
        Session.complete(connection);
      }
      connection.setNetworkTimeout(Runnable::run, socketTimeoutMillis);
      return connection;
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }
}
