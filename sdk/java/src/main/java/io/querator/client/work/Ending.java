package io.querator.client.work;

import static java.util.Objects.requireNonNull;

import io.querator.client.Limits;
import io.querator.client.internal.base.Endings;
import io.querator.client.internal.base.Ranges;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The outcome of one attempt to process an item.
///
/// @param error why the item was retried or rejected, and otherwise empty. It is truncated to the
///   length that a node stores
/// @param delay the time until a retried or released item is available again, or null for the
///   queue's default
public record Ending(Kind kind, String error, @Nullable Duration delay) {
  /// What has become of the item.
  public enum Kind {
    COMPLETED,
    RETRIED,
    RELEASED,
    REJECTED,
    /// The lease has ended, or will end, before a node confirmed the outcome. The item may be
    /// delivered again.
    LOST
  }

  public Ending {
    requireNonNull(kind, "kind");
    error = error.isEmpty() ? error : Endings.storable(error, Limits.ITEM_ERROR_BYTES_MAX);
    if (delay != null) {
      Ranges.check("delay", delay, Duration.ZERO, Limits.DELAY_MAX);
    }
  }
}
