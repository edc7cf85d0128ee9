package io.querator.client.work;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.querator.client.GoDuration;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The validated settings of a worker, which [Worker.Builder] documents.
///
/// @param name the names of the worker's queues, for logs and threads
record WorkerSettings(
    String name,
    Handlers handlers,
    int concurrency,
    Batching batching,
    Polling polling,
    Patience patience,
    boolean stackTraces,
    boolean logLastFailures,
    @Nullable BiConsumer<Item<byte[]>, Ending> onSettled,
    Runnable onStopping) {

  /// @param size zero for a worker that handles single items
  record Batching(int size, Duration waitMax) {
    static final Batching NONE = new Batching(0, Duration.ZERO);

    boolean isOn() {
      return size > 0;
    }
  }

  /// @param byDefault the program has not asked for prefetching, so [PrefetchRule] applies
  /// @param handlersAttempts the lowest [AttemptLimit] of the handlers
  record Prefetching(int itemsMax, boolean byDefault, int handlersAttempts) {}

  record Polling(
      String clientId,
      Duration timeout,
      long maxItems,
      Prefetching prefetching,
      boolean stopWhenEmpty,
      boolean failWithoutQueue,
      Consumer<String> afterMissingQueue) {}

  /// The time limits of handlers.
  ///
  /// @param slotWait how long leased items wait for a slot before other workers get them
  record Patience(
      Duration grace, @Nullable Duration maxRuntime, Duration cancelTimeout, Duration slotWait) {
    private static final Duration WARN_AFTER = Duration.ofHours(1);

    /// After how long a handler is cancelled or, without a maximum run time, a warning is logged.
    Duration overdueAfter() {
      return requireNonNullElse(maxRuntime, WARN_AFTER);
    }

    /// Returns the outcome of an item whose handler was cancelled.
    Ending after(Cancellation reason) {
      return switch (reason) {
        case LEASE_LOST -> Ending.LOST;
        case STOPPING -> Ending.RELEASED;
        case MAX_RUNTIME ->
            Ending.retried(
                "the handler ran longer than " + GoDuration.format(requireNonNull(maxRuntime)));
      };
    }
  }
}
