package io.querator.connectors.webhook;

import io.querator.client.work.Item;
import java.time.Duration;

/// Is told about the requests of push delivery, for metrics and traces. Called by many threads.
@FunctionalInterface
public interface PushObserver {
  /// Called when a request has ended.
  ///
  /// @param host the host and port of its URL
  /// @param result `2xx` to `5xx`, `timeout`, `connection` or `refused`
  void requested(Item<?> item, String host, String result, Duration took);

  default PushObserver andThen(PushObserver next) {
    return (item, host, result, took) -> {
      requested(item, host, result, took);
      next.requested(item, host, result, took);
    };
  }
}
