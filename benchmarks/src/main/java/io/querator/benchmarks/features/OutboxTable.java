package io.querator.benchmarks.features;

import com.mongodb.ConnectionString;
import com.mongodb.WriteConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import io.querator.benchmarks.sides.LoadException;
import io.querator.benchmarks.sides.MongoServer;
import io.querator.benchmarks.sides.MysqlServer;
import io.querator.benchmarks.sides.PostgresServer;
import io.querator.benchmarks.sides.Server;
import io.querator.benchmarks.sides.SqlServer;
import io.querator.storage.outbox.OutboxDdl;
import io.querator.storage.outbox.OutboxName;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.bson.Document;

/// An application's outbox table. Safe for use by many threads.
sealed interface OutboxTable extends AutoCloseable {
  static OutboxTable create(Server server) throws SQLException {
    return switch (server) {
      case PostgresServer postgres -> Sql.create(postgres, OutboxDdl.POSTGRES, "");
      case MysqlServer mysql -> Sql.create(mysql, OutboxDdl.MYSQL, "?sslmode=disable");
      case MongoServer mongo -> Mongo.create(mongo.url());
    };
  }

  private static String script(OutboxDdl ddl) {
    return ddl.text(OutboxName.parse(OutboxName.DEFAULT));
  }

  /// The URL with which a node reads the table.
  String url();

  /// Inserts and commits a row for each payload.
  void insert(String queue, List<String> payloads);

  @Override
  void close() throws SQLException;

  /// The producers take turns on one connection.
  record Sql(String url, Connection connection) implements OutboxTable {
    static Sql create(SqlServer server, OutboxDdl ddl, String parameters) throws SQLException {
      server.execute(script(ddl));
      return new Sql(server.url() + parameters, server.connect());
    }

    @Override
    public synchronized void insert(String queue, List<String> payloads) {
      String rows = String.join(",", Collections.nCopies(payloads.size(), "(?, ?)"));
      try (PreparedStatement insert =
          connection.prepareStatement(
              "INSERT INTO " + OutboxName.DEFAULT + " (queue, payload) VALUES " + rows)) {
        for (int i = 0; i < payloads.size(); i++) {
          insert.setString(2 * i + 1, queue);
          insert.setString(2 * i + 2, payloads.get(i));
        }
        insert.executeUpdate();
      } catch (SQLException e) {
        throw new LoadException("cannot write to the outbox: " + e.getMessage(), e);
      }
    }

    @Override
    public void close() throws SQLException {
      connection.close();
    }
  }

  record Mongo(String url, MongoClient client, MongoDatabase database) implements OutboxTable {
    static Mongo create(String url) {
      MongoClient client = MongoClients.create(url);
      MongoDatabase database =
          client.getDatabase(Objects.requireNonNull(new ConnectionString(url).getDatabase()));
      Pattern.compile("runCommand\\((.*)\\);")
          .matcher(script(OutboxDdl.MONGODB))
          .results()
          .forEach(command -> database.runCommand(Document.parse(command.group(1))));
      return new Mongo(url, client, database.withWriteConcern(WriteConcern.MAJORITY));
    }

    @Override
    public void insert(String queue, List<String> payloads) {
      database
          .getCollection(OutboxName.DEFAULT)
          .insertMany(
              payloads.stream()
                  .map(payload -> new Document("queue", queue).append("payload", payload))
                  .toList());
    }

    @Override
    public void close() {
      client.close();
    }
  }
}
