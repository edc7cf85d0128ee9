package io.querator.client.internal.worker;

import static java.util.Objects.requireNonNull;

import io.querator.client.internal.base.DroppedWork;
import io.querator.client.internal.values.Payloads;
import io.querator.client.work.BatchHandler;
import io.querator.client.work.Internals;
import io.querator.client.work.Item;
import java.util.ArrayList;
import java.util.List;

/// A batch handler, and the decoder of its payloads. Compared by identity, because the items of
/// each instance form batches of their own. Several kinds can have the same instance.
public final class BatchRoute<T> {
  final Payloads.Decoder<T> decoder;
  private final BatchHandler<T> handler;

  public BatchRoute(Payloads.Decoder<T> decoder, BatchHandler<T> handler) {
    this.decoder = decoder;
    this.handler = requireNonNull(handler, "handler");
    DroppedWork.refuse(handler);
  }

  /// Calls the handler with a list and payloads of its own, which it may change.
  @SuppressWarnings("unchecked") // This route's decoder has produced the payloads.
  void handle(List<Held> items) throws Exception {
    List<Item<T>> decoded = new ArrayList<>(items.size());
    for (Held held : items) {
      decoded.add(Internals.withPayload(held.item, (T) requireNonNull(held.decoded)));
      held.decoded = null;
    }
    handler.handle(decoded);
  }
}
