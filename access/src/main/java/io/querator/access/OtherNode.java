package io.querator.access;

import io.querator.storage.AccessChange;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/// Another node that must be notified when the access data changes.
@FunctionalInterface
public interface OtherNode {
  /// Sends changes to the node. Blocks.
  ///
  /// @return the revision up to which the node has all changes, or empty if it does not respond or
  ///   its version does not support access data
  OptionalLong tell(List<AccessChange> changes, Duration timeout);
}
