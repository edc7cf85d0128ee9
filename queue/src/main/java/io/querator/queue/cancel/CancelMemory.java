package io.querator.queue.cancel;

import io.querator.queue.memory.CacheShare;
import io.querator.queue.memory.PartitionMemory;
import io.querator.storage.PartitionStore;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.cancel.CancelMark;
import io.querator.storage.state.cancel.Tombstone;
import java.util.List;
import java.util.function.Consumer;

/// What a partition remembers about cancelled jobs. Owned by the partition loop.
public final class CancelMemory {
  /// A record can have 128 KiB, so they are read in small pages.
  static final int PAGE_RECORDS = 32;

  /// The most records of one kind that a turn deletes.
  static final int DELETES_MAX = 500;

  public final CancelledLeases leases;
  public final Tombstones tombstones;
  public final OutgoingCancellations outgoing = new OutgoingCancellations();
  public final CancelledJobs jobs = new CancelledJobs();
  private final PartitionMemory memory;

  public CancelMemory(PartitionMemory memory) {
    this.memory = memory;
    CacheShare share = memory.share();
    leases = new CancelledLeases(share);
    tombstones = new Tombstones(share);
  }

  /// Reads the stored state, after the leases have been loaded. Blocks.
  public void load(PartitionStore store) {
    if (!memory.usesJobFormat()) {
      return;
    }
    forEach(
        store,
        StateKind.CANCEL_MARK,
        entry -> leases.add(CancelMark.decode(entry), memory.leases::holds));
    forEach(store, StateKind.TOMBSTONE, entry -> tombstones.add(Tombstone.decode(entry)));
    if (OutgoingCancellations.exist(store, memory.opened())) {
      outgoing.added();
    }
    jobs.search(memory.turnBegan());
  }

  private void forEach(PartitionStore store, StateKind kind, Consumer<StateEntry> action) {
    List<StateEntry> page = List.of();
    do {
      String after = page.isEmpty() ? "" : page.getLast().key().name();
      page = store.state(memory.opened(), kind, after, PAGE_RECORDS);
      page.forEach(action);
    } while (page.size() == PAGE_RECORDS);
  }
}
