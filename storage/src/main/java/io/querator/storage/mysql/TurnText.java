package io.querator.storage.mysql;

import io.querator.storage.Batch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.encoding.HeldItems;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.Position;
import io.querator.storage.item.StoredItem;
import io.querator.storage.sql.Fence;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.LowWater;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StoredLease;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The statements that write a turn atomically, if its epoch is still current. The transaction is
/// sent as one packet, so an owner that freezes cannot leave it half done.
///
/// A guard query locks the fence row. A takeover waits for a running turn, and a turn that waited
/// for a takeover sees the updated row. If the epoch has changed, the guard fails deliberately (a
/// subquery returns two rows), and the server skips the rest of the packet. The rules are:
/// - the text starts with ROLLBACK, because START TRANSACTION would commit the remains of a turn
///   that failed halfway;
/// - the caller rolls back after every error;
/// - rows are selected by lists of primary keys, followed by `ORDER BY … LIMIT`. Without that
///   clause, a long list makes the server scan the whole table, regardless of index hints;
/// - each range of [Runs] has its own statement and `LIMIT`. Otherwise the server would look for
///   the end of the range, and step over all deleted rows that follow it.
final class TurnText {
  /// A move that adds no more than this to an item leaves its stored size unchanged.
  private static final int SHORT_NOTE_CHARACTERS = 256;

  /// Columns of a table of items.
  static final String COLUMNS =
      "position, placed_at, created_at, expire_at, due_at, attempts, max_attempts, source_id, kind, reference,"
          + " encoding, payload, extra, bytes";

  /// The maximum number of rows that one statement moves or deletes.
  private static final int CHUNK = 1_000;

  private final Tables tables;
  private final Batch batch;
  private final long partition;
  private final String items;
  private final SqlText text = new SqlText();

  /// The indexes of the statements whose update counts are removed or moved rows.
  private final Set<Integer> removals = new HashSet<>();

  private int statements;

  private TurnText(Tables tables, Batch batch) {
    this.tables = tables;
    this.batch = batch;
    this.partition = batch.partition().key().bits();
    this.items = tables.items(batch.partition().key());
  }

  static TurnText of(Tables tables, Batch batch) {
    TurnText turn = new TurnText(tables, batch);
    turn.addAll();
    return turn;
  }

  SqlText text() {
    return text;
  }

  /// Whether the result number `index`, from 0, counts rows that were removed or moved.
  boolean isRemoval(int index) {
    return removals.contains(index);
  }

  private void addAll() {
    statement("ROLLBACK").end();
    statement("START TRANSACTION").end();
    addGuard();
    addItems();
    for (List<Move> some : chunks(batch.moves())) {
      addMoves(some);
    }
    long[] gone = gone();
    for (int from = 0; from < gone.length; from += CHUNK) {
      addRemovals(Arrays.copyOfRange(gone, from, Math.min(gone.length, from + CHUNK)));
    }
    addLeases();
    addKeys();
    addLowWater(batch.lowWater());
    addState(batch.state());
    statement("COMMIT");
  }

  private TurnText statement(String begin) {
    text.add(begin);
    statements++;
    return this;
  }

  private void end() {
    text.add(";\n");
  }

  /// The guard also fails on a server other than the one that raised the epoch.
  private void addGuard() {
    Opened opened = batch.partition();
    statement("SELECT IF((SELECT epoch FROM ");
    text.add(tables.fence()).add(" WHERE partition_key = ").add(partition);
    text.add(" AND incarnation = ").add(opened.claim().incarnation());
    // A turn with state may update the fence row. Upgrading a shared lock for that would deadlock
    // with a take-over that is waiting for the row.
    text.add(batch.state().isEmpty() ? " LOCK IN SHARE MODE" : " FOR UPDATE");
    text.add(") = ").add(opened.epoch().value());
    text.add(" AND " + MysqlServer.IDENTITY + " = ").text(opened.server());
    text.add(", 1, (SELECT 1 UNION ALL SELECT 2))");
    end();
  }

  private void addItems() {
    Runs<StoredItem> rows = Runs.ofItems(batch.items());
    rows.runs().forEach(this::addRun);
    if (!rows.others().isEmpty()) {
      statement("INSERT INTO ");
      text.add(items).add(" (" + COLUMNS + ") VALUES ");
      rows.others().forEach(this::addItem);
      text.endList("");
      end();
    }
    List<StoredItem> waiting =
        batch.items().stream().filter(item -> !Position.isReady(item.position())).toList();
    if (!waiting.isEmpty()) {
      statement("INSERT INTO ");
      text.add(tables.due()).add(" (partition_key, due_at, position) VALUES ");
      for (StoredItem item : waiting) {
        text.add("(").list(partition).list(item.head().dueAt()).list(item.position());
        text.endList("),");
      }
      text.endList("");
      end();
    }
  }

  private void addItem(StoredItem item) {
    text.add("(").list(item.position());
    addColumnsBeforePayload(item);
    text.bytes(item.content().payload()).add(",").nullableBytes(item.content().extra());
    text.add(",").add(item.content().sizeBytes()).add("),");
  }

  /// Sends the shared columns once, and the payloads as one string that the server cuts up.
  private void addRun(List<StoredItem> run) {
    ByteArrayOutputStream payloads = new ByteArrayOutputStream();
    JsonText slices = new JsonText().begin();
    for (StoredItem item : run) {
      slices.begin().add(payloads.size() + 1).add(item.content().payload().length).end();
      payloads.writeBytes(item.content().payload());
    }
    StoredItem first = run.getFirst();
    statement("INSERT INTO ");
    text.add(items).add(" (" + COLUMNS + ") SELECT CAST(j.n AS SIGNED) - 1 + ");
    text.list(first.position());
    addColumnsBeforePayload(first);
    text.add("SUBSTRING(").bytes(payloads.toByteArray()).add(", j.start, j.size) AS payload,");
    text.nullableBytes(first.content().extra());
    text.add(", j.size + ").add(first.content().sizeBytes() - first.content().payload().length);
    text.add(" FROM JSON_TABLE(").text(slices.end().toString());
    text.add(", '$[*]' COLUMNS (n FOR ORDINALITY, start INT PATH '$[0]', size INT PATH '$[1]')) j");
    end();
  }

  private void addColumnsBeforePayload(StoredItem item) {
    ItemHead head = item.head();
    text.list(head.placedAt()).list(head.createdAt());
    text.list(head.expireAt()).list(due(head.dueAt())).list(head.attempts());
    text.list(head.maxAttempts()).text(head.sourceId()).add(",").text(item.content().kind());
    text.add(",").text(item.content().reference()).add(",").text(item.content().encoding());
    text.add(",");
  }

  private static @Nullable Long due(long dueAt) {
    return dueAt == ItemHead.READY ? null : dueAt;
  }

  /// Copies rows to their new positions. The old ones are removed with the others.
  ///
  /// The merge would replace an `extra` that is not a JSON object. Such a row gets NULL as its
  /// `max_attempts`, so that the database rejects the turn instead.
  private void addMoves(List<Move> moves) {
    JsonText rows = new JsonText().begin();
    boolean grows = false;
    for (Move move : moves) {
      rows.begin().add(move.from()).add(move.to()).add(move.placedAt());
      rows.addNullable(due(move.dueAt())).add(move.attempts()).addNullable(move.expireAt());
      rows.addNullable(move.sourceId());
      if (move.noted() != null) {
        String latest = move.noted().latest();
        grows |= latest.length() > SHORT_NOTE_CHARACTERS;
        rows.add(move.noted().once()).add(latest);
        rows.add(move.noted().releases());
      }
      rows.end();
    }
    statement("INSERT INTO ");
    text.add(items).add(" (" + COLUMNS + ")");
    text.add(
        """
         SELECT j.target, j.placed_at, q.created_at, COALESCE(j.expire_at, q.expire_at), j.due_at, j.attempts,
          IF(j.latest IS NULL OR q.extra IS NULL OR JSON_VALID(CONVERT(q.extra USING utf8mb4)) AND (ASCII(q.extra) = ASCII('{')
            OR JSON_TYPE(CONVERT(q.extra USING utf8mb4)) = 'OBJECT'), q.max_attempts, NULL),
          COALESCE(j.source_id COLLATE utf8mb4_bin, q.source_id), q.kind, q.reference,
          q.encoding, q.payload,
          IF(j.latest IS NULL, q.extra, JSON_MERGE_PATCH(j.once, COALESCE(CONVERT(q.extra USING utf8mb4), '{}'), j.latest,
            IF(j.releases = 0, JSON_OBJECT(), JSON_OBJECT('releases', j.releases
              + COALESCE(CAST(JSON_EXTRACT(CONVERT(q.extra USING utf8mb4), '$.releases') AS SIGNED), 0))))),\
        """);
    // A result or an error can be far larger than the payload, so the size must cover it.
    text.add(
        grows
            ? " GREATEST(q.bytes, COALESCE(LENGTH(q.extra), 0) + COALESCE(LENGTH(j.latest), 0))"
            : " q.bytes");
    text.add("\nFROM JSON_TABLE(");
    text.text(rows.end().toString());
    text.add(
        """
        , '$[*]' COLUMNS (origin BIGINT PATH '$[0]', target BIGINT PATH '$[1]', placed_at BIGINT PATH '$[2]',
          due_at BIGINT PATH '$[3]', attempts INT PATH '$[4]', expire_at BIGINT PATH '$[5]',
          source_id LONGTEXT CHARACTER SET utf8mb4 PATH '$[6]',
          once LONGTEXT CHARACTER SET utf8mb4 PATH '$[7]', latest LONGTEXT CHARACTER SET utf8mb4 PATH '$[8]',
          releases INT PATH '$[9]')) j
        STRAIGHT_JOIN \
        """);
    text.add(items).add(" q ON q.position = j.origin");
    end();
    long[] waiting =
        moves.stream().mapToLong(Move::to).filter(to -> !Position.isReady(to)).toArray();
    if (waiting.length > 0) {
      statement("INSERT INTO ");
      text.add(tables.due()).add(" (partition_key, due_at, position) SELECT ").add(partition);
      text.add(", due_at, position FROM ").add(items).add(" WHERE position IN ").in(waiting);
      addLimit(waiting.length);
      end();
    }
  }

  /// Returns the old positions of removed and moved rows, in ascending order.
  private long[] gone() {
    return LongStream.concat(
            Arrays.stream(batch.removed()), batch.moves().stream().mapToLong(Move::from))
        .sorted()
        .toArray();
  }

  private void addRemovals(long[] positions) {
    long[] waiting = Arrays.stream(positions).filter(p -> !Position.isReady(p)).toArray();
    if (waiting.length > 0) {
      statement("DELETE d FROM (SELECT due_at, position FROM ");
      text.add(items).add(" WHERE position IN ").in(waiting);
      addLimit(waiting.length);
      text.add(") q STRAIGHT_JOIN ").add(tables.due()).add(" d ON d.partition_key = ");
      text.add(partition).add(" AND d.due_at = q.due_at AND d.position = q.position");
      end();
    }
    Runs<Long> rows = Runs.ofPositions(positions);
    for (List<Long> run : rows.runs()) {
      removal().add("BETWEEN ").add(run.getFirst()).add(" AND ").add(run.getLast());
      addLimit(run.size());
      end();
    }
    if (!rows.others().isEmpty()) {
      removal().add("IN ").in(rows.others().stream().mapToLong(Long::longValue).toArray());
      addLimit(rows.others().size());
      end();
    }
  }

  /// Begins a statement that deletes rows by their positions.
  private SqlText removal() {
    removals.add(statements);
    statement("DELETE FROM ");
    return text.add(items).add(" WHERE position ");
  }

  private void addLimit(int rows) {
    text.add(" ORDER BY position LIMIT ").add(rows);
  }

  private void addLeases() {
    if (!batch.leases().isEmpty()) {
      statement("INSERT INTO ");
      text.add(tables.lease());
      text.add(
          " (partition_key, id, client, deadline, first_position, last_position, items, held) VALUES ");
      for (StoredLease lease : batch.leases()) {
        long[] positions = lease.positions();
        text.add("(").list(partition).list(lease.id()).text(lease.client()).add(",");
        text.list(lease.deadline()).list(positions[0]).list(positions[positions.length - 1]);
        text.list(positions.length);
        text.bytes(new HeldItems(positions, lease.attempts()).encode()).add("),");
      }
      text.endList("");
      end();
    }
    if (batch.endedLeases().length > 0) {
      statement("DELETE FROM ");
      text.add(tables.lease()).add(" WHERE partition_key = ").add(partition);
      text.add(" AND id IN ").in(batch.endedLeases());
      text.add(" ORDER BY id LIMIT ").add(batch.endedLeases().length);
      end();
    }
  }

  private void addKeys() {
    if (!batch.keys().isEmpty()) {
      statement("INSERT INTO ");
      text.add(tables.key()).add(" (partition_key, minute, hash, request, first, count) VALUES ");
      for (KeyEntry key : batch.keys()) {
        text.add("(").list(partition).list(key.minute());
        text.add(key.hash().high(), key.hash().low()).add(",");
        text.add(key.request().high(), key.request().low()).add(",");
        text.list(key.first()).add(key.count()).add("),");
      }
      text.endList("");
      end();
    }
    for (List<KeyHash> some : chunks(batch.removedKeys())) {
      statement("DELETE FROM ");
      text.add(tables.key()).add(" WHERE partition_key = ").add(partition);
      text.add(" AND minute = ").add(KeyEntry.KEPT).add(" AND hash IN (");
      for (KeyHash hash : some) {
        text.add(hash.high(), hash.low()).add(",");
      }
      text.endList(") ORDER BY hash LIMIT ").add(some.size());
      end();
    }
  }

  /// Ignores a duplicate, because a retried turn may write the same mark again.
  private void addLowWater(@Nullable LowWater mark) {
    if (mark == null) {
      return;
    }
    statement("INSERT INTO ");
    text.add(tables.lowWater()).add(" (partition_key, ready, not_ready, noted_at) VALUES (");
    text.list(partition).list(mark.ready()).list(mark.notReady()).add(Clock.NOW);
    text.add(") ON DUPLICATE KEY UPDATE noted_at = noted_at");
    end();
  }

  private void addState(StateChanges changes) {
    if (changes.isEmpty()) {
      return;
    }
    addStateEntries(changes.puts());
    chunks(changes.deletes()).forEach(this::addStateDeletes);
    addLockOut(changes);
  }

  private void addStateEntries(List<StateEntry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    statement("INSERT INTO ");
    text.add(tables.state()).add(" (partition_key, kind, `key`, value) VALUES ");
    for (StateEntry entry : entries) {
      text.add("(").list(partition).list(entry.key().kind().number());
      text.text(entry.key().name()).add(",").bytes(entry.value()).add("),");
    }
    text.endList(" ON DUPLICATE KEY UPDATE value = VALUES(value)");
    end();
  }

  private void addStateDeletes(List<StateKey> keys) {
    keys.stream()
        .collect(Collectors.groupingBy(StateKey::kind, TreeMap::new, Collectors.toList()))
        .forEach((kind, ofKind) -> {
          statement("DELETE FROM ");
          text.add(tables.state()).add(" WHERE partition_key = ").add(partition);
          text.add(" AND kind = ").add(kind.number()).add(" AND `key` IN (");
          ofKind.forEach(key -> text.text(key.name()).add(","));
          text.endList(") ORDER BY `key` LIMIT ").add(ofKind.size());
          end();
        });
  }

  /// Raises the partition's format and the schema's oldest reader. That happens in the turn's
  /// transaction, so no backup or replica has state without the lock-out.
  private void addLockOut(StateChanges changes) {
    int format = Fence.numberOf(changes.format());
    int oldestReader = MysqlSchema.oldestReader(changes.format());
    statement("UPDATE ");
    text.add(tables.fence()).add(" SET format = ").add(format);
    text.add(" WHERE partition_key = ").add(partition).add(" AND format < ").add(format);
    end();
    statement("UPDATE ");
    text.add(tables.schemaVersion()).add(" SET oldest_reader = ").add(oldestReader);
    text.add(" WHERE oldest_reader < ").add(oldestReader);
    end();
  }

  private static <T> List<List<T>> chunks(List<T> all) {
    List<List<T>> chunks = new ArrayList<>();
    for (int from = 0; from < all.size(); from += CHUNK) {
      chunks.add(all.subList(from, Math.min(all.size(), from + CHUNK)));
    }
    return chunks;
  }
}
