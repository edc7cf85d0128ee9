package io.querator.queue.flow.affinity;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.TransferCommand;
import io.querator.queue.model.Admission;
import io.querator.queue.model.Layout;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.state.IdempotencyRecord;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.ReceivedRecord;
import java.util.List;

/// Computes the hashes in the `key` table by which a partition recognizes a repeat of an item that
/// has an [AffinityKey].
///
/// An idempotency key is stored once per affinity key, because a repeated request may be split
/// among the partitions differently. If the queue has only ever had one partition, one row covers
/// all affinity keys.
public final class ArrivalKeys {
  private ArrivalKeys() {}

  /// @param command a produce, an import, or a transfer in the per-item protocol
  /// @param item the index of the item in `command`
  /// @return the hashes to look up. For a produce, the first hash is the one to write
  public static List<KeyHash> of(
      Command<?> command, int item, AffinityKey affinityKey, Layout layout) {
    return switch (command) {
      case AddCommand.Produce(_, _, var key, _) when key != null ->
          of(key.key(), affinityKey, layout);
      case TransferCommand.LegacyTakeDead(var dead) ->
          ReceivedRecord.hashes(dead.get(item).sourceId());
      default -> List.of();
    };
  }

  public static List<KeyHash> of(AddCommand.AtAffinityKey<?> command, int item) {
    Admission admission = command.admission();
    return of(command.brought(), item, admission.affinityKeys().get(item), admission.layout());
  }

  private static List<KeyHash> of(KeyHash key, AffinityKey affinityKey, Layout layout) {
    if (affinityKey.isNone()) {
      return List.of(key);
    }
    KeyHash all = IdempotencyRecord.hashForAll(key);
    return layout.isSole()
        ? List.of(all)
        : List.of(IdempotencyRecord.hashFor(key, affinityKey), all);
  }
}
