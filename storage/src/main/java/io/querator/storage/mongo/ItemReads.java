package io.querator.storage.mongo;

import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Projections;
import com.mongodb.client.model.Sorts;
import io.querator.storage.StorageException;
import io.querator.storage.item.Due;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemAttributes;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.OriginPage;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.bson.BsonDocument;
import org.bson.BsonInvalidOperationException;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/// Reads the items of one partition. Documents that are uncommitted or pending deletion are rare,
/// so they are filtered out here and not by the server.
final class ItemReads {
  private static final Bson BY_POSITION = Sorts.ascending("_id");
  private static final Bson BY_DUE = Sorts.ascending("due_at", "_id");

  /// A page of this size is a fair part of the 16 MiB at which the server ends a reply.
  private static final long LARGE_PAGE_BYTES = 4 << 20;

  /// Selects `extra`, or `true` in its place if it has more than 128 KiB.
  private static final Bson SMALL_EXTRA =
      BsonDocument.parse(
          "{extra: {$cond: [{$gt: [%s, 131072]}, true, '$extra']}}"
              .formatted(ItemDocuments.size("extra", "binData")));

  private final View view;

  ItemReads(View view) {
    this.view = view;
  }

  List<StoredItem> items(PositionRange range, PageLimit limit) {
    if (needsSizes(limit)) {
      return page(heads(range, limit.items()), limit);
    }
    List<StoredItem> page = new ArrayList<>();
    readRange(range, limit.items(), ItemDocuments.upTo(limit.itemBytes()), filling(page, limit));
    return page;
  }

  List<StoredItem> subqueue(Due after, PageLimit limit) {
    if (needsSizes(limit)) {
      return page(due(after, after.dueAt(), limit.items()), limit);
    }
    List<StoredItem> page = new ArrayList<>();
    readSome(
        view.near(new PositionRange(after.position(), -1)),
        last ->
            Query.of(
                    subqueueAfter(
                        last == null
                            ? after
                            : new Due(after.dueAt(), ItemDocuments.position(last))))
                .sorted(BY_DUE)
                .fields(ItemDocuments.upTo(limit.itemBytes())),
        limit.items(),
        filling(page, limit));
    return page;
  }

  /// Whether a single query could return far more than the page, because the server cannot end a
  /// page by its size.
  private static boolean needsSizes(PageLimit limit) {
    return limit.bytes() < LARGE_PAGE_BYTES
        && limit.itemBytes() != Long.MAX_VALUE
        && limit.itemBytes() > 4 * limit.bytes() / limit.items();
  }

  /// Returns the first of `heads` that fit into a page. A row that was deleted in the meantime is
  /// returned without content, because an empty page would mean that no rows follow.
  private List<StoredItem> page(List<ItemHead> heads, PageLimit limit) {
    SequencedMap<Long, StoredItem> page = new LinkedHashMap<>();
    List<ItemHead> fitting = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < heads.size() && bytes < limit.bytes(); i++) {
      ItemHead head = heads.get(i);
      page.put(head.position(), StoredItem.withoutContent(head));
      if (head.sizeBytes() <= limit.itemBytes()) {
        fitting.add(head);
        bytes += head.sizeBytes();
      } else {
        bytes += ItemContent.FIXED_BYTES;
      }
    }
    items(Heads.positions(fitting)).forEach(item -> page.put(item.position(), item));
    return List.copyOf(page.values());
  }

  private static Bson subqueueAfter(Due after) {
    return Filters.and(
        Filters.exists("due_at"),
        Filters.eq("due_at", after.dueAt()),
        Filters.gt("_id", after.position()));
  }

  /// Adds documents to `page`, and tells whether it has room for more.
  private Predicate<BsonDocument> filling(List<StoredItem> page, PageLimit limit) {
    long[] bytes = {0};
    return document -> {
      StoredItem item = item(document.getDocument(ItemDocuments.ROW));
      if (item != null) {
        page.add(item);
        bytes[0] += item.heldBytes();
      }
      return page.size() < limit.items() && bytes[0] < limit.bytes();
    };
  }

  Map<Long, byte[]> extras(long[] positions) {
    Map<Long, byte[]> extras = new HashMap<>();
    readAt(
        positions,
        SMALL_EXTRA,
        document -> {
          byte[] extra = extra(document);
          if (extra != null) {
            extras.put(ItemDocuments.position(document), ItemAttributes.leaveOutIfLarge(extra));
          }
          return true;
        });
    return extras;
  }

  /// Returns the `extra` of a [#SMALL_EXTRA] result. Large values are read one at a time, because
  /// nobody has reserved memory for them.
  private byte @Nullable [] extra(BsonDocument document) {
    if (!document.isBoolean("extra")) {
      return binaryExtra(document);
    }
    Query one = Query.of(Filters.eq("_id", ItemDocuments.position(document)));
    BsonDocument found = view.documents().first(one.fields(Projections.include("extra")));
    return found == null ? null : binaryExtra(found);
  }

  private static byte @Nullable [] binaryExtra(BsonDocument document) {
    try {
      return ItemDocuments.extra(document);
    } catch (BsonInvalidOperationException e) {
      throw new StorageException.Corrupt("an item's stored metadata is not binary data", e);
    }
  }

  List<ItemHead> heads(PositionRange range, int max) {
    List<ItemHead> heads = new ArrayList<>();
    readRange(
        range,
        max,
        ItemDocuments.HEAD,
        document -> {
          heads.add(ItemDocuments.head(document));
          return heads.size() < max;
        });
    return heads;
  }

  /// Filters on the client, because the origin is stored in `extra`, which the server cannot parse.
  OriginPage origins(PositionRange range, Set<String> origins, int max) {
    List<Long> found = new ArrayList<>();
    int[] rows = {0};
    long[] last = {0};
    readRange(
        range,
        max,
        SMALL_EXTRA,
        document -> {
          last[0] = ItemDocuments.position(document);
          if (origins.contains(ItemExtra.decode(extra(document)).origin())) {
            found.add(last[0]);
          }
          return ++rows[0] < max;
        });
    return new OriginPage(found, rows[0], last[0]);
  }

  private void readRange(
      PositionRange range, int max, @Nullable Bson fields, Predicate<BsonDocument> sink) {
    if (range.isEmpty()) {
      return;
    }
    readSome(
        view.near(range),
        after -> {
          long from = after == null ? range.from() : ItemDocuments.position(after) + 1;
          Bson rows = Filters.and(Filters.gte("_id", from), Filters.lte("_id", range.to()));
          return Query.of(rows).sorted(BY_POSITION).fields(fields);
        },
        max,
        sink);
  }

  List<ItemHead> due(Due after, long until, int max) {
    List<ItemHead> heads = new ArrayList<>();
    readSome(
        view.near(PositionRange.NOT_READY),
        last -> {
          Due from = last == null ? after : dueOf(last);
          return Query.of(dueAfter(from, until)).sorted(BY_DUE).fields(ItemDocuments.HEAD);
        },
        max,
        document -> {
          heads.add(ItemDocuments.head(document));
          return heads.size() < max;
        });
    return heads;
  }

  private static Due dueOf(BsonDocument document) {
    return new Due(
        ItemDocuments.numberOrZero(document, "due_at"), ItemDocuments.position(document));
  }

  /// The `exists` condition lets the server use the partial index, see [Collections#create].
  private static Bson dueAfter(Due after, long until) {
    if (after.dueAt() == until && Subqueue.is(until)) {
      return subqueueAfter(after);
    }
    return Filters.and(
        Filters.exists("due_at"),
        Filters.gte("due_at", after.dueAt()),
        Filters.lte("due_at", until),
        Filters.or(Filters.gt("due_at", after.dueAt()), Filters.gt("_id", after.position())));
  }

  /// Passes visible documents to `sink`, page by page, until it returns false or none are left.
  private static void readSome(
      View near,
      Function<@Nullable BsonDocument, Query> next,
      int max,
      Predicate<BsonDocument> sink) {
    boolean[] more = {true};
    @Nullable BsonDocument[] last = {null};
    while (more[0]) {
      int[] read = {0};
      Query query = next.apply(last[0]).first(max);
      near.documents()
          .read(
              last[0] == null ? query : query.and(notNewerThan(near.bounds())),
              document -> {
                read[0]++;
                last[0] = document;
                more[0] = !near.seesItem(ItemDocuments.position(document)) || sink.test(document);
                return more[0];
              });
      more[0] &= read[0] == max;
    }
  }

  /// Without this filter, a read with small pages could follow a busy producer forever. It uses
  /// `$nor`, which has no effect on the server's choice of an index.
  private static Bson notNewerThan(Bounds bounds) {
    long last = bounds.lastNumber();
    return Filters.nor(
        Filters.gt("_id", last),
        Filters.and(Filters.gt("_id", Position.notReady(last)), Filters.lt("_id", 0L)));
  }

  List<StoredItem> items(long[] positions) {
    List<StoredItem> items = new ArrayList<>();
    readAt(
        positions,
        null,
        document -> {
          StoredItem item = item(document);
          if (item != null) {
            items.add(item);
          }
          return true;
        });
    return items;
  }

  List<ItemHead> heads(long[] positions) {
    List<ItemHead> heads = new ArrayList<>();
    readAt(positions, ItemDocuments.HEAD, document -> heads.add(ItemDocuments.head(document)));
    return heads;
  }

  /// Passes the visible documents at `positions` to `sink`, in ascending order.
  void readAt(long[] positions, @Nullable Bson fields, Predicate<BsonDocument> sink) {
    if (positions.length == 0) {
      return;
    }
    View near = view.near(new PositionRange(positions[0], positions[positions.length - 1]));
    List<Long> visible = Arrays.stream(positions).filter(near::seesItem).boxed().toList();
    if (!visible.isEmpty()) {
      view.documents()
          .read(Query.of(Filters.in("_id", visible)).sorted(BY_POSITION).fields(fields), sink);
    }
  }

  private @Nullable StoredItem item(BsonDocument document) {
    List<byte[]> parts = parts(document);
    return parts == null ? null : ItemDocuments.item(document, parts);
  }

  /// The rest of an item's payload; null if the item was removed meanwhile. A damaged item may lack
  /// some of its parts.
  @Nullable List<byte[]> parts(BsonDocument document) {
    int count = ItemDocuments.parts(document);
    if (count == 0) {
      return List.of();
    }
    long position = ItemDocuments.position(document);
    List<byte[]> parts = new ArrayList<>();
    view.documents()
        .read(
            Query.of(Ids.parts(position)).sorted(BY_POSITION),
            part -> part.isBinary("payload") && parts.add(part.getBinary("payload").getData()));
    if (parts.size() == count) {
      return parts;
    }
    Query item = Query.of(Filters.eq("_id", position)).fields(ItemDocuments.HEAD);
    return view.documents().first(item) == null ? null : parts;
  }
}
