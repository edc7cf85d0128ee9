package io.querator.queue.transfer.legacy;

import io.querator.queue.CronRun;
import io.querator.queue.Outcome;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.transfer.OutgoingRow;
import io.querator.queue.transfer.TransferEvent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.ReceivedRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Sends rows with the per-item protocol. Runs on a background thread and blocks.
public record LegacyDeliveries(LegacyTransfers targets) {
  /// @param rows for one queue, in order
  public List<TransferEvent> send(List<OutgoingRow> rows) {
    Map<TransferTarget, List<OutgoingRow>> byTarget = new LinkedHashMap<>();
    for (OutgoingRow row : rows) {
      byTarget.computeIfAbsent(row.transfer().target(), _ -> new ArrayList<>()).add(row);
    }
    List<TransferEvent> events = new ArrayList<>();
    byTarget.forEach((target, some) -> send(target, some, events));
    return events;
  }

  /// Sends the rows one at a time if the target's database rejects them together.
  private void send(TransferTarget target, List<OutgoingRow> rows, List<TransferEvent> events) {
    if (!events.isEmpty() && events.getLast() instanceof TransferEvent.Unavailable) {
      return;
    }
    List<TransferItem> items = rows.stream().map(row -> row.transfer().item()).toList();
    switch (targets.deliver(target, items)) {
      case TAKEN -> events.add(delivered(target, rows));
      case NO_SUCH_QUEUE ->
          events.add(new TransferEvent.NoSuchQueue(target.queue(), OutgoingRow.heads(rows)));
      case FAILED -> events.add(new TransferEvent.Unavailable(target.queue()));
      case REFUSED -> {
        if (rows.size() == 1) {
          events.add(new TransferEvent.Undeliverable(rows.getFirst().head().position()));
        } else {
          rows.forEach(row -> send(target, List.of(row), events));
        }
      }
    }
  }

  /// Collects the results of the cron runs. If the target does not answer, the rows are sent again.
  private TransferEvent delivered(TransferTarget target, List<OutgoingRow> rows) {
    Map<Long, CronRun.Ended> runs = new HashMap<>();
    for (OutgoingRow row : rows) {
      if (row.transfer().reason() == Transfer.Reason.CRON_RUN) {
        if (!(targets.runResult(target, row.transfer().item())
            instanceof Outcome.Done<Optional<CronRun.Ended>>(var result))) {
          return new TransferEvent.Unavailable(target.queue());
        }
        result.ifPresent(run -> runs.put(row.head().position(), run));
      }
    }
    return new TransferEvent.LegacyDelivered(target, OutgoingRow.heads(rows), runs);
  }

  /// Lets the target delete the keys of `rows`, whose deletion the sender has committed.
  public void forget(TransferTarget target, List<ItemHead> rows) {
    targets.forget(target, rows.stream().map(row -> ReceivedRecord.hash(row.sourceId())).toList());
  }
}
