package io.querator.storage.mongo;

import com.mongodb.MongoException;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Indexes;
import com.mongodb.client.model.Projections;
import com.mongodb.client.model.Sorts;
import com.mongodb.client.model.UpdateManyModel;
import com.mongodb.client.model.UpdateOneModel;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.Updates;
import io.querator.storage.AccessChange;
import io.querator.storage.AccessLog;
import io.querator.storage.Micros;
import io.querator.storage.StorageException;
import io.querator.storage.encoding.OldChanges;
import io.querator.storage.mongo.connection.MongoErrors;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonMaximumSizeExceededException;
import org.bson.BsonString;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/// Stores the access data in two collections. Thread-safe.
///
/// Changes that are made together form one document, so they are atomic even on a server without
/// transactions. Its `_id` is their first revision, so only one of several concurrent writers
/// succeeds. The field `last` is their last revision.
final class MongoAccessLog implements AccessLog {
  private static final UpdateOptions UPSERT = new UpdateOptions().upsert(true);

  /// Keeps a request below MongoDB's limit of 16 MB.
  private static final int REMOVED_AT_ONCE = 100_000;

  private final Collections collections;
  private final Supplier<String> server;

  MongoAccessLog(Collections collections, Supplier<String> server) {
    this.collections = collections;
    this.server = server;
  }

  @Override
  public String server() {
    return server.get();
  }

  @Override
  public List<AccessChange> after(long revision, int max) {
    return MongoErrors.translated("read access data", () -> read(revision, max));
  }

  /// `max` also limits the documents read, because a document holds at least one change.
  private List<AccessChange> read(long revision, int max) {
    List<AccessChange> changes = new ArrayList<>();
    Query query = Query.of(Filters.gt("last", revision)).sorted(Sorts.ascending("last"));
    collections
        .access()
        .read(
            query.first(max),
            document -> {
              document.getArray("changes").stream()
                  .map(change -> decode(change.asDocument()))
                  .filter(change -> change.revision() > revision && changes.size() < max)
                  .forEach(changes::add);
              return changes.size() < max;
            });
    return changes;
  }

  @Override
  public boolean add(List<AccessChange> changes) {
    long first = AccessLog.first(changes);
    BsonDocument document =
        new BsonDocument("_id", new BsonInt64(first))
            .append("last", new BsonInt64(changes.getLast().revision()))
            .append(
                "changes", new BsonArray(changes.stream().map(MongoAccessLog::encode).toList()));
    return MongoErrors.translated(
        "change access data", () -> first == last() + 1 && insert(document));
  }

  private long last() {
    BsonDocument newest =
        collections
            .access()
            .first(
                Query.of(Filters.empty())
                    .sorted(Sorts.descending("_id"))
                    .fields(Projections.include("last")));
    return newest == null ? 0 : newest.getInt64("last").getValue();
  }

  private boolean insert(BsonDocument document) {
    try {
      collections
          .access()
          .createIndexes(List.of(Documents.index(Indexes.ascending("last"), "last")));
      collections.access().insert(List.of(document));
      return true;
    } catch (BsonMaximumSizeExceededException e) {
      throw new StorageException.Corrupt(
          "cannot change access data: MongoDB takes 16 MB at once, this is more", e);
    } catch (MongoException e) {
      if (MongoErrors.isDuplicateKey(e)) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public void erase(String kind, List<String> ids, long before) {
    Bson erased =
        Filters.and(
            Filters.eq("old.kind", kind),
            Filters.in("old.id", ids),
            Filters.lt("old.revision", before));
    var update =
        new UpdateManyModel<BsonDocument>(
            Filters.in("changes.id", ids),
            Updates.unset("changes.$[old].record"),
            new UpdateOptions().arrayFilters(List.of(erased)));
    MongoErrors.translated(
        "erase deleted access data", () -> collections.access().updateEach(List.of(update)));
  }

  @Override
  public void tidy(Instant before) {
    MongoErrors.translated(
        "tidy access data",
        () -> {
          // Obtained first, so that nothing is deleted if the history changes after the read.
          Documents access = collections.access();
          Documents accessUse = collections.accessUse();
          OldChanges old = OldChanges.of(read(0, Integer.MAX_VALUE), before);
          List<Long> removed = old.revisions().stream().limit(REMOVED_AT_ONCE).toList();
          if (!removed.isEmpty()) {
            access.updateAll(
                Filters.lte("_id", removed.getLast()),
                Updates.pull("changes", Filters.in("revision", removed)));
            access.delete(Filters.size("changes", 0));
          }
          return accessUse.delete(Filters.nin("_id", old.live()));
        });
  }

  @Override
  public void used(Map<String, Instant> lastUse) {
    if (lastUse.isEmpty()) {
      return;
    }
    List<UpdateOneModel<BsonDocument>> updates =
        lastUse.entrySet().stream()
            .map(use ->
                new UpdateOneModel<BsonDocument>(
                    Filters.eq("_id", use.getKey()),
                    Updates.max("used_at", Micros.of(use.getValue())),
                    UPSERT))
            .toList();
    MongoErrors.translated(
        "note the use of keys", () -> collections.accessUse().updateEach(updates));
  }

  @Override
  public Map<String, Instant> lastUses() {
    Map<String, Instant> uses = new HashMap<>();
    return MongoErrors.translated(
        "read the use of keys",
        () -> {
          for (BsonDocument use : collections.accessUse().list(Query.of(Filters.empty()))) {
            uses.put(use.getString("_id").getValue(), time(use, "used_at"));
          }
          return uses;
        });
  }

  private static BsonDocument encode(AccessChange change) {
    BsonDocument document =
        new BsonDocument("revision", new BsonInt64(change.revision()))
            .append("kind", new BsonString(change.kind()))
            .append("id", new BsonString(change.id()))
            .append("changed_at", new BsonInt64(Micros.of(change.changedAt())));
    return change.record() == null
        ? document
        : document.append("record", new BsonString(change.record()));
  }

  private static AccessChange decode(BsonDocument document) {
    return new AccessChange(
        document.getInt64("revision").getValue(),
        document.getString("kind").getValue(),
        document.get("id") instanceof BsonString id ? id.getValue() : "",
        record(document),
        time(document, "changed_at"));
  }

  private static Instant time(BsonDocument document, String field) {
    return Micros.instant(document.getInt64(field).getValue());
  }

  /// A record of another type than a string is returned as an empty text, which is not valid JSON.
  private static @Nullable String record(BsonDocument change) {
    if (!change.containsKey("record") || change.isNull("record")) {
      return null;
    }
    return change.get("record") instanceof BsonString text ? text.getValue() : "";
  }
}
