package io.querator.storage.mongo.connection;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.MongoException;
import com.mongodb.MongoStalePrimaryException;
import com.mongodb.ReadPreference;
import com.mongodb.WriteConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.connection.ClusterDescription;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.mongodb.MongoMetricsConnectionPoolListener;
import io.querator.storage.Micros;
import io.querator.storage.StorageException;
import io.querator.storage.login.LoginBackoff;
import io.querator.storage.mongo.Collections;
import io.querator.storage.mongo.Documents;
import io.querator.storage.mongo.MongoSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Two driver clients: one with short timeouts, and one for counts, which may take minutes.
/// Thread-safe.
public final class Connections implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Connections.class);

  /// This can be short, because commits and takeovers are retried until their own deadline.
  private static final int CONNECT_SECONDS = 2;

  private static final int MIN_HEARTBEAT_MILLIS = 50;
  private static final int COUNT_CONNECTIONS = 4;
  private static final Duration COUNT_SILENCE = Duration.ofMinutes(11);

  /// The driver's default is 10 s. The driver gives up on a frozen primary after this time and the
  /// connect timeout; until then it sends requests there, each of which waits for its own timeout.
  private static final int HEARTBEAT_SECONDS = 2;

  /// Lets the server report a missing majority before the connection times out.
  private static final Duration ANSWER_TIME = Duration.ofMillis(250);

  /// The pause after a new password has failed, for example because the server does not have it
  /// yet.
  private static final Duration LOGIN_PAUSE = Duration.ofSeconds(2);

  private record Clients(MongoClient quick, MongoClient counting) implements AutoCloseable {
    @Override
    public void close() {
      try (quick;
          counting) {
        // Closes both clients, even if one of them throws.
      }
    }
  }

  private final MongoSettings settings;
  private final @Nullable MeterRegistry meters;
  private final MajorityWatch majority;
  private volatile Clients clients;
  private volatile boolean oldHello;

  /// Lets one thread try a new password, while the others continue with the current clients.
  private final Lock rotation = new ReentrantLock();

  /// The clients that were replaced for a new password, and may still have operations in flight.
  private final Set<Clients> retired = ConcurrentHashMap.newKeySet();

  // Guarded by rotation
  private @Nullable String password;
  private long nextLoginNanos = System.nanoTime();

  // Guarded by this
  private boolean closed;

  /// @param meters the registry for connection pool metrics, or null
  public Connections(MongoSettings settings, @Nullable MeterRegistry meters) {
    this.settings = settings;
    this.meters = meters;
    this.majority = new MajorityWatch(writeTimeout(settings));
    this.password = settings.password();
    this.clients = connect(settings, meters);
  }

  /// A write gets half of the commit timeout, which leaves the other half to determine its outcome.
  private static Duration writeTimeout(MongoSettings settings) {
    return settings.commitTimeout().dividedBy(2);
  }

  private static Clients connect(MongoSettings settings, @Nullable MeterRegistry meters) {
    Duration silence =
        Duration.ofMillis(Math.max(1_000, writeTimeout(settings).plus(ANSWER_TIME).toMillis()));
    return new Clients(
        client(settings, settings.connections(), silence, meters),
        client(settings, COUNT_CONNECTIONS, COUNT_SILENCE, meters));
  }

  /// Creates a client for one thread, which the caller closes.
  ///
  /// @param silence how long an operation waits for a server that does not answer
  public static MongoClient client(MongoSettings settings, Duration silence) {
    return client(settings, 1, silence, null);
  }

  /// Writes wait until a majority has journaled them, and the driver never retries them.
  private static MongoClient client(
      MongoSettings settings, int connections, Duration silence, @Nullable MeterRegistry meters) {
    ConnectionString url = connectionString(settings);
    WriteConcern durable =
        WriteConcern.MAJORITY
            .withJournal(true)
            .withWTimeout(writeTimeout(settings).toMillis(), TimeUnit.MILLISECONDS);
    MongoClientSettings.Builder builder =
        MongoClientSettings.builder()
            .applyToServerSettings(
                server -> server.heartbeatFrequency(HEARTBEAT_SECONDS, TimeUnit.SECONDS))
            .applyConnectionString(url)
            .retryWrites(false)
            .writeConcern(durable)
            .readPreference(ReadPreference.primary())
            .applyToServerSettings(
                server -> server.minHeartbeatFrequency(MIN_HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS))
            .applyToClusterSettings(
                cluster -> cluster.serverSelectionTimeout(CONNECT_SECONDS, TimeUnit.SECONDS))
            .applyToSocketSettings(socket ->
                socket
                    .connectTimeout(CONNECT_SECONDS, TimeUnit.SECONDS)
                    .readTimeout(silence.toMillis(), TimeUnit.MILLISECONDS))
            .applyToConnectionPoolSettings(
                pool -> pool.maxSize(connections).maxWaitTime(CONNECT_SECONDS, TimeUnit.SECONDS));
    if (meters != null) {
      builder.applyToConnectionPoolSettings(
          pool -> pool.addConnectionPoolListener(new MongoMetricsConnectionPoolListener(meters)));
    }
    LoginGate.apply(LoginBackoff.of(settings.passwordSource()), url, builder);
    Encryption.apply(MongoUrl.parse(settings.url()).tls(), builder);
    if (url.getApplicationName() == null) {
      builder.applicationName("querator");
    }
    return MongoClients.create(builder.build());
  }

  /// Performs a DNS lookup for a `mongodb+srv://` URL.
  static ConnectionString connectionString(MongoSettings settings) {
    return new ConnectionString(
        MongoUrl.parse(settings.url()).forDriver(settings.user(), settings.password()));
  }

  /// What the driver knows about the servers now. Does not block.
  ClusterDescription cluster() {
    return clients.quick().getClusterDescription();
  }

  /// Whether `error` comes from what the driver remembers of a replica set that was restored since.
  /// The driver never accepts a primary of a lower term than it has seen, and it keeps sending a
  /// cluster time that the restored servers have no key for.
  public boolean isOutdated(MongoException error) {
    return MongoErrors.isUnknownClusterTime(error)
        || cluster().getServerDescriptions().stream()
            .anyMatch(server -> server.getException() instanceof MongoStalePrimaryException);
  }

  /// Replaces the clients with new ones, which remember nothing.
  ///
  /// @param replaced runs when the new clients are in use, before the old ones are closed
  public void reconnect(Runnable replaced) {
    try (Clients _ = replace(connect(settings, meters))) {
      replaced.run();
    }
  }

  /// Switches to new clients if the password has changed and the server accepts it. The driver
  /// cannot change the credentials of a client. Operations in flight finish on the old clients.
  public void followPassword() {
    if (!rotation.tryLock()) {
      return;
    }
    try {
      String current = settings.password();
      if (!Objects.equals(current, password) && System.nanoTime() - nextLoginNanos >= 0) {
        retire(replace(logIn()));
        password = current;
      }
    } catch (MongoException e) {
      nextLoginNanos = System.nanoTime() + LOGIN_PAUSE.toNanos();
      log.atWarn()
          .addKeyValue("storage", settings.name())
          .addKeyValue("problem", e.getMessage())
          .log("cannot log in with the new password; using the previous one and retrying");
    } finally {
      rotation.unlock();
    }
  }

  private Clients logIn() {
    Clients fresh = connect(settings, meters);
    try {
      database(fresh.quick()).runCommand(new BsonDocument("ping", new BsonInt32(1)));
      return fresh;
    } catch (RuntimeException e) {
      fresh.close();
      throw e;
    }
  }

  /// Closes `old` after the longest time that an operation can take.
  private void retire(Clients old) {
    retired.add(old);
    CompletableFuture.delayedExecutor(COUNT_SILENCE.toSeconds(), TimeUnit.SECONDS)
        .execute(() -> {
          retired.remove(old);
          old.close();
        });
  }

  /// Returns the clients that are not in use afterwards.
  private synchronized Clients replace(Clients fresh) {
    if (closed) {
      return fresh;
    }
    Clients old = clients;
    clients = fresh;
    return old;
  }

  /// The UUID of each collection, by name. Empty if a compatible service reports none.
  ///
  /// @param names the collections to list, or null for all
  public Map<String, BsonValue> uuids(@Nullable Set<String> names) {
    Map<String, BsonValue> uuids = new HashMap<>();
    database(clients.quick())
        .listCollections(BsonDocument.class)
        .filter(names == null ? null : Filters.in("name", names))
        .forEach(collection -> {
          BsonValue uuid = collection.getDocument("info", new BsonDocument()).get("uuid");
          if (uuid != null) {
            uuids.put(collection.getString("name").getValue(), uuid);
          }
        });
    return uuids;
  }

  /// Queries the server's topology and version.
  ///
  /// @throws MongoException if the server does not respond
  public Server server() {
    return Server.of(hello(), command("buildInfo"));
  }

  /// The server's clock, to the millisecond.
  public Instant time() {
    return time(hello());
  }

  private static Instant time(BsonDocument hello) {
    return Instant.ofEpochMilli(hello.getDateTime("localTime").getValue());
  }

  /// Returns the primary's clock.
  ///
  /// @throws StorageException.Unavailable if the server is not the primary, or lacks a majority
  public Instant primaryTime() {
    BsonDocument hello = hello();
    if (!Server.isWritable(hello)) {
      throw new StorageException.Unavailable(
          "the server is not the primary; name all members and replicaSet=… in the url", null);
    }
    majority.check(hello, System.nanoTime());
    return time(hello);
  }

  /// The server's clock in microseconds since 1970-01-01T00:00Z.
  public long timeMicros() {
    return Micros.of(time());
  }

  /// Falls back to `isMaster` on a server without `hello`, so that it can be reported as too old.
  private BsonDocument hello() {
    try {
      return command(oldHello ? "isMaster" : "hello");
    } catch (MongoException e) {
      if (oldHello || !MongoErrors.isUnknownCommand(e)) {
        throw e;
      }
      oldHello = true;
      return command("isMaster");
    }
  }

  private BsonDocument command(String name) {
    return database(clients.quick())
        .runCommand(new BsonDocument(name, new BsonInt32(1)), BsonDocument.class);
  }

  /// Returns this database's collections, with the read concern and sessions that suit `server`.
  ///
  /// @param link wraps each collection, so that tests can intercept requests
  public Collections collections(Server server, UnaryOperator<MongoCollection<BsonDocument>> link) {
    CausalClock clock = new CausalClock(server.hasSessions());
    BiFunction<Supplier<MongoClient>, String, Documents> documents =
        (client, name) ->
            new Documents(
                client, (by, uuid) -> link.apply(collection(by, name, uuid, server)), clock);
    return new Collections(
        name -> documents.apply(() -> clients.quick(), name),
        name -> documents.apply(() -> clients.counting(), name),
        () ->
            database(clients.quick())
                .listCollectionNames()
                .maxTime(Documents.READ_MAX_MINUTES, TimeUnit.MINUTES)
                .into(new ArrayList<>()));
  }

  private MongoCollection<BsonDocument> collection(
      MongoClient by, String name, @Nullable BsonValue uuid, Server server) {
    MongoCollection<BsonDocument> collection =
        database(by).getCollection(name, BsonDocument.class).withReadConcern(server.readConcern());
    return uuid == null || server.versionNumber() < PinnedCollection.VERSION_MIN
        ? collection
        : new PinnedCollection(database(by), collection, uuid).proxy();
  }

  /// Returns this database's entries in `config.collections`, which describe its sharding.
  public List<BsonDocument> sharding() {
    return clients
        .quick()
        .getDatabase("config")
        .getCollection("collections", BsonDocument.class)
        .find(Filters.regex("_id", "^" + Pattern.quote(settings.usedDatabase()) + "\\."))
        .maxTime(Documents.READ_MAX_MINUTES, TimeUnit.MINUTES)
        .into(new ArrayList<>());
  }

  private MongoDatabase database(MongoClient by) {
    return by.getDatabase(settings.usedDatabase());
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    clients.close();
    retired.forEach(Clients::close);
  }
}
