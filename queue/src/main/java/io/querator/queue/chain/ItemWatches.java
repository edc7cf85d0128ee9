package io.querator.queue.chain;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// The progress of leased items, and the calls that wait for an item to change. Neither is stored.
/// Owned by the partition loop.

public final class ItemWatches {
  private static final int PURGE_MIN = 64;

  private final Map<Long, String> progress = new HashMap<>();
  private final Map<Long, List<CompletableFuture<Boolean>>> watches = new HashMap<>();

  /// The watches whose items the current turn has changed.
  private final List<CompletableFuture<Boolean>> changed = new ArrayList<>();

  private int addedSincePurge;

  /// Returns the progress of the leased item at `position`, or an empty string.
  public String progress(long position) {
    return progress.getOrDefault(position, "");
  }

  public void progress(long position, String text) {
    if (!text.isEmpty() && !text.equals(progress.put(position, text))) {
      changed(position);
    }
  }

  public void leaseEnded(long position) {
    if (!progress.isEmpty()) {
      progress.remove(position);
    }
    changed(position);
  }

  public void leasesCleared() {
    progress.clear();
  }

  /// Returns a future that completes after the next change of the row at `position`, or when the
  /// partition is reloaded or closed. A caller that stops waiting must complete the future.
  public CompletableFuture<Boolean> watch(long position) {
    if (++addedSincePurge > Math.max(PURGE_MIN, watches.size() / 2)) {
      addedSincePurge = 0;
      watches.values().forEach(futures -> futures.removeIf(CompletableFuture::isDone));
      watches.values().removeIf(List::isEmpty);
    }
    CompletableFuture<Boolean> future = new CompletableFuture<>();
    watches.computeIfAbsent(position, _ -> new ArrayList<>(1)).add(future);
    return future;
  }

  public void changed(long position) {
    List<CompletableFuture<Boolean>> futures = watches.isEmpty() ? null : watches.remove(position);
    if (futures != null) {
      changed.addAll(futures);
    }
  }

  public void allChanged() {
    watches.values().forEach(changed::addAll);
    watches.clear();
  }

  /// Completes the watches of the changed items. Must be called after the commit.
  public void signal() {
    if (!changed.isEmpty()) {
      changed.forEach(future -> future.complete(true));
      changed.clear();
    }
  }
}
