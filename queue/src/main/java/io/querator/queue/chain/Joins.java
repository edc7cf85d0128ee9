package io.querator.queue.chain;

import static java.util.Objects.requireNonNull;

import io.querator.queue.change.TurnChanges;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.FinishedJoinRecord;
import io.querator.storage.state.JoinRecord;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.PartReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The [JoinRecord]s that one turn reads and changes.
final class Joins {
  private final ChainReader reader;
  private final RecentJoins recent;
  private final Set<KeyHash> asked = new HashSet<>();
  private final Map<KeyHash, KeyEntry> stored = new HashMap<>();
  private final Map<KeyHash, JoinRecord> current = new HashMap<>();
  private final Set<KeyHash> changed = new LinkedHashSet<>();

  private final Map<Place, KeyHash> reported = new HashMap<>();

  private record Place(String parent, long position) {}

  Joins(ChainReader reader, RecentJoins recent) {
    this.recent = recent;
    this.reader = reader;
  }

  /// Returns the hash of the join of an item's last split, or null if it has none.
  static @Nullable KeyHash of(ItemExtra item) {
    ItemChain.Split split = item.chain().split();
    return split == null || split.total() == 0 || item.chain().ending() != null
        ? null
        : JoinRecord.hash(item.origin(), split.join());
  }

  /// Returns the hash of a report's join. It is computed once for all reports of that join.
  KeyHash hashOf(PartReport report) {
    return reported.computeIfAbsent(
        new Place(report.parent(), report.join()),
        place -> JoinRecord.hash(place.parent(), place.position()));
  }

  /// Reads the joins that are not known yet. Blocks unless all are among the [RecentJoins].
  void prefetch(Stream<KeyHash> hashes) {
    Set<KeyHash> unknown = new HashSet<>();
    for (KeyHash hash : hashes.filter(asked::add).toList()) {
      KeyEntry row = recent.row(hash);
      if (row == null) {
        unknown.add(hash);
      } else {
        found(hash, row);
      }
    }
    reader.joins(unknown).forEach(this::found);
  }

  private void found(KeyHash hash, KeyEntry row) {
    stored.put(hash, row);
    current.put(hash, JoinRecord.decode(row));
    recent.remember(hash, row);
  }

  /// Returns a join that was prefetched or put, or null if it does not exist.
  @Nullable JoinRecord get(KeyHash hash) {
    return current.get(hash);
  }

  void put(KeyHash hash, JoinRecord join) {
    asked.add(hash);
    current.put(hash, join);
    changed.add(hash);
  }

  /// Deletes a join that was prefetched, and leaves its results to the [JoinSweep].
  void finish(KeyHash hash, TurnContext turn) {
    changed.add(hash);
    JoinRecord join = current.remove(hash);
    if (join != null && join.ended() > 0) {
      turn.memory()
          .chains
          .joinSweep
          .finished
          .add(new FinishedJoinRecord(join.number()).encode(), turn.changes());
      turn.memory().chains.finishedJoins++;
    }
  }

  /// Writes the joins that have changed. Afterwards the turn may still remove joins and call this
  /// again, but it must not put any.
  void write(TurnChanges changes) {
    for (KeyHash hash : changed) {
      KeyEntry before = stored.remove(hash);
      JoinRecord after = current.get(hash);
      if (before != null) {
        changes.removeKey(before.hash());
      }
      if (after == null) {
        recent.forget(hash);
      } else {
        KeyEntry written = after.encode(before == null ? hash : before.hash().twin());
        changes.addKey(written);
        stored.put(hash, written);
        recent.remember(hash, written);
      }
    }
    changed.clear();
  }

  /// Returns `rows` with the current counts of their parts. Blocks if one of them has split.
  List<StoredItem> withCounts(List<StoredItem> rows) {
    prefetch(rows.stream().map(Joins::hashOf).filter(Objects::nonNull));
    return current.isEmpty() ? rows : rows.stream().map(this::withCounts).toList();
  }

  private static @Nullable KeyHash hashOf(StoredItem row) {
    return ItemChain.mayHaveSplit(row.content().extra()) ? of(row.extra()) : null;
  }

  private StoredItem withCounts(StoredItem row) {
    KeyHash hash = hashOf(row);
    JoinRecord join = hash == null ? null : current.get(hash);
    if (join == null) {
      return row;
    }
    recent.leased(row.position(), join);
    ItemExtra extra = row.extra();
    return new StoredItem(row.head(), row.content().with(extra.with(counted(extra.chain(), join))));
  }

  static ItemChain counted(ItemChain chain, JoinRecord join) {
    return chain.with(requireNonNull(chain.split()).withCounts(join.completed(), join.failed()));
  }
}
