package io.querator.api.push;

import io.querator.client.message.PushStatus;
import java.util.Optional;
import java.util.function.Function;

/// What the handlers of the API need to know about push delivery on this node.
///
/// @param statuses returns the status of a queue by its name, or empty unless this node pushes it
public record LocalPush(AllowedAddresses allowed, Function<String, Optional<PushStatus>> statuses) {
  /// For a node that pushes nothing.
  public static final LocalPush OFF = new LocalPush(AllowedAddresses.NONE, _ -> Optional.empty());
}
