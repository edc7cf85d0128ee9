package io.querator.storage.mongo;

import io.querator.storage.StorageException;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.nio.BufferUnderflowException;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonString;

/// Keys as documents. Each records the turn that wrote it, which shows whether it was committed.
final class KeyDocuments {
  private KeyDocuments() {}

  /// @param number the index of the key within its turn
  static BsonDocument encode(KeyEntry key, long epoch, long turn, int number) {
    return new BsonDocument("_id", new BsonString(Ids.key(key.minute(), epoch, turn, number)))
        .append("hash", new BsonBinary(key.hash().bytes()))
        .append("minute", new BsonInt32(key.minute()))
        .append("request", new BsonBinary(key.request().bytes()))
        .append("first", new BsonInt64(key.first()))
        .append("count", new BsonInt32(key.count()))
        .append("epoch", new BsonInt64(epoch))
        .append("turn", new BsonInt64(turn));
  }

  static KeyEntry decode(BsonDocument document) {
    try {
      return new KeyEntry(
          hash(document, "hash"),
          document.getInt32("minute").getValue(),
          hash(document, "request"),
          document.getInt64("first").getValue(),
          document.getInt32("count").getValue());
    } catch (BsonInvalidOperationException
        | BufferUnderflowException
        | IllegalArgumentException e) {
      throw new StorageException.Corrupt(
          "the key with the _id '%s' in the partition's collection is damaged; restore or delete that document"
              .formatted(document.getString("_id").getValue()),
          e);
    }
  }

  static boolean isVisible(KeyEntry entry, BsonDocument document, View view) {
    return view.seesKey(
        entry, document.getInt64("epoch").getValue(), document.getInt64("turn").getValue());
  }

  private static KeyHash hash(BsonDocument document, String field) {
    return KeyHash.of(document.getBinary(field).getData());
  }
}
