package io.querator.queue.damage;

import io.querator.queue.ItemId;
import io.querator.storage.Batch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.ChainSummary;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StoredLease;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks what is read from one partition, and maintains its [Damage]. Any reader may find damage,
/// so changes are made under a lock, which is never held during a read.
final class DamageDetector {
  /// With more damaged rows than this, the reads that find further ones fail.
  static final int ROWS_MAX = 1_000;

  static final long PAGE_BYTES = 1 << 20;
  private static final int POSITIONS_MAX = 10_000;

  private static final Logger log = LoggerFactory.getLogger(DamageDetector.class);

  private final PartitionStore store;
  private final PartitionKey key;
  private final Runnable changed;
  private volatile Damage damage = Damage.NONE;

  DamageDetector(PartitionStore store, PartitionKey key, Runnable changed) {
    this.store = store;
    this.key = key;
    this.changed = changed;
  }

  Damage damage() {
    return damage;
  }

  /// Returns whether the row can be used, and records it otherwise.
  boolean accepts(Opened opened, StoredItem row) {
    if (damage.has(row.position())) {
      return false;
    }
    Damage.Row found = diagnose(opened, row);
    if (found != null) {
      update(known -> known.withRows(plus(known.rows, row.position(), found, found.report())));
    }
    return found == null;
  }

  /// Returns whether the record can be used, and records it otherwise.
  boolean accepts(Opened opened, StateEntry entry) {
    if (RowChecks.isValid(entry)) {
      return !damage.has(entry.key());
    }
    DamageReport report = DamageReport.ofRecord(opened.key(), entry.key());
    update(known -> known.withRecords(plus(known.records, entry.key(), report, report)));
    return false;
  }

  /// Like [#accepts(Opened, StateEntry)], for a row of the `lease` table.
  ///
  /// @throws StorageException.Corrupt if the partition cannot be served without it
  boolean accepts(Opened opened, StoredLease lease) {
    if (!lease.isUnreadable()) {
      return true;
    }
    // No LeaseRecord has both a client and a deadline.
    boolean ofWorker = !lease.client().isEmpty() && lease.deadline() > 0;
    DamageReport report = DamageReport.ofLease(opened.key(), lease, ofWorker);
    if (!ofWorker) {
      throw report.exception();
    }
    Damage.Lease found = new Damage.Lease(lease.deadline(), report);
    update(known -> known.withLeases(plus(known.leases, lease.id(), found, report)));
    return false;
  }

  private Damage.@Nullable Row diagnose(Opened opened, StoredItem row) {
    String problem = RowChecks.problem(row);
    if (problem == null && damage.holdsJobs() && row.hasContent() && damage.holdsJob(origin(row))) {
      problem = "a checkpoint of its job is damaged";
    }
    if (problem == null) {
      return null;
    }
    ItemHead head = row.head().abbreviated();
    return new Damage.Row(
        head, DamageReport.ofRow(opened.key(), ItemId.of(key, head), head, problem));
  }

  private String origin(StoredItem row) {
    String origin = row.extra().origin();
    return origin.isEmpty() ? ItemId.of(key, row.head()).toString() : origin;
  }

  /// Reads and checks whole rows. Blocks.
  void inspect(Opened opened, LongStream positions) {
    read(opened, positions, row -> accepts(opened, row));
  }

  private void read(Opened opened, LongStream positions, Consumer<StoredItem> action) {
    long[] sorted = positions.sorted().distinct().toArray();
    for (int from = 0; from < sorted.length; from += POSITIONS_MAX) {
      long[] some = Arrays.copyOfRange(sorted, from, Math.min(sorted.length, from + POSITIONS_MAX));
      for (List<ItemHead> page : Heads.pages(store.heads(opened, some), PAGE_BYTES)) {
        store.items(opened, Heads.positions(page)).forEach(action);
      }
    }
  }

  /// Forgets the rows that have been repaired or deleted. Blocks if there is any damage.
  void recheck(Opened opened) {
    Damage before = damage;
    Set<StateKey> records = new HashSet<>(before.records.keySet());
    for (StateKey record : before.records.keySet()) {
      if (!store.state(opened, Set.of(record)).stream().allMatch(RowChecks::isValid)) {
        records.remove(record);
      }
    }
    Set<Long> leases = new HashSet<>(before.leases.keySet());
    if (!leases.isEmpty()) {
      store.leases(opened).stream()
          .filter(StoredLease::isUnreadable)
          .forEach(lease -> leases.remove(lease.id()));
    }
    update(known ->
        known.withRecords(minus(known.records, records)).withLeases(minus(known.leases, leases)));

    Map<Long, Damage.Row> remaining = new HashMap<>();
    // A job that has never moved has no origin in its extra, so only its position leads to it.
    read(
        opened,
        LongStream.concat(before.heads().mapToLong(ItemHead::position), originsOfHeldJobs()),
        row -> remaining.compute(row.position(), (_, _) -> diagnose(opened, row)));
    update(known -> {
      Map<Long, Damage.Row> rows = minus(known.rows, before.rows.keySet());
      rows.putAll(remaining);
      return known.withRows(rows);
    });
  }

  private LongStream originsOfHeldJobs() {
    return damage.records.keySet().stream()
        .filter(record -> record.kind().isCheckpoint())
        .map(CheckpointIndex::originOf)
        .filter(origin -> origin.matches("[0-9A-Z][0-9A-Za-z]{26}"))
        .mapToLong(origin -> ItemId.parse(origin).position());
  }

  /// Forgets the damaged rows that `batch` has deleted, and reports the copies that it has stored.
  void committed(Batch batch) {
    if (!damage.isEmpty()) {
      List<Long> removed = Arrays.stream(batch.removed()).boxed().toList();
      update(known -> known.withRows(minus(known.rows, removed)));
    }
    for (StateEntry entry : batch.state().puts()) {
      if (ChainSummary.isDamagedCopy(entry.key())) {
        boolean _ = accepts(batch.partition(), entry);
      }
    }
  }

  private synchronized void update(UnaryOperator<Damage> change) {
    Damage before = damage;
    damage = change.apply(before);
    if (!damage.equals(before)) {
      changed.run();
    }
  }

  private <K, V> Map<K, V> plus(Map<K, V> known, K name, V value, DamageReport report) {
    if (known.containsKey(name)) {
      return known;
    }
    if (known.size() >= ROWS_MAX) {
      throw new StorageException.Corrupt(
          "More than %d rows of the partition are damaged. %s".formatted(ROWS_MAX, report.cause()),
          null);
    }
    log.atError()
        .addKeyValue("partition", key)
        .addKeyValue("cause", report.cause())
        .addKeyValue("remedy", report.remedy())
        .log("a stored row is damaged");
    Map<K, V> more = new HashMap<>(known);
    more.put(name, value);
    return more;
  }

  private static <K, V> Map<K, V> minus(Map<K, V> known, Collection<K> names) {
    Map<K, V> rest = new HashMap<>(known);
    names.forEach(rest::remove);
    return rest;
  }
}
