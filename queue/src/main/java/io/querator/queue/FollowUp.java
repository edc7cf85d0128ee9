package io.querator.queue;

import static java.util.Objects.requireNonNull;

import io.querator.queue.model.TransferTarget;
import io.querator.queue.model.Unique;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// An item that a complete or a split sends to a queue.
///
/// @param anchor the key of that queue's partition 0
public record FollowUp(TransferTarget target, PartitionKey anchor, AddCommand.NewItem item) {
  static long bytes(List<FollowUp> items) {
    return items.isEmpty()
        ? 0
        : items.stream().mapToLong(one -> one.item.content().sizeBytes()).sum();
  }

  /// Returns the content of the row in which the item waits to be sent.
  ///
  /// @param job the item that has created this one, with its `queue` and `origin`
  public ItemContent outgoing(
      String queue, String origin, ItemExtra job, ItemChain.@Nullable Part part) {
    return item.content().with(sent(queue, origin, job, part));
  }

  /// Returns the item as its queue would add it after a transfer of [#outgoing].
  public AddCommand.NewItem local(String queue, String origin, ItemExtra job, ItemChain.Part part) {
    ItemExtra extra = sent(queue, origin, job, part);
    return new AddCommand.NewItem(
        item.content().with(extra.with(extra.chain().arrived())), item.enqueueAt(), item.unique());
  }

  private ItemExtra sent(
      String queue, String origin, ItemExtra job, ItemChain.@Nullable Part part) {
    ItemChain.Send send =
        new ItemChain.Send(
            target.queue(),
            anchor.bits(),
            target.partition(),
            item.enqueueAt(),
            stored(item.unique()),
            false);
    ItemExtra extra = ItemExtra.decode(item.content().extra());
    ItemChain.Parent parent = ItemChain.Parent.of(queue, origin, job, extra.flow());
    return extra.with(ItemChain.sent(parent, part, send));
  }

  /// Returns the item that the target queue adds for an outgoing row.
  public static AddCommand.NewItem arrived(ItemContent outgoing) {
    ItemExtra extra = ItemExtra.decode(outgoing.extra());
    ItemChain.Send send = requireNonNull(extra.chain().send(), "send");
    return new AddCommand.NewItem(
        outgoing.with(extra.with(extra.chain().arrived())),
        send.enqueueAt(),
        unique(send.unique()));
  }

  private static ItemChain.@Nullable Dedup stored(@Nullable Unique unique) {
    return unique == null
        ? null
        : new ItemChain.Dedup(
            unique.during().name().toLowerCase(Locale.ROOT),
            unique.windowMicros(),
            unique.replace(),
            unique.maxDelayMicros(),
            unique.partitionKey(),
            unique.protectsStarted());
  }

  private static @Nullable Unique unique(ItemChain.@Nullable Dedup stored) {
    return stored == null
        ? null
        : new Unique(
            Unique.While.valueOf(stored.during().toUpperCase(Locale.ROOT)),
            stored.windowMicros(),
            stored.replace(),
            stored.maxDelayMicros(),
            stored.partitionKey(),
            stored.protectsStarted());
  }
}
