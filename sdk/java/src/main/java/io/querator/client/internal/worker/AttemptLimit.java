package io.querator.client.internal.worker;

import io.querator.client.work.Handler;
import io.querator.client.work.Item;

/// A handler that gives an item no more than this many attempts. The worker needs to know that, so
/// that it does not prefetch items which have no attempts to spare.
public record AttemptLimit<T>(int attempts, Handler<T> handler) implements Handler<T> {
  public static final int NONE = Integer.MAX_VALUE;

  public static int of(Handler<?> handler) {
    return handler instanceof AttemptLimit<?> limit ? limit.attempts() : NONE;
  }

  @Override
  public void handle(Item<T> item) throws Exception {
    handler.handle(item);
  }
}
