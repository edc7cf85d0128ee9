package io.querator.storage.mongo;

import io.querator.storage.Batch;
import io.querator.storage.item.Move;
import io.querator.storage.item.Position;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.LowWater;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StoredLease;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.bson.BsonDocument;

/// The documents of one turn, in the order in which they are inserted: its log record is the last.
record TurnDocuments(LogRecord.Turn turn, List<BsonDocument> documents) {
  /// Reads the items that the batch moves, and builds all documents.
  ///
  /// @throws IllegalArgumentException if a new position is not above all earlier ones
  static TurnDocuments of(Batch batch, OpenEpoch holding) {
    return new Maker(batch, holding).make();
  }

  /// Builds the documents of one batch. Not thread-safe.
  private static final class Maker {
    private final Batch batch;
    private final OpenEpoch holding;
    private final long number;
    private final int partBytes;
    private final List<BsonDocument> documents = new ArrayList<>();

    /// The old positions of the rows that were copied. A row that was not found stays, in case a
    /// restore is about to bring it back.
    private final LongStream.Builder moved = LongStream.builder();

    Maker(Batch batch, OpenEpoch holding) {
      this.batch = batch;
      this.holding = holding;
      this.number = holding.last() + 1;
      this.partBytes = holding.cleanUp().partBytes();
    }

    TurnDocuments make() {
      long end = end();
      batch.items().forEach(this::add);
      addMoved();
      for (StoredLease lease : batch.leases()) {
        documents.add(LeaseDocuments.encode(lease));
      }
      int keys = 0;
      for (KeyEntry key : batch.keys()) {
        documents.add(KeyDocuments.encode(key, holding.epoch(), number, keys++));
      }
      for (StateEntry entry : batch.state().puts()) {
        documents.add(StateDocuments.encode(entry, holding.epoch(), number));
      }
      Removal removal =
          new Removal(
              number,
              removed(),
              batch.endedLeases().clone(),
              batch.removedKeys(),
              batch.state().keys());
      LowWater mark = batch.lowWater() == null ? holding.lowWater() : rise(batch.lowWater());
      LogRecord.Turn turn =
          new LogRecord.Turn(
              number,
              holding.epoch(),
              holding.opening().token(),
              holding.opening().number(),
              end,
              mark,
              holding.cleanUp().cleaned(),
              removal);
      documents.add(LogDocuments.encode(turn));
      return new TurnDocuments(turn, documents);
    }

    private LowWater rise(LowWater mark) {
      LowWater before = holding.lowWater();
      return new LowWater(
          Math.max(before.ready(), mark.ready()), Math.max(before.notReady(), mark.notReady()));
    }

    /// Returns the epoch's highest counter after this turn. New counters must exceed the previous
    /// end, because everything up to it counts as committed. Positions that are being copied in
    /// from another partition are exempt.
    private long end() {
      long[] given =
          LongStream.concat(
                  LongStream.concat(
                      batch.items().stream().mapToLong(StoredItem::position),
                      batch.moves().stream().mapToLong(Move::to)),
                  batch.leases().stream().mapToLong(StoredLease::id))
              .toArray();
      long end = holding.end();
      Base base = holding.base();
      for (long position : given) {
        if (base.filling() && base.contains(position)) {
          continue;
        }
        long count = Position.count(position);
        if (Position.epoch(position).value() != holding.epoch() || count <= holding.end()) {
          throw new IllegalArgumentException(
              "position %d is not of epoch %d and above count %d"
                  .formatted(position, holding.epoch(), holding.end()));
        }
        end = Math.max(end, count);
      }
      return end;
    }

    private void add(StoredItem item) {
      if (item.content().payload().length > partBytes) {
        holding.cleanUp().expectParts();
      }
      ItemDocuments.encode(item, partBytes, documents);
    }

    private void addMoved() {
      if (batch.moves().isEmpty()) {
        return;
      }
      Map<Long, Move> moves = new HashMap<>();
      batch.moves().forEach(move -> moves.put(move.from(), move));
      ItemReads reads = new ItemReads(holding.view());
      long[] from = batch.moves().stream().mapToLong(Move::from).sorted().toArray();
      List<BsonDocument> found = new ArrayList<>();
      reads.readAt(from, null, found::add);
      for (BsonDocument document : found) {
        Move move = moves.get(ItemDocuments.position(document));
        List<byte[]> parts = reads.parts(document);
        if (move == null || parts == null) {
          continue; // a later owner removed it: this turn will be fenced
        }
        if (!ItemDocuments.isMovable(document, parts, move)) {
          throw new DamagedItemException(move.from());
        }
        moved.add(move.from());
        addParts(move.to(), parts);
        ItemDocuments.move(document, move);
        documents.add(document);
      }
    }

    private void addParts(long position, List<byte[]> parts) {
      int number = 1;
      for (byte[] part : parts) {
        holding.cleanUp().expectParts();
        documents.add(ItemDocuments.partDocument(position, number++, part));
      }
    }

    private long[] removed() {
      long[] removed = LongStream.concat(Arrays.stream(batch.removed()), moved.build()).toArray();
      Arrays.sort(removed);
      return removed;
    }
  }

  /// The batch would move a damaged item.
  static final class DamagedItemException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    DamagedItemException(long position) {
      super("the item at position " + position + " is damaged");
    }
  }
}
