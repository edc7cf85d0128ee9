package io.querator.client.internal.worker;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The batches that are filling, and those that are due and wait for a slot. Owned by the
/// [WorkLoop].
final class BatchFilling {
  private static final long PAYLOAD_BYTES_MAX = 16 * 1024 * 1024;

  private final Mailbox mailbox;
  private final WorkerSettings settings;

  /// Oldest first.
  private final Map<Key, LeasedBatch> filling = new LinkedHashMap<>();

  private final PriorityQueue<LeasedBatch> due =
      new PriorityQueue<>(Comparator.comparingLong(batch -> batch.number));
  private long batches;

  /// @param route null for the items that have no handler
  private record Key(String queue, @Nullable BatchRoute<?> route) {}

  BatchFilling(Mailbox mailbox, WorkerSettings settings) {
    this.mailbox = mailbox;
    this.settings = settings;
  }

  /// Returns an empty batch that is not filled by this object.
  LeasedBatch newBatch(String queue, @Nullable BatchRoute<?> route) {
    return new LeasedBatch(queue, new BatchCalls(settings.handlers(), route), batches++);
  }

  /// Adds the items of one lease response. The items of a group stay in one batch, because batches
  /// run concurrently.
  ///
  /// @param begun is told about each new batch
  /// @return the items that do not fit into the batch of their group, and must be released
  List<Held> add(String queue, List<Held> answer, Consumer<LeasedBatch> begun) {
    List<Held> surplus = new ArrayList<>();
    Map<Group, Held> lasts = new HashMap<>();
    String kind = "";
    Key key = keyOf(queue, kind);
    for (Held held : answer) {
      if (!held.item.kind().equals(kind)) {
        kind = held.item.kind();
        key = keyOf(queue, kind);
      }
      Held before =
          held.item.group().isEmpty()
              ? null
              : lasts.put(new Group(held.item.tenant(), held.item.group()), held);
      LeasedBatch batch = filling.get(key);
      if (before != null) {
        if (batch == null || before.batch != batch) {
          surplus.add(held);
          continue;
        }
        before.follower = held;
      } else if (batch == null) {
        batch = begin(key);
        begun.accept(batch);
      }
      batch.add(held);
      if (batch.items().size() == settings.batching().size()
          || batch.payloadBytes >= PAYLOAD_BYTES_MAX) {
        makeDue(requireNonNull(filling.remove(key)));
      }
    }
    return surplus;
  }

  private Key keyOf(String queue, String kind) {
    return new Key(queue, settings.handlers().findBatch(queue, kind));
  }

  private LeasedBatch begin(Key key) {
    LeasedBatch batch = newBatch(key.queue(), key.route());
    batch.dueAt =
        key.route() == null ? mailbox.now() : mailbox.after(settings.batching().waitMax());
    filling.put(key, batch);
    return batch;
  }

  private void makeDue(LeasedBatch batch) {
    batch.dueAt = mailbox.now();
    due.add(batch);
  }

  /// Makes the batches due that have waited long enough.
  ///
  /// @param all whether to make all of them due, because no more items will be leased for now
  void turn(boolean all) {
    for (Iterator<LeasedBatch> batches = filling.values().iterator(); batches.hasNext(); ) {
      LeasedBatch batch = batches.next();
      if (all || mailbox.due(batch.dueAt)) {
        batches.remove();
        makeDue(batch);
      }
    }
  }

  /// Removes the oldest due batch, and returns null if there is none.
  @Nullable LeasedBatch takeDue() {
    return due.poll();
  }

  /// Removes the oldest filling batch, and returns null if there is none.
  @Nullable LeasedBatch takeFilling() {
    return filling.isEmpty() ? null : filling.remove(filling.keySet().iterator().next());
  }

  /// Removes the due batches that have waited too long for a slot.
  List<LeasedBatch> takeOverdue() {
    long waitNanos = settings.patience().slotWait().toNanos();
    List<LeasedBatch> overdue =
        due.stream().filter(batch -> mailbox.due(batch.dueAt + waitNanos)).toList();
    overdue.forEach(due::remove);
    return overdue;
  }

  void remove(LeasedBatch batch) {
    filling.values().remove(batch);
    due.remove(batch);
  }
}
