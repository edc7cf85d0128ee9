package io.querator.storage.mongo.connection;

import com.mongodb.MongoBulkWriteException;
import com.mongodb.ServerAddress;
import com.mongodb.bulk.BulkWriteError;
import com.mongodb.bulk.BulkWriteResult;
import com.mongodb.bulk.WriteConcernError;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.result.InsertManyResult;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// A collection whose `insertMany` fails if the collection has been dropped, renamed or replaced.
/// An ordinary insert would create an empty collection and succeed. Inserts are always ordered.
/// Thread-safe.
///
/// The server checks the `collectionUUID` of an `insert` command, but the driver has no option for
/// that field. This class therefore sends the command itself, and throws the exceptions that the
/// driver would throw.
record PinnedCollection(
    MongoDatabase database, MongoCollection<BsonDocument> collection, BsonValue uuid)
    implements InvocationHandler {
  /// The oldest [Server#versionNumber] that accepts `collectionUUID` at every feature compatibility
  /// version.
  static final int VERSION_MIN = 700;

  /// A command is one document, which may have 16 MiB.
  private static final long COMMAND_BYTES_MAX = (16 << 20) - 4_096;

  private static final int COMMAND_DOCUMENTS_MAX = 100_000;

  /// Covers an element's type, its index in an array, and its length or number.
  private static final int ELEMENT_BYTES = 16;

  @SuppressWarnings("unchecked")
  MongoCollection<BsonDocument> proxy() {
    return (MongoCollection<BsonDocument>)
        Proxy.newProxyInstance(
            MongoCollection.class.getClassLoader(), new Class<?>[] {MongoCollection.class}, this);
  }

  @Override
  @SuppressWarnings("unchecked")
  public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (method.getName().equals("insertMany")) {
      ClientSession session = arguments[0] instanceof ClientSession given ? given : null;
      insert(session, (List<BsonDocument>) arguments[session == null ? 0 : 1]);
      return InsertManyResult.acknowledged(Map.of());
    }
    try {
      return method.invoke(collection, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }

  private void insert(@Nullable ClientSession session, List<BsonDocument> documents) {
    int from = 0;
    while (from < documents.size()) {
      int to = endOfCommand(documents, from);
      requireSuccess(send(session, documents.subList(from, to)), from);
      from = to;
    }
  }

  private static int endOfCommand(List<BsonDocument> documents, int from) {
    int end = Math.min(documents.size(), from + COMMAND_DOCUMENTS_MAX);
    long bytes = 0;
    for (int i = from; i < end; i++) {
      bytes += bytesMax(documents.get(i));
      if (bytes > COMMAND_BYTES_MAX) {
        return Math.max(i, from + 1);
      }
    }
    return end;
  }

  /// Returns an upper bound of the encoded size, for the types that a partition stores.
  private static long bytesMax(BsonValue value) {
    return ELEMENT_BYTES
        + switch (value) {
          case BsonBinary binary -> binary.getData().length;
          case BsonString text -> 3L * text.getValue().length();
          case BsonArray array -> array.stream().mapToLong(PinnedCollection::bytesMax).sum();
          case BsonDocument document ->
              document.entrySet().stream()
                  .mapToLong(field -> field.getKey().length() + bytesMax(field.getValue()))
                  .sum();
          default -> 0L;
        };
  }

  private BsonDocument send(@Nullable ClientSession session, List<BsonDocument> documents) {
    BsonDocument command =
        new BsonDocument("insert", new BsonString(collection.getNamespace().getCollectionName()))
            .append("collectionUUID", uuid)
            .append("ordered", BsonBoolean.TRUE)
            .append("writeConcern", collection.getWriteConcern().asDocument())
            .append("documents", new BsonArray(documents));
    return session == null
        ? database.runCommand(command, BsonDocument.class)
        : database.runCommand(session, command, BsonDocument.class);
  }

  /// @param offset the number of documents that earlier commands have inserted
  private static void requireSuccess(BsonDocument reply, int offset) {
    List<BulkWriteError> errors =
        reply.getArray("writeErrors", new BsonArray()).stream()
            .map(BsonValue::asDocument)
            .map(error ->
                new BulkWriteError(
                    code(error),
                    text(error, "errmsg"),
                    new BsonDocument(),
                    offset + error.getNumber("index").intValue()))
            .toList();
    WriteConcernError unconfirmed =
        reply.get("writeConcernError") instanceof BsonDocument error
            ? new WriteConcernError(
                code(error), text(error, "codeName"), text(error, "errmsg"), new BsonDocument())
            : null;
    if (!errors.isEmpty() || unconfirmed != null) {
      // The reply does not name its server. The address appears only in the exception's message.
      throw new MongoBulkWriteException(
          BulkWriteResult.unacknowledged(),
          errors,
          unconfirmed,
          new ServerAddress("primary", 0),
          Set.of());
    }
  }

  private static int code(BsonDocument error) {
    return error.getNumber("code").intValue();
  }

  private static String text(BsonDocument error, String field) {
    return error.getString(field, new BsonString("")).getValue();
  }
}
