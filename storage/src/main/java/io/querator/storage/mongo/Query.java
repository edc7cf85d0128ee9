package io.querator.storage.mongo;

import com.mongodb.client.model.Filters;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/// The arguments of a `find`.
///
/// @param sort null for any order
/// @param projection null for whole documents
/// @param limit the maximum number of documents, or 0 for all
record Query(Bson filter, @Nullable Bson sort, @Nullable Bson projection, int limit) {
  static Query of(Bson filter) {
    return new Query(filter, null, null, 0);
  }

  Query and(Bson condition) {
    return new Query(Filters.and(filter, condition), sort, projection, limit);
  }

  Query sorted(Bson by) {
    return new Query(filter, by, projection, limit);
  }

  Query fields(@Nullable Bson wanted) {
    return new Query(filter, sort, wanted, limit);
  }

  Query first(int count) {
    return new Query(filter, sort, projection, count);
  }
}
