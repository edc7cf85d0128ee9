package io.querator.client.internal.worker;

import static io.querator.client.work.Internals.attemptOf;
import static java.util.Objects.requireNonNull;

import io.querator.client.internal.base.Endings;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.transport.Queues;
import io.querator.client.message.QueueExtendedItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.work.Ending;
import io.querator.client.work.Item;
import io.querator.client.work.Summary;
import io.querator.client.work.Verdict;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The items that a batch worker has leased. It moves each batch from filling to a slot, and frees
/// that slot when the handler has ended and the outcomes are reported. Owned by the [WorkLoop].
///
/// The work of a turn grows with the number of batches, and not with the number of items.
final class BatchLoop implements Holder {
  private final Mailbox mailbox;
  private final WorkerSettings settings;
  private final Tally tally;
  private final BatchFilling filling;
  private final RunningBatches running;
  private final BatchRecovery recovery;
  private final Holds holds;

  /// The batches that are not done, or whose handler has not returned.
  private final Set<LeasedBatch> batches = new LinkedHashSet<>();

  /// An isolated item that waits for the other lease calls to end. No batch runs meanwhile.
  private @Nullable LeasedBatch isolated;

  /// The queue that has returned suspects since the last turn.
  private @Nullable String suspectQueue;

  /// The items whose job or group is in a running call, oldest first.
  private final Deque<LeasedBatch> refused = new ArrayDeque<>();

  private final List<LeasedBatch> unreported = new ArrayList<>();
  private final Set<String> passedOver = new LinkedHashSet<>();
  private int slotsTaken;

  /// Items that are not settled.
  private int held;

  /// Those among them that the worker only holds until it has returned them.
  private int returning;

  private long uncounted;

  BatchLoop(Mailbox mailbox, Queues queues, WorkerSettings settings, Tally tally) {
    this.mailbox = mailbox;
    this.settings = settings;
    this.tally = tally;
    this.filling = new BatchFilling(mailbox, settings);
    this.running = new RunningBatches(mailbox, queues, settings, this);
    this.recovery = new BatchRecovery(mailbox);
    this.holds = new Holds(mailbox);
  }

  Holds holds() {
    return holds;
  }

  private int itemsMax() {
    return settings.concurrency() * settings.batching().size();
  }

  private boolean hasFreeSlot() {
    return slotsTaken < settings.concurrency();
  }

  @Override
  public int room() {
    return hasFreeSlot() ? itemsMax() - held - Math.max(0, tally.telling() - itemsMax()) : 0;
  }

  @Override
  public void take(Polls.Order order, QueueLeaseResponse answer, boolean wanted) {
    String queue = order.source().calls.queue();
    List<Held> arrived = Held.allOf(order, answer, mailbox);
    for (int i = 0; i < arrived.size(); i++) {
      arrived.get(i).sent = answer.getItems(i).getBytes();
    }
    held += arrived.size();
    if (!wanted || isolated != null || arrived.stream().anyMatch(holds::cover)) {
      release(queue, arrived);
      return;
    }
    List<Held> blocked = new ArrayList<>();
    List<Held> accepted = new ArrayList<>(arrived.size());
    for (Held one : arrived) {
      (running.blocks(one) ? blocked : accepted).add(one);
    }
    if (!accepted.isEmpty()) {
      accept(queue, accepted);
    }
    if (!blocked.isEmpty()) {
      LeasedBatch batch = batchOf(queue, null, blocked);
      batch.dueAt = mailbox.after(Exclusive.REFUSAL_DELAY);
      refused.add(batch);
    }
  }

  /// An isolated item is the only item of its response. It must not wait for other batches, because
  /// their crash would cost it an attempt. It is still isolated after a release.
  private void accept(String queue, List<Held> items) {
    if (recovery.arrived(items)) {
      suspectQueue = queue;
    }
    Item<byte[]> first = items.get(0).item;
    if (!attemptOf(first).leased.getIsolated()) {
      release(queue, filling.add(queue, items, batches::add));
    } else if (hasFreeSlot() && batches.stream().allMatch(b -> b.ended || refused.contains(b))) {
      isolated = batchOf(queue, settings.handlers().findBatch(queue, first.kind()), items);
    } else {
      release(queue, items);
    }
  }

  private LeasedBatch batchOf(String queue, @Nullable BatchRoute<?> route, List<Held> items) {
    LeasedBatch batch = filling.newBatch(queue, route);
    items.forEach(batch::add);
    batches.add(batch);
    return batch;
  }

  private void release(String queue, List<Held> items) {
    if (!items.isEmpty()) {
      end(batchOf(queue, null, items));
    }
  }

  @Override
  public void turn(Polls polls) {
    running.turn();
    while (!refused.isEmpty() && mailbox.due(refused.element().dueAt)) {
      LeasedBatch batch = refused.element();
      batch.items().forEach(one -> BatchCalls.leaveOut(one, running.refuse(one)));
      end(batch);
    }
    filling.turn(isIsolating() || polls.isExhausted());
    if (suspectQueue != null) {
      polls.focusOn(suspectQueue);
      suspectQueue = null;
    }
    // A lease call may bring an isolated item, and a release may still be returning one.
    if (!recovery.pauses() || (polls.isQuiet() && returning == 0)) {
      startBatches();
    }
    for (LeasedBatch batch : filling.takeOverdue()) {
      passedOver.add(batch.queue);
      end(batch);
    }
    if (recovery.pauses() && polls.isQuiet()) {
      startIsolatedOrResume();
    }
  }

  private void startBatches() {
    while (hasFreeSlot()) {
      LeasedBatch batch = filling.takeDue();
      if (batch == null && held - returning >= itemsMax()) {
        // No batch could fill any further.
        batch = filling.takeFilling();
      }
      if (batch == null) {
        return;
      }
      start(batch);
    }
  }

  private void startIsolatedOrResume() {
    LeasedBatch alone = isolated;
    if (!batches.stream().allMatch(batch -> batch.isDone() || batch.equals(alone))) {
      return;
    }
    if (alone == null) {
      recovery.resume();
    } else {
      isolated = null;
      start(alone);
    }
  }

  private void start(LeasedBatch batch) {
    batch.started = true;
    slotsTaken++;
    running.proceed(batch);
  }

  boolean mayStart(Held one) {
    return mailbox.now() < one.leaseEndsAt && !holds.cover(one);
  }

  /// Records the holds that a call has asked for, and releases the waiting batches that they cover.
  void beginHolds(List<Held> items) {
    boolean begun = false;
    for (Held one : items) {
      begun |= one.outcome != null && holds.begin(one, one.outcome);
    }
    if (begun) {
      batches.stream()
          .filter(batch -> !batch.started && batch.items().stream().anyMatch(holds::cover))
          .toList()
          .forEach(this::end);
    }
  }

  /// Gives all items of a batch their endings. Those that have no outcome are released.
  void end(LeasedBatch batch) {
    if (batch.ended) {
      return;
    }
    batch.ended = true;
    batch.calls.conclude();
    if (batch.equals(isolated)) {
      isolated = null;
    }
    if (!batch.started) {
      filling.remove(batch);
      refused.remove(batch);
      returning += batch.unsettled;
    }
    unreported.add(batch);
    if (batch.isDone()) {
      reported(batch);
    }
  }

  /// Returns the batches that have ended since the last call.
  List<LeasedBatch> takeEnded() {
    List<LeasedBatch> ended = List.copyOf(unreported);
    unreported.clear();
    return ended;
  }

  @Override
  public void leaseReported(Held one, QueueExtendedItem report) {
    // An item that has an ending is not lost: its settlement may have overtaken the call.
    if (one.ending != null || one.settled) {
      return;
    }
    if (report.getCancelled()) {
      attemptOf(one.item).cancelMessage = report.getCancelMessage();
      BatchCalls.leaveOut(one, Endings.RELEASED);
      running.withdraw(one);
    } else if (report.getLost()) {
      lose(one);
    }
  }

  @Override
  public void leaseRanOut(Held one) {
    LeasedBatch batch = requireNonNull(one.batch);
    if (!batch.started) {
      end(batch);
    } else if (one.handler != null || (one.outcome != null && !one.dropped)) {
      lose(one);
    } else {
      BatchCalls.giveBack(one);
    }
  }

  @Override
  public void lose(Held one) {
    if (!one.settled) {
      Log.lost(one.item);
      BatchCalls.leaveOut(one, Endings.LOST);
      settle(one, Endings.LOST);
      running.withdraw(one);
    }
  }

  @Override
  public void settle(Held one, Ending ending) {
    if (one.settled) {
      return;
    }
    LeasedBatch batch = requireNonNull(one.batch);
    one.settled = true;
    holds.settled(one);
    held--;
    returning -= batch.ended && !batch.started ? 1 : 0;
    uncounted += ending.kind() == Ending.Kind.RELEASED && (one.dropped || !batch.started) ? 1 : 0;
    batch.unsettled--;
    batch.settled = Tally.plus(batch.settled, ending.kind());
    if (ending.kind() == Ending.Kind.RETRIED
        && one.thrown != null
        && !(one.thrown instanceof Verdict)
        && !batch.calls.log.hasTraced(one.thrown)) {
      Log.failedInBatch(one.item, ending);
    }
    tally.settled(one, ending);
    if (batch.isDone()) {
      reported(batch);
    } else if (batch.unsettled == 0 && !batch.started) {
      end(batch);
    }
  }

  private void reported(LeasedBatch batch) {
    Summary counts = batch.settled;
    if (counts.retried() + counts.rejected() + counts.lost() > 0) {
      Log.batchFailures(batch.queue, batch.items().size(), batch.calls.calls(), counts);
    }
    retireIfDone(batch);
  }

  void retireIfDone(LeasedBatch batch) {
    if (batch.isDone() && !batch.inCall && batches.remove(batch) && batch.started) {
      slotsTaken--;
    }
  }

  @Override
  public void stop() {
    if (isolated != null) {
      end(isolated);
    }
  }

  @Override
  public void cancelAll() {
    running.cancelAll();
    batches.stream().filter(batch -> !batch.started).toList().forEach(this::end);
  }

  @Override
  public List<Held> unsettled() {
    List<Held> unsettled = new ArrayList<>(held);
    batches.forEach(batch -> unsettled.addAll(batch.items()));
    unsettled.removeIf(one -> one.settled);
    return unsettled;
  }

  @Override
  public Set<String> passedOver() {
    return passedOver;
  }

  @Override
  public long uncounted() {
    return uncounted;
  }

  @Override
  public boolean isIsolating() {
    return recovery.pauses();
  }

  @Override
  public boolean isStuck() {
    return running.areAllStuck();
  }

  @Override
  public boolean isDone() {
    return batches.stream().allMatch(LeasedBatch::isDone);
  }
}
