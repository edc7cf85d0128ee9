package io.querator.client.work;

import java.time.Duration;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// What [Worker.Builder] has collected and checked; its methods say what each means.
///
/// @param name the names of its queues, for logs and threads
record WorkerSettings(
    String name,
    Handlers handlers,
    int concurrency,
    Polling polling,
    Patience patience,
    boolean stackTraces,
    @Nullable BiConsumer<Item<byte[]>, Ending> onSettled,
    Runnable onStopping) {

  /// How items are asked for.
  record Polling(
      String clientId,
      Duration timeout,
      long maxItems,
      int prefetch,
      boolean stopWhenEmpty,
      boolean failWithoutQueue) {}

  /// How long handlers are waited for.
  record Patience(Duration grace, @Nullable Duration maxRuntime, Duration cancelTimeout) {}
}
