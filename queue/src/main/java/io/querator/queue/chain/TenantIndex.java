package io.querator.queue.chain;

import static java.util.Objects.requireNonNull;

import io.querator.queue.InspectCommand;
import io.querator.queue.change.TurnChanges;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.job.JobPhase;
import io.querator.storage.state.ChainSummary;
import io.querator.storage.state.KeptTenantRecord;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Maintains the [KeptTenantRecord]s of a partition. A record is written and deleted in the same
/// commit as its kept row, and a row without a tenant has none. Owned by the partition loop.
///
/// Kept rows may have been written and deleted before this index existed. In that case, a *repair*
/// deletes the records whose rows are gone, and then adds the missing ones, a page in each turn. It
/// starts only when a job with a tenant is kept or a search asks for a tenant, so a queue without
/// tenants reads nothing for it.
public final class TenantIndex {
  /// No row has a lower position number.
  private static final long FIRST_NUMBER = 1;

  /// Bounds the memory, because a row can have a result of 64 KiB.
  private static final int PAGE_ROWS = 250;

  private static final int PAGE_KEYS = 1_000;

  /// The pause between two pages, which leaves most of the loop's time to other work.
  private static final long PAUSE_MICROS = 10_000;

  private final PartitionMemory memory;
  private long from = FIRST_NUMBER;
  private boolean hasKeys;
  private boolean isRequested;

  /// The last key that the repair has checked, or null if it has checked all.
  private @Nullable KeyEntry checkedKey = KeyKind.KEPT_TENANT.start();

  private long nextRow = FIRST_NUMBER;
  private long notBefore = Long.MIN_VALUE;

  TenantIndex(PartitionMemory memory) {
    this.memory = memory;
  }

  void load(ChainSummary summary) {
    from = summary.indexedFrom();
    hasKeys = summary.tenantKeys();
  }

  /// See [ChainSummary#indexedFrom].
  long from() {
    return from;
  }

  boolean hasKeys() {
    return hasKeys;
  }

  /// Answers [InspectCommand.KeptRows].
  public InspectCommand.KeptRange describe(boolean forTenant) {
    isRequested |= forTenant;
    long first = firstKept();
    return new InspectCommand.KeptRange(first, memory.chains.lastKept, Math.max(first, from));
  }

  /// No kept row has a lower position number. [RetainedJobs] stay after the sweep has passed them.
  private long firstKept() {
    ChainMemory chains = memory.chains;
    if (chains.kept == 0) {
      return chains.lastKept + 1;
    }
    return memory.checkpoints.usesLoopAndHandlerFormat()
        ? FIRST_NUMBER
        : Math.max(FIRST_NUMBER, chains.keptFrom);
  }

  /// Adds the record for a kept row, if the row or one of its ancestors has a tenant.
  void add(long position, long placedAt, ItemExtra kept, TurnChanges changes) {
    if (!KeptTenantRecord.tenantOf(kept).isEmpty()) {
      hasKeys = true;
      changes.addKey(key(position, placedAt, kept));
    }
  }

  private static KeyEntry key(long position, long placedAt, ItemExtra kept) {
    return new KeptTenantRecord(Position.number(position), placedAt)
        .encode(
            KeptTenantRecord.tenantOf(kept), JobPhase.ended(requireNonNull(kept.chain().ending())));
  }

  /// Deletes the record of a kept row that this turn deletes.
  void remove(ItemHead row, String tenant, ItemChain.@Nullable Ending ending, TurnChanges changes) {
    if (hasKeys && !tenant.isEmpty() && ending != null) {
      changes.removeKey(
          KeptTenantRecord.hash(tenant, JobPhase.ended(ending), Position.number(row.position())));
    }
  }

  /// Starts a repair, because this turn deletes a kept row whose tenant cannot be read.
  void removeUnknown() {
    if (hasKeys) {
      from = Math.max(from, memory.chains.lastKept + 1);
      checkedKey = KeyKind.KEPT_TENANT.start();
      nextRow = FIRST_NUMBER;
    }
  }

  /// The repair waits while a kept row is damaged, because it could not read that row's tenant.
  public long nextStep() {
    boolean isDue =
        from > FIRST_NUMBER
            && (hasKeys || isRequested)
            && memory.damage.heads().noneMatch(ItemHead::isKept);
    return isDue ? notBefore : Long.MAX_VALUE;
  }

  /// Repairs one page, and blocks. This must precede everything that deletes kept rows in this
  /// turn.
  public void step(PartitionStore store, TurnContext turn) {
    if (checkedKey != null) {
      removeOrphans(turn.rows().keysAfter(checkedKey, PAGE_KEYS), store, turn.changes());
    } else {
      addMissing(store, turn);
    }
    notBefore = turn.now() + PAUSE_MICROS;
  }

  private void removeOrphans(List<KeyEntry> page, PartitionStore store, TurnChanges changes) {
    checkedKey = page.size() < PAGE_KEYS ? null : page.getLast();
    Map<Long, KeyHash> orphans = new TreeMap<>();
    page.stream()
        .filter(KeptTenantRecord::is)
        .forEach(key ->
            orphans.put(Position.notReady(KeptTenantRecord.decode(key).number()), key.hash()));
    if (!orphans.isEmpty()) {
      hasKeys = true;
      long[] positions = orphans.keySet().stream().mapToLong(Long::longValue).toArray();
      store.heads(memory.opened(), positions).forEach(row -> orphans.remove(row.position()));
      orphans.values().forEach(changes::removeKey);
    }
  }

  private void addMissing(PartitionStore store, TurnContext turn) {
    long first = Math.max(nextRow, firstKept());
    List<ItemHead> page =
        first >= from
            ? List.of()
            : store.heads(
                memory.opened(),
                new PositionRange(Position.notReady(first), Position.notReady(from - 1)),
                PAGE_ROWS);
    Map<KeyHash, KeyEntry> missing = new LinkedHashMap<>();
    turn.chain()
        .withExtras(
            page.stream().filter(ItemHead::isKept).toList(),
            (row, extra) -> {
              if (!KeptTenantRecord.tenantOf(extra).isEmpty() && extra.chain().ending() != null) {
                KeyEntry key = key(row.position(), row.placedAt(), extra);
                missing.put(key.hash(), key);
              }
            });
    if (!missing.isEmpty()) {
      hasKeys = true;
      missing.keySet().removeAll(turn.rows().keysFrom(KeyEntry.KEPT, missing.keySet()).keySet());
      missing.values().forEach(turn.changes()::addKey);
    }
    if (page.size() < PAGE_ROWS) {
      from = FIRST_NUMBER;
    } else {
      nextRow = Position.number(page.getLast().position()) + 1;
    }
  }
}
