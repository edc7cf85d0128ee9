package io.querator.storage.mysql;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.MeterRegistry;
import io.querator.storage.AccessLog;
import io.querator.storage.Markers;
import io.querator.storage.SetupRisk;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.sql.ConnectionPool;
import io.querator.storage.sql.Hosts;
import io.querator.storage.sql.RiskWatch;
import io.querator.storage.sql.ServerWatch;
import io.querator.storage.sql.SqlCatalogue;
import io.querator.storage.sql.SqlMarkers;
import io.querator.storage.sql.SqlPartitionStore;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps partitions in a MySQL or MariaDB database. Safe for use by many threads.
public final class MysqlPartitionStore extends SqlPartitionStore {
  private static final Logger log = LoggerFactory.getLogger(MysqlPartitionStore.class);

  private final Catalogue catalogue;
  private final AccessLog accessLog;
  private final RiskWatch riskWatch;
  private final Markers markers;

  private MysqlPartitionStore(
      MysqlSettings settings,
      Tables tables,
      Map<String, String> variables,
      Sessions sessions,
      Connections connections) {
    super(
        new MysqlDialect(tables, ServerCheck.packetBytes(variables)),
        new MysqlFenceTable(tables, connections.control(), sessions),
        connections,
        settings.commitTimeout());
    this.catalogue =
        new SqlCatalogue(
            connections.control(),
            new SqlCatalogue.Schema(
                tables.queue(), tables.schemaVersion(), MysqlSchema.PREVIOUS_RELEASE),
            new MysqlQueueLayout());
    this.markers = new SqlMarkers(connections.control(), tables.state(), "partition_key", "`key`");
    this.accessLog = new MysqlAccessLog(tables, connections.control());
    this.riskWatch =
        RiskWatch.start(
            settings.name(),
            connections.control(),
            tables.inOtherEngines().addedTo(new MysqlProbe(variables.keySet()), settings.name()),
            /* durableWithoutFsync= */ false);
  }

  /// Connects, checks the server, and migrates the schema.
  ///
  /// @param meters the registry for connection pool metrics, or null
  /// @throws StorageException.Unavailable if the database cannot be reached
  /// @throws StorageException.Corrupt if an operator must fix something, which the message
  ///   describes
  public static MysqlPartitionStore open(MysqlSettings settings, @Nullable MeterRegistry meters) {
    requireNonNull(settings, "settings");
    Tables tables = new Tables(settings.database());
    Map<String, String> variables = prepare(settings, tables);
    Sessions sessions = Sessions.random(settings.lanes());
    Connections connections = connections(settings, sessions, meters);
    log.atInfo().addKeyValue("settings", settings).log("storage opened");
    MysqlPartitionStore store =
        new MysqlPartitionStore(settings, tables, variables, sessions, connections);
    store.warmUp(settings.name());
    return store;
  }

  /// @return the server's global variables
  private static Map<String, String> prepare(MysqlSettings settings, Tables tables) {
    MysqlUrl url = MysqlUrl.parse(settings.url());
    String what = "storage %s: cannot use %s".formatted(settings.name(), url);
    url.certificate()
        .filter(file -> !Files.isReadable(file))
        .ifPresent(file -> {
          throw new StorageException.Corrupt(
              what + ": sslrootcert names " + file + ", which cannot be read", null);
        });
    MysqlConnector connector =
        new MysqlConnector(settings, CONTROL_SILENT_SECONDS, Session.CONTROL::apply);
    try (Connection connection = connector.connect()) {
      Map<String, String> variables = new ServerCheck(settings.name()).check(connection);
      tables.inOtherEngines().requireNone(connection, settings.name());
      new MysqlSchema(tables).migrate(connection);
      return variables;
    } catch (SQLException e) {
      MysqlErrors errors = MysqlDialect.ERRORS;
      throw errors.isPermanent(e)
          ? new StorageException.Corrupt(errors.permanent(what + connector.as(), e), e)
          : errors.exception(what, e);
    }
  }

  private static Connections connections(
      MysqlSettings settings, Sessions sessions, @Nullable MeterRegistry meters) {
    Pools pools =
        new Pools(
            settings,
            MysqlConnector.hosts(settings),
            new ServerWatch(settings.name(), new MysqlServer(new Tables(settings.database()))),
            meters);
    int laneSilent = laneSilentSeconds(settings.commitTimeout());
    Session session = Session.lane(laneSilent);
    List<ConnectionPool> lanes = new ArrayList<>();
    for (int number = 0; number <= sessions.sideLane(); number++) {
      int lane = number;
      MysqlConnector.Preparation preparation =
          connection -> {
            session.apply(connection);
            // A multi-table DELETE needs a default database, even with qualified names.
            connection.setCatalog(settings.database());
            sessions.claim(connection, lane);
          };
      String name = lane == sessions.sideLane() ? "side" : "lane-" + lane;
      lanes.add(pools.create(name, LANE_CONNECTIONS, laneSilent, preparation));
    }
    ConnectionPool side = lanes.removeLast();
    return new Connections(
        lanes,
        side,
        pools.create(
            "control", CONTROL_CONNECTIONS, CONTROL_SILENT_SECONDS, Session.CONTROL::apply),
        pools.create("count", COUNT_CONNECTIONS, COUNT_SILENT_SECONDS, Session.COUNT::apply));
  }

  /// What the connection pools of one store share.
  private record Pools(
      MysqlSettings settings, Hosts hosts, ServerWatch watch, @Nullable MeterRegistry meters) {
    ConnectionPool create(
        String name, int size, int silentSeconds, MysqlConnector.Preparation preparation) {
      return new ConnectionPool(
          settings.name() + "-" + name,
          size,
          new MysqlConnector(settings, hosts, silentSeconds, preparation),
          MysqlDialect.ERRORS,
          watch,
          meters);
    }
  }

  @Override
  public Instant databaseTime() {
    Instant time = super.databaseTime();
    riskWatch.checkIfDue();
    return time;
  }

  @Override
  public List<SetupRisk> setupRisks() {
    return riskWatch.risks();
  }

  /// The catalogue in the same database. It is closed with this store.
  public Catalogue catalogue() {
    return catalogue;
  }

  /// The markers in the same database. They are closed with this store.
  public Markers markers() {
    return markers;
  }

  /// The access data in the same database. They are closed with this store.
  public AccessLog accessLog() {
    return accessLog;
  }
}
