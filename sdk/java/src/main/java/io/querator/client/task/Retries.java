package io.querator.client.task;

import io.querator.client.work.Handler;
import java.util.List;

/// How often, and after which exceptions, a task is retried.
///
/// @param maxAttempts zero stands for the queue's limit
/// @param types empty stands for all exceptions
record Retries(int maxAttempts, List<Class<? extends Throwable>> types) {
  static final Retries DEFAULT = new Retries(0, List.of());

  <P> Handler<P> applyTo(Handler<P> handler) {
    Handler<P> filtered = types.isEmpty() ? handler : Handler.retryingOn(types, handler);
    return maxAttempts == 0 ? filtered : Handler.withMaxAttempts(maxAttempts, filtered);
  }
}
