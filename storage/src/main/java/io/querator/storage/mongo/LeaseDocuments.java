package io.querator.storage.mongo;

import io.querator.storage.encoding.HeldItems;
import io.querator.storage.state.StoredLease;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;

final class LeaseDocuments {
  private LeaseDocuments() {}

  static BsonDocument encode(StoredLease lease) {
    HeldItems held = new HeldItems(lease.positions(), lease.attempts());
    return new BsonDocument("_id", new BsonString(Ids.lease(lease.id())))
        .append("id", new BsonInt64(lease.id()))
        .append("client", new BsonString(lease.client()))
        .append("deadline", new BsonInt64(lease.deadline()))
        .append("items", new BsonInt32(lease.positions().length))
        .append("held", new BsonBinary(held.encode()));
  }

  static StoredLease decode(BsonDocument document) {
    long id = document.getNumber("id").longValue();
    String client = document.get("client") instanceof BsonString text ? text.getValue() : "";
    long deadline = document.isNumber("deadline") ? document.getNumber("deadline").longValue() : 0;
    return document.isString("client")
            && document.isNumber("deadline")
            && document.isBinary("held")
            && document.isInt32("items")
        ? StoredLease.decode(
            id,
            client,
            deadline,
            document.getBinary("held").getData(),
            document.getInt32("items").getValue())
        : StoredLease.unreadable(id, client, deadline);
  }
}
