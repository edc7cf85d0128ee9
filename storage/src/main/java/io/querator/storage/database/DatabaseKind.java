package io.querator.storage.database;

import io.micrometer.core.instrument.MeterRegistry;
import io.querator.storage.mongo.MongoOutbox;
import io.querator.storage.mongo.MongoPartitionStore;
import io.querator.storage.mongo.MongoSettings;
import io.querator.storage.mysql.MysqlOutbox;
import io.querator.storage.mysql.MysqlPartitionStore;
import io.querator.storage.mysql.MysqlSettings;
import io.querator.storage.outbox.OutboxName;
import io.querator.storage.outbox.OutboxTable;
import io.querator.storage.postgres.PostgresOutbox;
import io.querator.storage.postgres.PostgresPartitionStore;
import io.querator.storage.postgres.PostgresSettings;
import io.querator.storage.url.UrlParts;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A kind of database, with its URL schemes and its store.
enum DatabaseKind {
  POSTGRES(Set.of("postgres", "postgresql"), "postgres://, postgresql://, jdbc:postgresql://") {
    @Override
    void check(DatabaseSettings settings) {
      postgres(settings);
    }

    @Override
    List<String> passedOver(DatabaseSettings settings) {
      return postgres(settings).passedOver();
    }

    @Override
    Database open(DatabaseSettings settings, @Nullable MeterRegistry meters) {
      PostgresPartitionStore store = PostgresPartitionStore.open(postgres(settings), meters);
      return new Database(store, store.catalogue(), store.accessLog(), store.markers());
    }

    @Override
    OutboxTable outbox(DatabaseSettings settings, OutboxName name) {
      return PostgresOutbox.open(postgres(settings), name);
    }

    @Override
    void createOutbox(DatabaseSettings settings, OutboxName name) {
      PostgresOutbox.create(postgres(settings), name);
    }

    private static PostgresSettings postgres(DatabaseSettings settings) {
      return new PostgresSettings(
          settings.name(),
          settings.url(),
          settings.user(),
          settings.schema(),
          settings.lanes(),
          settings.commitTimeout(),
          settings.preparedStatements(),
          settings.durableWithoutFsync(),
          settings.passwordSource());
    }
  },

  MYSQL(Set.of("mysql", "mariadb"), "mysql://, mariadb://") {
    @Override
    void check(DatabaseSettings settings) {
      mysql(settings);
    }

    @Override
    List<String> passedOver(DatabaseSettings settings) {
      return mysql(settings).passedOver();
    }

    @Override
    Database open(DatabaseSettings settings, @Nullable MeterRegistry meters) {
      MysqlPartitionStore store = MysqlPartitionStore.open(mysql(settings), meters);
      return new Database(store, store.catalogue(), store.accessLog(), store.markers());
    }

    @Override
    OutboxTable outbox(DatabaseSettings settings, OutboxName name) {
      return MysqlOutbox.open(mysql(settings), name);
    }

    /// Ignores `preparedStatements`, because this store never prepares statements on the server.
    private static MysqlSettings mysql(DatabaseSettings settings) {
      return new MysqlSettings(
          settings.name(),
          settings.url(),
          settings.user(),
          settings.schema(),
          settings.lanes(),
          settings.commitTimeout(),
          settings.passwordSource());
    }
  },

  MONGODB(Set.of("mongodb", "mongodb+srv"), "mongodb://, mongodb+srv://") {
    /// MongoDB has one pool for all partitions, so the setting `lanes` only scales its size.
    private static final int CONNECTIONS_A_LANE = 8;

    @Override
    void check(DatabaseSettings settings) {
      mongo(settings);
    }

    @Override
    List<String> passedOver(DatabaseSettings settings) {
      return mongo(settings).passedOver();
    }

    @Override
    Database open(DatabaseSettings settings, @Nullable MeterRegistry meters) {
      MongoPartitionStore store = MongoPartitionStore.open(mongo(settings), meters);
      return new Database(store, store.catalogue(), store.accessLog(), store.markers());
    }

    @Override
    OutboxTable outbox(DatabaseSettings settings, OutboxName name) {
      return MongoOutbox.open(mongo(settings), name);
    }

    /// The database is named by the url, or has the default name.
    private static MongoSettings mongo(DatabaseSettings settings) {
      return new MongoSettings(
          settings.name(),
          settings.url(),
          settings.user(),
          null,
          CONNECTIONS_A_LANE * settings.lanes(),
          settings.commitTimeout(),
          settings.passwordSource());
    }
  };

  private final Set<String> names;
  private final String schemes;

  /// @param names the schemes in the form of [UrlParts#scheme]
  /// @param schemes the schemes as shown in messages
  DatabaseKind(Set<String> names, String schemes) {
    this.names = names;
    this.schemes = schemes;
  }

  static Optional<DatabaseKind> find(String url) {
    return Arrays.stream(values())
        .filter(kind -> kind.names.contains(UrlParts.scheme(url)))
        .findFirst();
  }

  /// @throws IllegalArgumentException if the scheme is unknown. The message omits the URL
  static DatabaseKind of(String url) {
    return find(url)
        .orElseThrow(() ->
            new IllegalArgumentException("the url of a database begins with " + allSchemes()));
  }

  static String allSchemes() {
    return Arrays.stream(values()).map(kind -> kind.schemes).collect(Collectors.joining(", "));
  }

  /// @throws IllegalArgumentException if the settings are invalid for this kind of database
  abstract void check(DatabaseSettings settings);

  /// Names of parameters in the url that have no effect.
  abstract List<String> passedOver(DatabaseSettings settings);

  abstract Database open(DatabaseSettings settings, @Nullable MeterRegistry meters);

  abstract OutboxTable outbox(DatabaseSettings settings, OutboxName name);

  void createOutbox(DatabaseSettings settings, OutboxName name) {
    throw new IllegalArgumentException("nodes create outbox tables only in the embedded database");
  }
}
