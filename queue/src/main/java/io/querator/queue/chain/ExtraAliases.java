package io.querator.queue.chain;

import io.querator.queue.ItemId;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemAlias;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.AliasRecord;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.LocationRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Gives the alias of a skipped duplicate to the job that exists already. Owned by the partition
/// loop; lives for one turn. Its methods may block.
///
/// A job can get any number of such aliases, and its row does not name them. They are therefore not
/// deleted with the job, but by a sweep that checks whether their jobs still exist. Until then, a
/// lookup passes over them.
public record ExtraAliases(TurnContext turn) {
  /// The sweep may need a query for each key, during which the partition serves no calls.
  static final int PAGE_KEYS = 10;

  private static final long SWEEP_MICROS = Micros.of(Duration.ofMinutes(10));

  /// An alias that is in use is checked again after this fraction of its age, so that jobs which
  /// wait for months cause few sweeps.
  private static final int AGE_PER_SWEEP = 10;

  /// Few locations share the hash of one origin.
  private static final int LOCATIONS_MAX = 16;

  /// @param position where the existing job is, or has been
  public record Duplicate(String alias, ItemId origin, long position) {}

  /// Adds the aliases that the jobs do not have yet.
  public void add(List<Duplicate> duplicates, long createdAt) {
    Map<Long, String> own =
        turn.rows().aliases(duplicates.stream().map(Duplicate::position).toList());
    Map<KeyEntry, KeyEntry> wanted = new LinkedHashMap<>();
    for (Duplicate one : duplicates) {
      if (!one.alias.equals(own.get(one.position))) {
        KeyEntry alias = Aliases.key(new ItemAlias(one.alias, createdAt), one.origin);
        wanted.put(
            new AliasRecord.Extra(alias.hash()).encode(one.origin.toString(), one.alias), alias);
      }
    }
    Set<KeyHash> stored =
        read(Stream.concat(wanted.keySet().stream(), wanted.values().stream()).map(KeyEntry::hash))
            .keySet();
    Predicate<KeyEntry> isNew =
        key -> !stored.contains(key.hash()) && turn.changes().added(key.hash()) == null;
    wanted.forEach((extra, alias) -> {
      if (isNew.test(extra) && isNew.test(alias)) {
        turn.useJobFormat();
        turn.changes().addKey(extra);
        turn.changes().addKey(alias);
        sweepLater(createdAt);
      }
    });
  }

  /// Deletes the aliases in `page` whose jobs are gone, and returns their number. Must be called
  /// before the turn's commands.
  int deleteUnused(List<KeyEntry> page) {
    List<KeyEntry> extras = page.stream().filter(AliasRecord.Extra::is).toList();
    Map<KeyHash, AliasRecord> aliases = new HashMap<>();
    read(extras.stream().map(key -> AliasRecord.Extra.decode(key).alias()))
        .forEach((hash, key) -> aliases.put(hash, AliasRecord.decode(key)));
    Set<ItemId> gone =
        gone(aliases.values().stream().map(ExtraAliases::origin).distinct().toList());
    int deleted = 0;
    for (KeyEntry extra : extras) {
      KeyHash alias = AliasRecord.Extra.decode(extra).alias();
      AliasRecord record = aliases.get(alias);
      if (record != null && !gone.contains(origin(record))) {
        sweepLater(record.createdAt());
        continue;
      }
      turn.changes().removeKey(extra.hash());
      if (record != null) {
        turn.changes().removeKey(alias);
      }
      deleted++;
    }
    return deleted;
  }

  private static ItemId origin(AliasRecord record) {
    return new ItemId(record.second(), new PartitionKey(record.partition()), record.serial());
  }

  /// Returns the jobs that have no row at their origin, no kept row and no location.
  private Set<ItemId> gone(List<ItemId> origins) {
    if (!turn.memory().chains.locations.isDone()) {
      return Set.of();
    }
    Map<Long, ItemHead> unmoved =
        turn.rows().heads(origins.stream().map(ItemId::position).toList());
    List<List<ItemHead>> kept =
        turn.rows()
            .firsts(
                origins.stream()
                    .map(origin -> ChainRows.kept(origin.position()))
                    .map(dueAt -> new DueRange(new Due(dueAt, Long.MIN_VALUE), dueAt))
                    .toList(),
                1);
    return IntStream.range(0, origins.size())
        .filter(i -> kept.get(i).isEmpty())
        .mapToObj(origins::get)
        .filter(
            origin -> !unmoved.containsKey(origin.position()) && !hasLocation(origin.toString()))
        .collect(Collectors.toSet());
  }

  private boolean hasLocation(String origin) {
    KeyHash start = LocationRecord.start(origin).hash();
    return turn.rows().keysBetween(start, start.lastWithSameHigh(), LOCATIONS_MAX).stream()
        .anyMatch(key -> LocationRecord.isFor(origin, key));
  }

  private Map<KeyHash, KeyEntry> read(Stream<KeyHash> keys) {
    Set<KeyHash> hashes = keys.collect(Collectors.toSet());
    return hashes.isEmpty() ? Map.of() : turn.rows().keysFrom(KeyEntry.KEPT, hashes);
  }

  private void sweepLater(long createdAt) {
    long age = turn.now() + turn.memory().clockOffset - createdAt;
    turn.memory()
        .chains
        .extraAliases
        .watch(turn.now() + Math.max(SWEEP_MICROS, age / AGE_PER_SWEEP));
  }
}
