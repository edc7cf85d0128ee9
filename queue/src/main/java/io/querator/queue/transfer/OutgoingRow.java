package io.querator.queue.transfer;

import static java.util.Objects.requireNonNull;

import io.querator.storage.PartitionKey;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import java.util.List;

/// A row of a [TransferQueue], and the transfer that it waits for.
public record OutgoingRow(ItemHead head, Transfer transfer) {
  /// Rows with the same sequence must arrive in order, unless they have no tenant or group.
  public record Sequence(String queue, AffinityKey key) {}

  Sequence sequence() {
    return new Sequence(transfer.target().queue(), AffinityKey.of(transfer.item().content()));
  }

  /// See [ItemChain.Send#anchor].
  PartitionKey anchor() {
    ItemChain chain = ItemExtra.decode(transfer.item().content().extra()).chain();
    return new PartitionKey(requireNonNull(chain.send(), "send").anchor());
  }

  TransferEvent held() {
    return new TransferEvent.Held(head.position(), sequence());
  }

  public static List<ItemHead> heads(List<OutgoingRow> rows) {
    return rows.stream().map(OutgoingRow::head).toList();
  }

  static List<Transfer> transfers(List<OutgoingRow> rows) {
    return rows.stream().map(OutgoingRow::transfer).toList();
  }
}
