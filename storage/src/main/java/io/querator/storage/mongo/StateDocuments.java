package io.querator.storage.mongo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Projections;
import com.mongodb.client.model.Sorts;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Gatherers;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonValue;

/// The records of the `state` table as documents.
///
/// A turn only inserts, so each put adds a new version of its record. The version names the turn
/// that wrote it, which shows whether it was committed. The turn's log record lists the keys that
/// it put or deleted, and their older versions are deleted after the commit.
final class StateDocuments {
  /// How often a key is read while it is [Lookup#unsure].
  static final int READS_MAX = 4;

  private static final int KEYS_AT_ONCE = 1_000;

  /// @param unsure the keys that have only a version which is newer than the view. Another store,
  ///   whose [CleanUp] does not know of this read, may have replaced the record in the meantime
  record Lookup(List<StateEntry> found, Set<StateKey> unsure) {}

  private StateDocuments() {}

  static BsonDocument encode(StateEntry entry, long epoch, long turn) {
    BsonDocument document =
        encode(entry.key())
            .append("_id", new BsonString(Ids.state(entry.key(), turn, epoch)))
            .append("value", new BsonBinary(entry.value()))
            .append("epoch", new BsonInt64(epoch))
            .append("turn", new BsonInt64(turn));
    return entry.key().kind().isCheckpoint()
        ? CheckpointStamps.stamped(document, epoch, turn)
        : document;
  }

  static BsonDocument encode(StateKey key) {
    return new BsonDocument("state_kind", new BsonInt32(key.kind().number()))
        .append("key", new BsonString(key.name()));
  }

  static StateKey key(BsonDocument document) {
    return new StateKey(
        StateKind.of(document.getInt32("state_kind").getValue()),
        document.getString("key").getValue());
  }

  /// See [io.querator.storage.PartitionStore#state]. At most one version of a record is visible,
  /// because the turn that wrote a version also removed the older ones.
  static List<StateEntry> page(View view, StateKind kind, String after, int max) {
    List<StateEntry> page = new ArrayList<>();
    String lastId = Ids.stateEnd(kind, after);
    while (page.size() < max) {
      int wanted = max - page.size();
      Query query = Query.of(Filters.and(Ids.allState(kind), Filters.gt("_id", lastId)));
      List<BsonDocument> found =
          view.documents().list(query.sorted(Sorts.ascending("_id")).first(wanted));
      for (BsonDocument document : found) {
        StateKey key = key(document);
        long epoch = document.getInt64("epoch").getValue();
        if (view.seesState(key, epoch, document.getInt64("turn").getValue())) {
          page.add(new StateEntry(key, value(document)));
        }
      }
      if (found.size() < wanted) {
        break;
      }
      lastId = found.getLast().getString("_id").getValue();
    }
    return page;
  }

  static Lookup lookUp(View view, Set<StateKey> keys) {
    Lookup lookup = new Lookup(new ArrayList<>(), new HashSet<>());
    view.documents()
        .read(
            Query.of(Ids.stateVersions(keys)),
            document -> {
              StateKey key = key(document);
              long epoch = document.getInt64("epoch").getValue();
              long turn = document.getInt64("turn").getValue();
              if (view.seesState(key, epoch, turn)) {
                lookup.found().add(new StateEntry(key, value(document)));
              } else if (epoch >= view.bounds().epoch() && !view.bounds().isRealKey(epoch, turn)) {
                lookup.unsure().add(key);
              }
              return true;
            });
    lookup.found().forEach(entry -> lookup.unsure().remove(entry.key()));
    return lookup;
  }

  /// Returns the ids of the versions that these removals replace or delete.
  ///
  /// @param removals in the order of their turns
  static List<String> outdated(Documents documents, List<Removal> removals) {
    Set<StateKey> keys = new HashSet<>();
    Map<String, Long> lastChanges = new HashMap<>();
    for (Removal removal : removals) {
      keys.addAll(removal.state());
      removal.state().forEach(key -> lastChanges.put(Ids.versionPrefix(key), removal.turn()));
    }
    return keys.stream()
        .gather(Gatherers.windowFixed(KEYS_AT_ONCE))
        .map(some -> Query.of(Ids.stateVersions(some)).fields(Projections.include("_id")))
        .flatMap(query -> documents.list(query).stream())
        .map(version -> version.getString("_id").getValue())
        .filter(
            id -> Ids.isVersionBefore(id, requireNonNull(lastChanges.get(Ids.versionPrefix(id)))))
        .toList();
  }

  /// A value of another type is returned as a description, which no kind of record accepts.
  private static byte[] value(BsonDocument document) {
    BsonValue value = document.get("value");
    return value instanceof BsonBinary binary
        ? binary.getData()
        : String.valueOf(value).getBytes(UTF_8);
  }
}
