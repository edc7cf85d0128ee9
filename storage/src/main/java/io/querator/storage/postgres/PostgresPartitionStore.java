package io.querator.storage.postgres;

import io.micrometer.core.instrument.MeterRegistry;
import io.querator.storage.AccessLog;
import io.querator.storage.Markers;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.SetupRisk;
import io.querator.storage.Snapshot;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.postgres.check.BackupLocks;
import io.querator.storage.postgres.check.PostgresProbe;
import io.querator.storage.postgres.check.Publications;
import io.querator.storage.postgres.check.ReadOnlySetting;
import io.querator.storage.postgres.check.Wraparound;
import io.querator.storage.sql.ConnectionPool;
import io.querator.storage.sql.Hosts;
import io.querator.storage.sql.RiskWatch;
import io.querator.storage.sql.ServerWatch;
import io.querator.storage.sql.SqlCatalogue;
import io.querator.storage.sql.SqlMarkers;
import io.querator.storage.sql.SqlPartitionStore;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps partitions in a PostgreSQL database. Safe for use by many threads.
public final class PostgresPartitionStore extends SqlPartitionStore {
  private static final Logger log = LoggerFactory.getLogger(PostgresPartitionStore.class);

  private final Tables tables;
  private final ConnectionPool control;
  private final Publications publications;
  private final RiskWatch riskWatch;
  private volatile List<SetupRisk> setupRisks = List.of();

  private PostgresPartitionStore(
      PostgresSettings settings,
      Tables tables,
      Connections connections,
      Publications publications) {
    super(
        new PostgresDialect(tables),
        new PostgresFenceTable(tables, connections.control()),
        connections,
        settings.commitTimeout());
    this.tables = tables;
    this.publications = publications;
    this.control = connections.control();
    this.riskWatch =
        RiskWatch.start(
            settings.name(),
            control,
            tables.unlogged().addedTo(new PostgresProbe(tables.schema()), settings.name()),
            settings.durableWithoutFsync());
  }

  /// Connects, checks the server, and migrates the schema.
  ///
  /// @param meters the registry for connection pool metrics, or null
  /// @throws StorageException.Unavailable if the database cannot be reached
  /// @throws StorageException.Corrupt if an operator must fix something, which the message
  ///   describes
  public static PostgresPartitionStore open(
      PostgresSettings settings, @Nullable MeterRegistry meters) {
    Publications publications = new Publications(settings.name(), settings.schema());
    PostgresSettings prepared = prepare(settings, publications);
    PostgresPartitionStore store =
        new PostgresPartitionStore(
            prepared, new Tables(prepared.schema()), connections(prepared, meters), publications);
    store.checkSetup();
    store.warmUp(prepared.name());
    return store;
  }

  private static Connections connections(
      PostgresSettings settings, @Nullable MeterRegistry meters) {
    Pools pools =
        new Pools(
            settings,
            PostgresConnector.hosts(settings),
            new ServerWatch(settings.name(), new PostgresServer(new Tables(settings.schema()))),
            meters);
    List<ConnectionPool> lanes = new ArrayList<>();
    for (int number = 0; number < settings.lanes(); number++) {
      lanes.add(pools.lane("lane-" + number));
    }
    return new Connections(
        lanes,
        pools.lane("side"),
        pools.create("control", CONTROL_CONNECTIONS, CONTROL_SILENT_SECONDS),
        pools.count());
  }

  /// What the connection pools of one store share.
  private record Pools(
      PostgresSettings settings, Hosts hosts, ServerWatch watch, @Nullable MeterRegistry meters) {
    ConnectionPool lane(String name) {
      Duration timeout = settings.commitTimeout();
      return create(
          name,
          LANE_CONNECTIONS,
          new PostgresConnector(
              settings, hosts, laneSilentSeconds(timeout), Session.forLanes(timeout)));
    }

    /// A slow read needs the lock timeout of its lane here too.
    ConnectionPool count() {
      return create(
          "count",
          COUNT_CONNECTIONS,
          new PostgresConnector(
              settings, hosts, COUNT_SILENT_SECONDS, Session.forLanes(settings.commitTimeout())));
    }

    ConnectionPool create(String name, int size, int silentSeconds) {
      return create(
          name, size, new PostgresConnector(settings, hosts, silentSeconds, Session.required()));
    }

    private ConnectionPool create(String name, int size, PostgresConnector connector) {
      return new ConnectionPool(
          settings.name() + "-" + name, size, connector, PostgresDialect.ERRORS, watch, meters);
    }
  }

  /// @return the settings that suit what is there
  private static PostgresSettings prepare(PostgresSettings given, Publications publications) {
    try {
      PostgresSettings settings = PoolerSearch.adapt(given);
      try (Connection connection =
          new PostgresConnector(settings, CONTROL_SILENT_SECONDS).connect()) {
        new ServerCheck(settings).check(connection);
        Tables tables = new Tables(settings.schema());
        tables.unlogged().requireNone(connection, settings.name());
        publications.checkBeforeSetup(connection);
        new PostgresSchema(settings.schema()).migrate(connection);
        new ReplicaIdentity(tables).ensure(connection);
        new ItemView(tables).ensure(connection);
      }
      log.atInfo().addKeyValue("settings", settings).log("storage opened");
      return settings;
    } catch (SQLException e) {
      PostgresErrors errors = PostgresDialect.ERRORS;
      String what = "storage " + given.name() + ": cannot use " + PostgresUrl.parse(given.url());
      throw errors.isPermanent(e)
          ? new StorageException.Corrupt(errors.permanent(what, e), e)
          : errors.exception(what, e);
    }
  }

  /// A snapshot reads more than a load needs, so a slow snapshot gets no further time.
  @Override
  public Optional<Snapshot> snapshot(Opened opened, Snapshot.Plan plan) {
    SnapshotQuery query = new SnapshotQuery(tables, opened.key(), plan);
    return Optional.of(readBriefly(opened, "read the first rows", query::read));
  }

  @Override
  public Instant databaseTime() {
    if (publications.isDue()) {
      control.repeatable("read the publications", publications::refresh);
      checkSetup();
    }
    Instant time = super.databaseTime();
    riskWatch.checkIfDue();
    return time;
  }

  /// A failure keeps the previous result, because a warning must not stop a start or a heartbeat.
  private void checkSetup() {
    try {
      setupRisks = control.repeatable("check the settings", this::readSetupRisks);
    } catch (StorageException e) {
      log.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("cannot check the settings of the database; trying again in a minute");
    }
  }

  private List<SetupRisk> readSetupRisks(Connection connection) throws SQLException {
    return Stream.of(
            BackupLocks.read(connection, tables.schema()).problem(),
            ReadOnlySetting.override(connection),
            Wraparound.risk(connection))
        .flatMap(Optional::stream)
        .toList();
  }

  @Override
  public List<SetupRisk> setupRisks() {
    return Stream.concat(riskWatch.risks().stream(), setupRisks.stream()).toList();
  }

  @Override
  public Optional<String> newPartitionWarning() {
    return publications.warning();
  }

  /// The catalogue in the same database. It is closed with this store.
  public Catalogue catalogue() {
    return new SqlCatalogue(
        control,
        new SqlCatalogue.Schema(
            tables.queue(), tables.schemaVersion(), PostgresSchema.PREVIOUS_RELEASE),
        new PostgresQueueLayout());
  }

  /// The markers in the same database. They are closed with this store.
  public Markers markers() {
    return new SqlMarkers(control, tables.state(), "partition", "key");
  }

  /// The access data in the same database. They are closed with this store.
  public AccessLog accessLog() {
    return new PostgresAccessLog(tables, control);
  }
}
