package io.querator.client.internal.worker;

import static io.querator.client.work.Internals.attemptOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.querator.client.internal.base.DroppedWork;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.base.TaskRules;
import io.querator.client.internal.base.Throwables;
import io.querator.client.internal.steps.Attempt;
import io.querator.client.internal.steps.SpringTransactions;
import io.querator.client.internal.steps.Unreadable;
import io.querator.client.internal.values.Payloads;
import io.querator.client.work.GiveBack;
import io.querator.client.work.Handler;
import io.querator.client.work.Internals;
import io.querator.client.work.Item;
import io.querator.client.work.Middleware;
import io.querator.client.work.Reject;
import io.querator.client.work.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Passes an item through the middleware to the handler for its queue and kind.
///
/// @param batchesByRoute the handlers of a batch worker, which has no others
/// @param middleware the outermost first
/// @param unknownKindDelay the delay with which an item without a handler is released
public record Handlers(
    Map<Route, Handler<byte[]>> byRoute,
    Map<Route, BatchRoute<?>> batchesByRoute,
    List<Middleware> middleware,
    Duration unknownKindDelay,
    TaskRules rules,
    BooleanSupplier inTransaction)
    implements Handler<byte[]> {

  public Handlers {
    byRoute = Map.copyOf(byRoute);
    batchesByRoute = Map.copyOf(batchesByRoute);
    middleware = List.copyOf(middleware);
    if (byRoute.isEmpty() && batchesByRoute.isEmpty()) {
      throw new IllegalStateException("a worker needs a handler; call handle() before build()");
    }
  }

  /// Returns the handlers of a batch worker with the default settings and one handler.
  public static Handlers of(BatchRoute<?> only) {
    return new Handlers(
        Map.of(),
        Map.of(new Route(null, null), only),
        List.of(),
        Unreadable.DELAY,
        TaskRules.NONE,
        SpringTransactions.IS_ACTIVE);
  }

  /// The items that a handler is for.
  ///
  /// @param queue null for every queue of the worker
  /// @param kind null for every kind
  public record Route(@Nullable String queue, @Nullable String kind) {
    @Override
    public String toString() {
      return (kind == null ? "all kinds" : "kind '" + kind + "'")
          + (queue == null ? "" : " of queue '" + queue + "'");
    }
  }

  /// The handler's type cannot be decoded from any payload, so the item is retried, not rejected.
  public static final class UnusableTypeException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    public UnusableTypeException(Class<?> type, Exception cause) {
      super("no payload can be read as " + type.getName() + ": " + cause.getMessage(), cause);
    }
  }

  public static <T> Handler<byte[]> decoding(Payloads.Decoder<T> decoder, Handler<T> handler) {
    DroppedWork.refuse(requireNonNull(handler, "handler"));
    return item ->
        handler.handle(Internals.withPayload(item, decode(decoder, item, () -> hasStarted(item))));
  }

  private static boolean hasStarted(Item<?> item) {
    Attempt attempt = attemptOf(item);
    return item.step() > 0
        || (attempt.leased.getHasCheckpoints() && attempt.workflow().unreadable().hasProgress());
  }

  /// @param started whether other code has already worked on the payload, which therefore is valid
  public static <T> T decode(
      Payloads.Decoder<T> decoder, Item<byte[]> item, BooleanSupplier started) {
    try {
      return requireNonNull(decoder.decode(item), "the payload is null");
    } catch (Verdict | UnusableTypeException e) {
      throw e;
    } catch (Exception e) {
      if (started.getAsBoolean()) {
        // A program with its own codec may not have Jackson.
        String problem =
            e.getClass().getName().startsWith("tools.jackson.")
                ? attemptOf(item).rules.json().fields.problem(e, new String(item.payload(), UTF_8))
                : "its codec throws " + e.getClass().getName();
        throw attemptOf(item).workflow().unreadable().report("the payload", problem);
      }
      throw new Reject("cannot decode the payload: " + Throwables.describe(e));
    }
  }

  /// Decodes the payload of an item in a batch, or throws what decides the item's outcome.
  ///
  /// @param decoder null if the item has no handler
  Object decode(Payloads.@Nullable Decoder<?> decoder, Item<byte[]> item) {
    if (decoder == null) {
      throw unknownKind(item);
    }
    return decode(decoder, item, () -> false);
  }

  @Override
  public void handle(Item<byte[]> item) throws Exception {
    attemptOf(item).rules = rules;
    attemptOf(item).inTransaction = inTransaction;
    try {
      attemptOf(item).supervise(() -> proceed(0, item));
    } finally {
      attemptOf(item).close();
    }
  }

  private void proceed(int index, Item<byte[]> item) throws Exception {
    if (index < middleware.size()) {
      middleware.get(index).around(item, () -> proceed(index + 1, item));
      return;
    }
    Handler<byte[]> handler = find(byRoute, item.queue(), item.kind());
    if (handler == null) {
      throw unknownKind(item);
    }
    // Middleware may call the handler again, which must not get the bytes that it has changed.
    Item<byte[]> own =
        middleware.isEmpty() ? item : Internals.withPayload(item, item.payload().clone());
    // Middleware sees a wait as a normal return, and not as an error.
    attemptOf(item).supervise(() -> handler.handle(own));
  }

  private Verdict unknownKind(Item<?> item) {
    Log.unknownKind(item);
    return new GiveBack(unknownKindDelay);
  }

  public boolean has(String queue, String kind) {
    return find(byRoute, queue, kind) != null || findBatch(queue, kind) != null;
  }

  public @Nullable BatchRoute<?> findBatch(String queue, String kind) {
    return find(batchesByRoute, queue, kind);
  }

  private static <H> @Nullable H find(Map<Route, H> handlers, String queue, String kind) {
    for (Route route :
        List.of(new Route(queue, kind), new Route(null, kind), new Route(queue, null))) {
      H handler = handlers.get(route);
      if (handler != null) {
        return handler;
      }
    }
    return handlers.get(new Route(null, null));
  }
}
