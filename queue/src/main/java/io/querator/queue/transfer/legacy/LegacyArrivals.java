package io.querator.queue.transfer.legacy;

import io.querator.queue.CronRun;
import io.querator.queue.ItemId;
import io.querator.queue.TransferCommand;
import io.querator.queue.chain.RedriveArrivals;
import io.querator.queue.cron.RunItems;
import io.querator.queue.model.RunLabel;
import io.querator.queue.model.TransferItem;
import io.querator.queue.transfer.TransferTargets;
import io.querator.queue.turn.IncomingItems;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.ReceivedRecord;

/// Takes items that were sent with the per-item protocol. Owned by the partition loop; lives for
/// one turn.
public record LegacyArrivals(TurnContext turn, IncomingItems incoming, TransferTargets targets) {
  public boolean take(TransferCommand.LegacyTakeDead command) {
    incoming.prepare(command.dead().stream().map(TransferItem::content));
    RedriveArrivals redriven = new RedriveArrivals(turn, incoming, targets);
    redriven.prefetch(command.dead().stream().filter(this::isRedriven));
    for (TransferItem item : command.dead()) {
      if (ReceivedRecord.hashes(item.sourceId()).stream()
          .allMatch(key -> incoming.known(key) == null)) {
        add(item, redriven);
      }
    }
    return true;
  }

  /// This protocol does not say why an item is sent. That matters only in a queue with `keep`.
  private boolean isRedriven(TransferItem item) {
    if (!turn.settings().keeping().keeps()) {
      return false;
    }
    ItemExtra extra = ItemExtra.decode(item.content().extra());
    return !extra.origin().isEmpty() && extra.death().equals(ItemExtra.Death.NONE);
  }

  private void add(TransferItem item, RedriveArrivals redriven) {
    if (RunLabel.is(item.sourceId())) {
      CronRun.Ended run = new RunItems(turn, incoming).add(item);
      addKeys(item, new ReceivedRecord.Run(run.id().second(), run.id().serial(), run.skipped()));
      return;
    }
    ItemHead added = isRedriven(item) ? redriven.add(item) : incoming.addTransferred(item);
    if (added != null) {
      addKeys(item, new ReceivedRecord.Item(added.position()));
    }
  }

  private void addKeys(TransferItem item, ReceivedRecord received) {
    int minute = turn.memory().keyMinute(turn.now());
    received.encode(item.sourceId(), minute).forEach(turn.changes()::addKey);
  }

  /// Reads the result of a cron run from one of its keys.
  ///
  /// @param partition the partition that has the key
  public static CronRun.Ended runResult(KeyEntry entry, PartitionKey partition) {
    ReceivedRecord.Run run = ReceivedRecord.Run.decode(entry);
    return new CronRun.Ended(new ItemId(run.second(), partition, run.serial()), run.skipped());
  }
}
