package io.querator.client.work;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Leads an item through the middleware to the handler of its kind.
///
/// @param others for items of a kind that is not in `byKind`
/// @param middleware the outermost first
record Handlers(
    Map<String, Handler<byte[]>> byKind,
    @Nullable Handler<byte[]> others,
    List<Middleware> middleware)
    implements Handler<byte[]> {
  Handlers {
    byKind = Map.copyOf(byKind);
    middleware = List.copyOf(middleware);
    if (byKind.isEmpty() && others == null) {
      throw new IllegalStateException("a worker needs a handler; call handle() before build()");
    }
  }

  /// No payload could be read as the type, so that the item is retried, not rejected.
  static final class UnusableTypeException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    UnusableTypeException(Class<?> type, Exception cause) {
      super("no payload can be read as " + type.getName() + ": " + cause.getMessage(), cause);
    }
  }

  static <T> Handler<byte[]> decoding(Codec<T> codec, Handler<T> handler) {
    requireNonNull(codec, "codec");
    requireNonNull(handler, "handler");
    return item -> handler.handle(item.with(decode(codec, item)));
  }

  private static <T> T decode(Codec<T> codec, Item<byte[]> item) {
    try {
      return requireNonNull(codec.decode(item.payload()), "the payload is null");
    } catch (Verdict | UnusableTypeException e) {
      throw e;
    } catch (Exception e) {
      throw new Reject("cannot decode the payload: " + e);
    }
  }

  @Override
  public void handle(Item<byte[]> item) throws Exception {
    proceed(0, item);
  }

  private void proceed(int index, Item<byte[]> item) throws Exception {
    if (index < middleware.size()) {
      middleware.get(index).around(item, () -> proceed(index + 1, item));
      return;
    }
    Handler<byte[]> handler = byKind.getOrDefault(item.kind(), others);
    if (handler == null) {
      // Retried, since a newer worker may know the kind.
      Log.warn("no handler for the item's kind", item);
      throw new RetryLater("no handler for kind '" + item.kind() + "'");
    }
    handler.handle(item);
  }
}
