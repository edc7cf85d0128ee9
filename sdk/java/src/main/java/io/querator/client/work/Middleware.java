package io.querator.client.work;

import java.io.Serializable;

/// Wraps each call of a handler, on the handler's thread. Use it for logging context, timers and
/// error reporting. Throwing or catching an exception here has the same effect as in the [Handler].
@FunctionalInterface
public interface Middleware extends Serializable {
  /// @param item the item, whose payload has not been decoded yet
  void around(Item<byte[]> item, Next next) throws Exception;

  /// Runs the remaining middleware, decodes the payload and calls the handler.
  @FunctionalInterface
  interface Next {
    void proceed() throws Exception;
  }
}
