package io.querator.queue.chain;

import static java.util.Objects.requireNonNull;

import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.StoredItem;
import org.jspecify.annotations.Nullable;

/// A row that a subscription's cursor passes. Its copy is made once for all subscriptions. Owned by
/// the partition loop.
final class CopySource {
  private final StoredItem row;
  private final String queue;
  private boolean isDecoded;

  /// Null unless the row is decoded, and its item was completed.
  private @Nullable ItemContent copy;

  /// @param queue the queue that has the row
  CopySource(StoredItem row, String queue) {
    this.row = row;
    this.queue = queue;
  }

  ItemHead head() {
    return row.head();
  }

  long number() {
    return Position.number(row.position());
  }

  ItemContent content() {
    return row.content();
  }

  /// Whether the item of this kept row was completed. Other items are not copied.
  boolean isCompleted() {
    if (!isDecoded) {
      isDecoded = true;
      ItemExtra extra = row.extra();
      if (requireNonNull(extra.chain().ending()).isCompleted()) {
        copy = copyOf(extra, null);
      }
    }
    return copy != null;
  }

  /// Returns the copy as its target stores it. The item must be [completed][#isCompleted].
  ItemContent copy() {
    return requireNonNull(copy, "copy");
  }

  /// Returns the content of an outgoing row for the copy.
  ItemContent outgoing(ItemChain.Send send) {
    return copyOf(row.extra(), send);
  }

  private ItemContent copyOf(ItemExtra extra, ItemChain.@Nullable Send send) {
    ItemFlow flow = extra.flow();
    return row.content()
        .with(
            ItemExtra.of(extra.headers())
                .with(new ItemFlow(flow.priority(), flow.tenant(), flow.group()))
                .with(extra.attributes())
                .with(
                    ItemChain.sent(
                        ItemChain.Parent.of(queue, extra.origin(), extra, flow), null, send)));
  }
}
