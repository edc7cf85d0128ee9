package io.querator.storage.mongo;

import static java.util.Objects.requireNonNull;

import com.mongodb.client.model.Filters;
import io.querator.storage.outbox.OutboxRow;
import io.querator.storage.outbox.OutboxTable;
import io.querator.storage.outbox.PagePlan;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonObjectId;
import org.bson.BsonValue;
import org.bson.conversions.Bson;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;
import org.bson.types.ObjectId;

/// Converts the documents of an outbox collection. An application may have stored a value of any
/// type in any field, and such a document must not make a read fail.
final class OutboxDocuments {
  private static final String QUEUE = shortText("queue");

  /// The pipeline stage whose results [#head] reads.
  static final BsonDocument HEAD =
      BsonDocument.parse("{$project: {queue: %s, bytes: {$bsonSize: '$$ROOT'}}}".formatted(QUEUE));

  /// The pipeline stage whose results [#row] reads.
  static final BsonDocument CONTENT =
      BsonDocument.parse(
          "{$project: {queue: %s, kind: 1, payload: 1, options: 1}}".formatted(QUEUE));

  /// The pipeline stage whose results [#waiting] and [#refused] read.
  static final BsonDocument GROUP_BY_REASON =
      BsonDocument.parse(
          """
          {$group: {_id: {queue: %1$s, reason: {$first: {$split: [{$ifNull: [%2$s, '']}, ';']}}},
                    rows: {$sum: 1}, first: {$min: '$_id'},
                    latest: {$max: {id: '$_id', error: %2$s}}}}
          """
              .formatted(QUEUE, shortText("error")));

  /// Writes dates, ObjectIds and binary data as the API's JSON has them.
  private static final JsonWriterSettings API_JSON =
      JsonWriterSettings.builder()
          .outputMode(JsonMode.RELAXED)
          .dateTimeConverter(
              (millis, json) -> json.writeString(Instant.ofEpochMilli(millis).toString()))
          .objectIdConverter((id, json) -> json.writeString(id.toHexString()))
          .binaryConverter((binary, json) ->
              json.writeString(Base64.getEncoder().encodeToString(binary.getData())))
          .build();

  private static final JsonWriterSettings EXACT_JSON =
      JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build();

  private OutboxDocuments() {}

  /// An expression for a field's value if that is a string of moderate length, and otherwise null.
  private static String shortText(String field) {
    return """
    {$cond: [{$eq: [{$type: '$%1$s'}, 'string']},
             {$cond: [{$lte: [{$strLenBytes: '$%1$s'}, 2000]}, '$%1$s', null]}, null]}
    """
        .formatted(field);
  }

  /// A filter for the documents of at most this size.
  static BsonDocument isAtMost(long bytes) {
    return BsonDocument.parse("{$expr: {$lte: [{$bsonSize: '$$ROOT'}, %s]}}".formatted(bytes));
  }

  static Bson hasId(List<String> ids) {
    return Filters.in("_id", ids.stream().map(OutboxDocuments::id).toList());
  }

  static PagePlan.Head head(BsonDocument projected) {
    return new PagePlan.Head(
        idText(requireNonNull(projected.get("_id"))),
        text(projected, "queue"),
        projected.getNumber("bytes").longValue());
  }

  static String idText(BsonValue key) {
    return key.isObjectId()
        ? key.asObjectId().getValue().toHexString()
        : new BsonDocument("_id", key).toJson(EXACT_JSON);
  }

  static OutboxRow row(BsonDocument content) {
    BsonValue key = requireNonNull(content.get("_id"));
    String id = idText(key);
    String queue = text(content, "queue");
    String problem = problem(content);
    if (!problem.isEmpty()) {
      return OutboxRow.unreadable(id, queue, problem);
    }
    String options =
        content.isDocument("options")
            ? content.getDocument("options").toJson(API_JSON)
            : text(content, "options");
    return new OutboxRow(
        id, queue, text(content, "kind"), text(content, "payload"), options, createdAt(key), "");
  }

  private static String problem(BsonDocument content) {
    if (!content.isObjectId("_id")) {
      return "_id is invalid; must be an ObjectId";
    }
    if (!content.isString("queue")) {
      return "queue name is invalid; must be a string of at most '512' characters";
    }
    for (String field : List.of("kind", "payload")) {
      if (!isOptionalText(content, field)) {
        return field + " is invalid; must be a string";
      }
    }
    return content.isDocument("options") || isOptionalText(content, "options")
        ? ""
        : "options is invalid; must be a document";
  }

  private static boolean isOptionalText(BsonDocument document, String field) {
    return !document.containsKey(field) || document.isNull(field) || document.isString(field);
  }

  /// Converts the id of a [#row] back to the `_id` of its document.
  static BsonValue id(String text) {
    return ObjectId.isValid(text)
        ? new BsonObjectId(new ObjectId(text))
        : requireNonNull(BsonDocument.parse(text).get("_id"));
  }

  static OutboxTable.Count waiting(BsonDocument group) {
    return new OutboxTable.Count(
        text(group.getDocument("_id"), "queue"),
        rows(group),
        createdAt(group.get("first", BsonNull.VALUE)),
        null);
  }

  static OutboxTable.Count refused(BsonDocument group) {
    return new OutboxTable.Count(
        text(group.getDocument("_id"), "queue"),
        rows(group),
        Instant.EPOCH,
        text(group.getDocument("latest"), "error"));
  }

  private static int rows(BsonDocument group) {
    return group.getNumber("rows").intValue();
  }

  /// An ObjectId has only whole seconds. This returns the end of that second, so that no delay ends
  /// early.
  private static Instant createdAt(BsonValue id) {
    return id.isObjectId()
        ? id.asObjectId().getValue().getDate().toInstant().plusSeconds(1)
        : Instant.MAX;
  }

  private static String text(BsonDocument document, String field) {
    return document.isString(field) ? document.getString(field).getValue() : "";
  }
}
