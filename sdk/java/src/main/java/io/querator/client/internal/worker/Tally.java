package io.querator.client.internal.worker;

import static java.util.Objects.requireNonNull;

import io.querator.client.internal.base.Log;
import io.querator.client.internal.base.Throwables;
import io.querator.client.internal.transport.Queues;
import io.querator.client.work.Ending;
import io.querator.client.work.Item;
import io.querator.client.work.Summary;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;

/// Counts and logs the outcomes of a worker's items, and passes them to its listener. Owned by the
/// [WorkLoop].
public final class Tally {
  public static final Summary NONE = new Summary(0, 0, 0, 0, 0);

  private final Mailbox mailbox;
  private final WorkerSettings settings;
  private final LastFailures failures;

  /// The calls of the listener that a batch worker passes to another thread together.
  private final List<Runnable> untold = new ArrayList<>();

  /// Calls of the user's listeners that have not returned.
  private int telling;

  /// Read by any thread.
  private final AtomicReference<Summary> summary = new AtomicReference<>(NONE);

  Tally(Mailbox mailbox, Queues queues, WorkerSettings settings) {
    this.mailbox = mailbox;
    this.settings = settings;
    this.failures = new LastFailures(mailbox, queues);
  }

  void settled(Held held, Ending ending) {
    summary.set(plus(summary(), ending.kind()));
    if (settings.logLastFailures()) {
      failures.settled(held, ending);
    }
    BiConsumer<Item<byte[]>, Ending> listener = settings.onSettled();
    Item<byte[]> item = held.item;
    if (listener == null) {
      if (ending.kind() == Ending.Kind.REJECTED) {
        // Without a dead-letter queue, this log line is the only record of the item.
        Log.rejected(item, ending.error());
      }
    } else if (held.batch == null) {
      tell(() -> listener.accept(item, ending));
    } else {
      tellSoon(() -> listener.accept(item, ending));
    }
  }

  /// Calls a listener, on another thread because it may block.
  void tell(Runnable listener) {
    telling++;
    start(List.of(listener));
  }

  private void tellSoon(Runnable listener) {
    if (untold.isEmpty()) {
      mailbox.post(() -> {
        start(List.copyOf(untold));
        untold.clear();
      });
    }
    telling++;
    untold.add(listener);
  }

  private void start(List<Runnable> listeners) {
    mailbox.run(() -> {
      for (Runnable listener : listeners) {
        try {
          listener.run();
        } catch (Throwable e) {
          Log.listenerFailed(settings.name(), Throwables.normalize(e));
        }
      }
      return () -> telling -= listeners.size();
    });
  }

  int telling() {
    return telling;
  }

  boolean isDone() {
    return telling == 0 && failures.isDone();
  }

  /// Called by any thread.
  Summary summary() {
    return requireNonNull(summary.get());
  }

  static Summary plus(Summary sum, Ending.Kind kind) {
    return switch (kind) {
      case COMPLETED ->
          new Summary(
              sum.completed() + 1, sum.retried(), sum.released(), sum.rejected(), sum.lost());
      case RETRIED ->
          new Summary(
              sum.completed(), sum.retried() + 1, sum.released(), sum.rejected(), sum.lost());
      case RELEASED ->
          new Summary(
              sum.completed(), sum.retried(), sum.released() + 1, sum.rejected(), sum.lost());
      case REJECTED ->
          new Summary(
              sum.completed(), sum.retried(), sum.released(), sum.rejected() + 1, sum.lost());
      case LOST ->
          new Summary(
              sum.completed(), sum.retried(), sum.released(), sum.rejected(), sum.lost() + 1);
    };
  }
}
