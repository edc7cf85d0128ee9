package io.querator.storage.mongo;

import com.mongodb.client.model.Filters;
import io.querator.storage.Markers;
import io.querator.storage.mongo.connection.MongoErrors;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.conversions.Bson;

/// Keeps markers in the collection `storage`. Thread-safe.
record MongoMarkers(Collections collections) implements Markers {
  private static final String TIME = "marked_at_millis";

  @Override
  public void add(Marker marker) {
    MongoErrors.translated(
        "write a marker",
        () -> {
          collections.storage().insert(List.of(document(marker, marker.millis())));
          return true;
        });
  }

  @Override
  public boolean advance(Marker last, long millis) {
    Bson filter = Filters.and(atLeast(last), Filters.lte(TIME, millis));
    return MongoErrors.translated(
        "write a marker", () -> collections.storage().replace(filter, document(last, millis)));
  }

  @Override
  public boolean contains(Marker marker) {
    return MongoErrors.translated(
        "read a marker", () -> collections.storage().first(Query.of(atLeast(marker))) != null);
  }

  @Override
  public void deleteBefore(long millis) {
    MongoErrors.translated(
        "delete old markers", () -> collections.storage().delete(Filters.lt(TIME, millis)));
  }

  private static Bson atLeast(Marker marker) {
    return Filters.and(Filters.eq("_id", id(marker)), Filters.gte(TIME, marker.millis()));
  }

  private static BsonDocument document(Marker marker, long millis) {
    return new BsonDocument("_id", id(marker)).append(TIME, new BsonInt64(millis));
  }

  private static BsonString id(Marker marker) {
    return new BsonString("marker:" + marker.id());
  }
}
