package io.querator.storage.mongo;

import io.querator.storage.StorageException;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.SourceIds;
import io.querator.storage.item.StoredItem;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonString;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/// Converts items to and from documents. Times are microseconds since 1970-01-01T00:00Z. Default
/// values are omitted: the `due_at` of a ready item, an empty `source_id`, a `max_attempts` of 0.
///
/// A document is limited to 16 MiB, so payload bytes beyond [StoreDependencies#partBytes] are
/// stored in separate documents, which are inserted before the item's own.
final class ItemDocuments {
  /// Computes [ItemHead#sizeBytes] on the server. No further part is larger than the first.
  private static final BsonDocument SIZE =
      BsonDocument.parse(
          """
          {$add: [%s, %s, %s, %s, %s, %s,
            {$multiply: [%s, {$cond: [{$isNumber: "$parts"}, {$add: [1, "$parts"]}, 1]}]}]}
          """
              .formatted(
                  ItemContent.FIXED_BYTES,
                  size("kind", "string"),
                  size("reference", "string"),
                  size("encoding", "string"),
                  size("source_id", "string"),
                  size("extra", "binData"),
                  size("payload", "binData")));

  /// A projection of an item's metadata and size, without its content.
  static final BsonDocument HEAD =
      BsonDocument.parse(
              """
              {_id: "$_id", placed_at: "$placed_at", created_at: "$created_at", expire_at: "$expire_at", due_at: "$due_at",
                attempts: "$attempts", max_attempts: "$max_attempts", source_id: "$source_id"}
              """)
          .append("size", SIZE);

  /// The field in which [#upTo] returns an item.
  static final String ROW = "row";

  private ItemDocuments() {}

  /// Returns an expression for the size of a field, which is 0 unless the field has this type.
  static String size(String field, String type) {
    return "{$cond: [{$eq: [{$type: '$%1$s'}, '%2$s']}, {$binarySize: '$%1$s'}, 0]}"
        .formatted(field, type);
  }

  /// Returns a projection of the whole item, or of its head if the item is larger than `itemBytes`.
  static Bson upTo(long itemBytes) {
    BsonDocument fits =
        new BsonDocument("$lte", new BsonArray(List.of(SIZE, new BsonInt64(itemBytes))));
    BsonArray choice = new BsonArray(List.of(fits, new BsonString("$$ROOT"), HEAD));
    return new BsonDocument(ROW, new BsonDocument("$cond", choice));
  }

  /// Adds the documents of an item to `documents`.
  ///
  /// @param partBytes the maximum payload bytes per document
  static void encode(StoredItem item, int partBytes, List<BsonDocument> documents) {
    ItemHead head = item.head();
    ItemContent content = item.content();
    BsonDocument document = new BsonDocument("_id", new BsonInt64(head.position()));
    document.append("kind", new BsonString(content.kind()));
    document.append("reference", new BsonString(content.reference()));
    document.append("encoding", new BsonString(content.encoding()));
    byte[] payload = content.payload();
    int parts = (Math.max(payload.length, 1) - 1) / partBytes;
    if (parts == 0) {
      document.append("payload", new BsonBinary(payload));
    } else {
      document.append("payload", new BsonBinary(part(payload, 0, partBytes)));
      document.append("parts", new BsonInt32(parts));
      for (int number = 1; number <= parts; number++) {
        documents.add(partDocument(head.position(), number, part(payload, number, partBytes)));
      }
    }
    byte[] extra = content.extra();
    if (extra != null) {
      document.append("extra", new BsonBinary(extra));
    }
    document.append("placed_at", new BsonInt64(head.placedAt()));
    document.append("created_at", new BsonInt64(head.createdAt()));
    document.append("expire_at", new BsonInt64(head.expireAt()));
    document.append("attempts", new BsonInt32(head.attempts()));
    if (head.maxAttempts() != 0) {
      document.append("max_attempts", new BsonInt32(head.maxAttempts()));
    }
    setDue(document, head.dueAt());
    setSourceId(document, head.sourceId());
    documents.add(document);
  }

  private static byte[] part(byte[] payload, int number, int partBytes) {
    int from = number * partBytes;
    return Arrays.copyOfRange(payload, from, Math.min(payload.length - from, partBytes) + from);
  }

  static BsonDocument partDocument(long position, int number, byte[] bytes) {
    return new BsonDocument("_id", new BsonString(Ids.part(position, number)))
        .append("payload", new BsonBinary(bytes));
  }

  /// Whether [#move] can be applied without overwriting anything that is damaged.
  static boolean isMovable(BsonDocument document, List<byte[]> parts, Move move) {
    try {
      byte[] extra = extra(document);
      if (move.noted() != null) {
        var _ = ItemExtra.decode(extra);
      }
      return parts.size() == parts(document)
          && document.isBinary("payload")
          && !head(document).isUnreadable();
    } catch (BsonInvalidOperationException | StorageException.Corrupt e) {
      return false;
    }
  }

  /// Applies `move` to an item's document, in place.
  static void move(BsonDocument document, Move move) {
    document.put("_id", new BsonInt64(move.to()));
    document.put("placed_at", new BsonInt64(move.placedAt()));
    document.put("attempts", new BsonInt32(move.attempts()));
    setDue(document, move.dueAt());
    if (move.sourceId() != null) {
      setSourceId(document, move.sourceId());
    }
    if (move.expireAt() != null) {
      document.put("expire_at", new BsonInt64(move.expireAt()));
    }
    if (move.noted() != null) {
      document.put("extra", new BsonBinary(move.noted().addTo(extra(document))));
    }
  }

  private static void setDue(BsonDocument document, long dueAt) {
    if (dueAt == ItemHead.READY) {
      document.remove("due_at");
    } else {
      document.put("due_at", new BsonInt64(dueAt));
    }
  }

  private static void setSourceId(BsonDocument document, String sourceId) {
    if (sourceId.isEmpty()) {
      document.remove("source_id");
    } else {
      document.put("source_id", new BsonString(sourceId));
    }
  }

  static long position(BsonDocument document) {
    return document.getInt64("_id").getValue();
  }

  /// Returns the number of additional documents that hold the payload.
  static int parts(BsonDocument document) {
    return document.isNumber("parts") ? document.getNumber("parts").intValue() : 0;
  }

  static ItemHead head(BsonDocument document) {
    try {
      return decodeHead(document);
    } catch (BsonInvalidOperationException | IllegalArgumentException e) {
      return unreadable(document, String.valueOf(e.getMessage()));
    }
  }

  static ItemHead unreadable(BsonDocument document, String cause) {
    return ItemHead.unreadable(
        position(document),
        numberOrZero(document, "placed_at"),
        numberOrZero(document, "due_at"),
        cause);
  }

  static long numberOrZero(BsonDocument document, String field) {
    return document.isNumber(field) ? document.getNumber(field).longValue() : 0;
  }

  private static ItemHead decodeHead(BsonDocument document) {
    return new ItemHead(
        position(document),
        document.getInt64("placed_at").getValue(),
        document.getInt64("created_at").getValue(),
        document.getInt64("expire_at").getValue(),
        document.getInt64("due_at", new BsonInt64(ItemHead.READY)).getValue(),
        document.getInt32("attempts").getValue(),
        document.getInt32("max_attempts", new BsonInt32(0)).getValue(),
        SourceIds.abbreviate(sourceId(document)),
        document.getNumber("size", new BsonInt32(0)).longValue());
  }

  private static String sourceId(BsonDocument document) {
    return document.getString("source_id", new BsonString("")).getValue();
  }

  /// @param parts the rest of the payload, in order
  static StoredItem item(BsonDocument document, List<byte[]> parts) {
    ItemHead head = head(document);
    if (document.containsKey("size") || head.isUnreadable()) {
      return StoredItem.withoutContent(head);
    }
    if (parts.size() != parts(document)) {
      return StoredItem.withoutContent(
          unreadable(document, "a document with a part of its payload is missing"));
    }
    try {
      return withContent(head, document, parts);
    } catch (BsonInvalidOperationException e) {
      return StoredItem.withoutContent(unreadable(document, String.valueOf(e.getMessage())));
    }
  }

  private static StoredItem withContent(ItemHead head, BsonDocument document, List<byte[]> parts) {
    String kind = document.getString("kind").getValue();
    String reference = document.getString("reference").getValue();
    String encoding = document.getString("encoding").getValue();
    byte[] payload = payload(document, parts);
    byte[] extra = extra(document);
    return new StoredItem(
        head.withSourceId(sourceId(document)),
        extra == null
            ? new ItemContent(kind, reference, encoding, payload)
            : new ItemContent(kind, reference, encoding, payload, extra));
  }

  static byte @Nullable [] extra(BsonDocument document) {
    return document.containsKey("extra") ? document.getBinary("extra").getData() : null;
  }

  private static byte[] payload(BsonDocument document, List<byte[]> parts) {
    byte[] first = document.getBinary("payload").getData();
    if (parts.isEmpty()) {
      return first;
    }
    List<byte[]> all = new ArrayList<>();
    all.add(first);
    all.addAll(parts);
    byte[] payload = new byte[all.stream().mapToInt(bytes -> bytes.length).sum()];
    int filled = 0;
    for (byte[] bytes : all) {
      System.arraycopy(bytes, 0, payload, filled, bytes.length);
      filled += bytes.length;
    }
    return payload;
  }
}
