package io.querator.node.recorded;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import io.querator.node.contract.TestServer;
import io.querator.storage.mongo.TestMongo;
import io.querator.storage.state.KeyEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.Document;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;
import org.bson.types.ObjectId;

/// A MongoDB database as text: one document on each line, after the name of its collection. The
/// storage's indexes are left out, since they change no result. An outbox needs its index, so the
/// commands that created the outbox come first.
final class MongoText implements TextDatabase {
  /// Keeps the types of numbers.
  private static final JsonWriterSettings EXACT =
      JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build();

  /// The minute within the `_id` of a key, and what follows it.
  private static final int MINUTE_END = 11;

  /// Starts a line that has a command instead of a document.
  private static final String COMMAND = "$cmd ";

  private static final Pattern DDL_COMMAND = Pattern.compile("(?m)^db\\.runCommand\\((.*)\\);$");
  private static final String OUTBOX = "querator_outbox";

  private final String url = TestMongo.databaseUrl();
  private List<String> outboxCommands = List.of();

  @Override
  public List<String> flags() {
    return TestServer.storage(0, url, "", "");
  }

  private MongoDatabase database(MongoClient client) {
    return client.getDatabase(url.substring(url.lastIndexOf('/') + 1));
  }

  @Override
  public List<String> lines() {
    try (MongoClient client = MongoClients.create(url)) {
      MongoDatabase database = database(client);
      List<String> lines = new ArrayList<>(outboxCommands);
      for (String name : database.listCollectionNames().into(new ArrayList<>())) {
        for (BsonDocument document : database.getCollection(name, BsonDocument.class).find()) {
          lines.add(name + " " + document.toJson(EXACT));
        }
      }
      return lines;
    }
  }

  @Override
  public void fill(List<String> lines) {
    try (MongoClient client = MongoClients.create(url)) {
      for (String line : lines) {
        int space = line.indexOf(' ');
        BsonDocument document = BsonDocument.parse(line.substring(space + 1));
        if (line.startsWith(COMMAND)) {
          database(client).runCommand(document);
        } else {
          database(client)
              .getCollection(line.substring(0, space), BsonDocument.class)
              .insertOne(document);
        }
      }
    }
  }

  @Override
  public void renewKeys() {
    try (MongoClient client = MongoClients.create(url)) {
      for (String name : database(client).listCollectionNames()) {
        renewKeys(database(client).getCollection(name, BsonDocument.class));
      }
    }
  }

  private static void renewKeys(MongoCollection<BsonDocument> collection) {
    int now = (int) Duration.between(Instant.EPOCH, Instant.now()).toMinutes();
    for (BsonDocument key :
        collection.find(Filters.lt("minute", KeyEntry.KEPT)).into(new ArrayList<>())) {
      collection.deleteOne(Filters.eq("_id", key.get("_id")));
      String rest = key.getString("_id").getValue().substring(MINUTE_END);
      key.put("_id", new BsonString("k%010d%s".formatted(now, rest)));
      key.put("minute", new BsonInt32(now));
      collection.insertOne(key);
    }
  }

  @Override
  public void createOutbox(String ddl) {
    outboxCommands = DDL_COMMAND.matcher(ddl).results().map(one -> COMMAND + one.group(1)).toList();
    fill(outboxCommands);
  }

  @Override
  public void blockOutbox() {
    fill(List.of(COMMAND + "{collMod: 'querator_outbox_state', validator: {number: {$lt: 2}}}"));
  }

  /// On MongoDB, a node deletes the rows before it changes the state, so they are put back.
  @Override
  public void unblockOutbox() {
    fill(List.of(COMMAND + "{collMod: 'querator_outbox_state', validator: {}}"));
    insertOutboxRows(1, OpenOutboxBatch.ROWS);
  }

  @Override
  public void insertOutboxRows(int first, int last) {
    List<Document> rows =
        IntStream.rangeClosed(first, last)
            .mapToObj(id ->
                new Document("_id", new ObjectId("%024x".formatted(id)))
                    .append("queue", OpenOutboxBatch.QUEUE)
                    .append("payload", "row " + id))
            .toList();
    try (MongoClient client = MongoClients.create(url)) {
      database(client).getCollection(OUTBOX).insertMany(rows);
    }
  }

  @Override
  public long countOutboxRows() {
    try (MongoClient client = MongoClients.create(url)) {
      return database(client).getCollection(OUTBOX).countDocuments();
    }
  }
}
