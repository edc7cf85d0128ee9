package io.querator.client.internal.worker;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.querator.client.GoDuration;
import io.querator.client.internal.base.Endings;
import io.querator.client.work.Cancellation;
import io.querator.client.work.Ending;
import io.querator.client.work.Item;
import io.querator.client.work.Worker;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The validated settings of a worker, which [Worker.Builder] documents.
///
/// @param name the names of the worker's queues, for logs and threads
public record WorkerSettings(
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
  public record Batching(int size, Duration waitMax) {
    public static final Batching NONE = new Batching(0, Duration.ZERO);

    public boolean isOn() {
      return size > 0;
    }
  }

  /// @param byDefault the program has not asked for prefetching, so [PrefetchRule] applies
  /// @param handlersAttempts the lowest [AttemptLimit] of the handlers
  public record Prefetching(int itemsMax, boolean byDefault, int handlersAttempts) {}

  public record Polling(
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
  public record Patience(
      Duration grace, @Nullable Duration maxRuntime, Duration cancelTimeout, Duration slotWait) {
    private static final Duration WARN_AFTER = Duration.ofHours(1);

    /// After how long a handler is cancelled or, without a maximum run time, a warning is logged.
    Duration overdueAfter() {
      return requireNonNullElse(maxRuntime, WARN_AFTER);
    }

    /// Returns the outcome of an item whose handler was cancelled.
    Ending after(Cancellation reason) {
      return switch (reason) {
        case LEASE_LOST -> Endings.LOST;
        case STOPPING -> Endings.RELEASED;
        case MAX_RUNTIME ->
            Endings.retried(
                "the handler ran longer than " + GoDuration.format(requireNonNull(maxRuntime)));
      };
    }
  }
}
