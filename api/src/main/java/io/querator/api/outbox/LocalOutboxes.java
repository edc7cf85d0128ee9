package io.querator.api.outbox;

import io.querator.client.message.Outbox;
import java.time.Duration;
import java.util.List;

/// The outboxes in this node's settings. Implementations are thread-safe.
public interface LocalOutboxes {
  /// For a node without outboxes.
  LocalOutboxes NONE =
      new LocalOutboxes() {
        @Override
        public List<Outbox> statuses() {
          return List.of();
        }

        @Override
        public void awaitRows(String namespace, String queue, Duration timeout) {}
      };

  /// Returns all outboxes, sorted by name. Only those that this node drains have counts.
  List<Outbox> statuses();

  /// Blocks until each row that was committed for `queue` before this call is an item, or was
  /// refused.
  ///
  /// @throws io.querator.api.ReplyException with status 454 if that has not happened in time
  void awaitRows(String namespace, String queue, Duration timeout);
}
