package io.querator.webhook;

import io.querator.client.work.Item;
import java.util.Map;

/// What a receiver or a program is told about an item, besides its payload and headers.
public final class ItemFacts {
  private ItemFacts() {}

  /// Returns the facts by names such as `item-id`.
  public static Map<String, String> of(Item<?> item) {
    return Map.of(
        "item-queue", item.queue(),
        "item-id", item.id(),
        "item-origin", item.origin(),
        "item-attempts", Integer.toString(item.attempts()),
        "item-kind", item.kind(),
        "item-reference", item.reference(),
        "item-encoding", item.encoding(),
        "item-tenant", item.tenant(),
        "item-group", item.group());
  }
}
