package io.querator.queue.loop;

import io.querator.queue.PartitionLimits;
import io.querator.storage.alarm.Alarm;
import io.querator.storage.alarm.Alarms;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The inbox of a partition loop. It holds commands, bounded by item count and size, and the
/// results of background tasks, of which there is at most one per kind of task.
///
/// Most commands trigger a turn at once. A command that [io.querator.queue.Command#gathers] waits
/// up to 50 ms, so that it can share a commit with others.
///
/// Any thread may add to the mailbox, and only the loop takes from it. The lock is never held
/// during I/O.
public final class Mailbox {
  private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /// Commands do not wait to share a commit if the loop's next timer is due within this time. That
  /// timer could expire the lease that a waiting command wants to extend.
  static final long SOON_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition arrived = lock.newCondition();
  private final PartitionLimits limits;
  private final long gatherNanos;
  private final ArrayDeque<Submission<?>> commands = new ArrayDeque<>();
  private final ArrayDeque<LoopMessage.Sent> messages = new ArrayDeque<>();
  private long waitingItems;
  private long waitingBytes;
  private boolean signalled;

  /// Whether the mailbox has a command that must be executed at once.
  private boolean urgent;

  /// The timer that triggers a turn for the commands that wait to share a commit.
  private @Nullable Alarm gathered;

  public Mailbox(PartitionLimits limits) {
    this(limits, GATHER_NANOS);
  }

  /// @param gatherNanos the longest time that a command waits to share a commit
  public Mailbox(PartitionLimits limits, long gatherNanos) {
    this.limits = limits;
    this.gatherNanos = gatherNanos;
  }

  /// The input of one turn.
  record Mail(List<LoopMessage.Sent> messages, List<Submission<?>> commands) {}

  /// Adds a command that is to be executed at once.
  ///
  /// @return false if the mailbox is full
  public boolean offer(Submission<?> submission) {
    return offer(submission, false);
  }

  /// Adds a command.
  ///
  /// @param gathers whether the command may wait to share a commit
  /// @return false if the mailbox is full
  public boolean offer(Submission<?> submission, boolean gathers) {
    lock.lock();
    try {
      boolean full =
          waitingItems + submission.items > limits.mailboxItems()
              || waitingBytes + submission.bytes > limits.mailboxSize().bytes();
      if (full && !commands.isEmpty()) {
        return false;
      }
      waitingItems += submission.items;
      waitingBytes += submission.bytes;
      urgent |= !gathers;
      if (gathers && commands.isEmpty()) {
        gathered = Alarms.set(this::signal, gatherNanos);
      }
      commands.add(submission);
      if (!gathers || commands.size() == 1) { // Otherwise the loop was already woken.
        arrived.signal();
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Runs `offers`, which must not block. The loop takes none of their commands until all are
  /// added.
  public void together(Runnable offers) {
    lock.lock();
    try {
      offers.run();
    } finally {
      lock.unlock();
    }
  }

  /// Withdraws a command and drops its items, whose memory the caller is about to release.
  ///
  /// @return false if the loop has already taken the command
  public boolean withdraw(Submission<?> submission) {
    if (!submission.withdraw()) {
      return false;
    }
    lock.lock();
    try {
      if (commands.remove(submission)) {
        waitingItems -= submission.items;
        waitingBytes -= submission.bytes;
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Adds the result of a background task. Never fails, even if the mailbox is full.
  void post(LoopMessage.Sent message) {
    lock.lock();
    try {
      messages.add(message);
      arrived.signal();
    } finally {
      lock.unlock();
    }
  }

  /// Requests a turn, even if the mailbox is empty.
  public void signal() {
    lock.lock();
    try {
      signalled = true;
      arrived.signal();
    } finally {
      lock.unlock();
    }
  }

  /// Returns the number of items in the waiting commands.
  public long depth() {
    lock.lock();
    try {
      return waitingItems;
    } finally {
      lock.unlock();
    }
  }

  public boolean hasCommands() {
    lock.lock();
    try {
      return !commands.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /// Blocks until a turn is needed or `waitNanos` have passed.
  public void await(long waitNanos) throws InterruptedException {
    long begun = System.nanoTime();
    Alarm limit = null;
    lock.lock();
    try {
      while (!wantsTurn(waitNanos - (System.nanoTime() - begun))
          && waitNanos > 0
          && (limit == null || !limit.hasRung())) {
        if (limit == null && waitNanos != Long.MAX_VALUE) {
          limit = Alarms.set(this::wakeLoop, waitNanos);
        }
        arrived.await();
      }
    } finally {
      lock.unlock();
      cancel(limit);
    }
  }

  /// Whether a turn should start now.
  ///
  /// @param rest nanoseconds until the loop's next timer is due
  boolean wantsTurn(long rest) {
    boolean soon = rest < SOON_NANOS && !commands.isEmpty();
    return urgent || soon || signalled || !messages.isEmpty();
  }

  private void wakeLoop() {
    lock.lock();
    try {
      arrived.signal();
    } finally {
      lock.unlock();
    }
  }

  private static void cancel(@Nullable Alarm limit) {
    if (limit != null) {
      Alarms.cancel(limit);
    }
  }

  /// Takes all messages and as many commands as fit into a turn, at least one.
  Mail take() {
    lock.lock();
    try {
      signalled = false;
      List<LoopMessage.Sent> takenMessages = new ArrayList<>(messages);
      messages.clear();
      List<Submission<?>> taken = new ArrayList<>(Math.min(commands.size(), 64));
      long items = 0;
      long bytes = 0;
      while (!commands.isEmpty()) {
        Submission<?> next = commands.peekFirst();
        items += next.items;
        bytes += next.bytes;
        boolean fits = items <= limits.turnItems() && bytes <= limits.turnSize().bytes();
        if (!fits && !taken.isEmpty()) {
          break;
        }
        waitingItems -= next.items;
        waitingBytes -= next.bytes;
        taken.add(commands.removeFirst());
      }
      stopGathering(!commands.isEmpty());
      return new Mail(takenMessages, taken);
    } finally {
      lock.unlock();
    }
  }

  /// Takes every command.
  List<Submission<?>> takeAll() {
    lock.lock();
    try {
      List<Submission<?>> all = List.copyOf(commands);
      commands.clear();
      stopGathering(false);
      waitingItems = 0;
      waitingBytes = 0;
      return all;
    } finally {
      lock.unlock();
    }
  }

  /// Cancels the gathering timer after commands have been taken.
  private void stopGathering(boolean moreWaits) {
    urgent = moreWaits;
    cancel(gathered);
    gathered = null;
  }
}
