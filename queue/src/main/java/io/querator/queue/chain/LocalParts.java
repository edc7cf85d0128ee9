package io.querator.queue.chain;

import io.querator.queue.AddCommand;
import io.querator.queue.FollowUp;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.transfer.TransferTargets;
import io.querator.queue.turn.IncomingItems;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.item.ItemChain;
import io.querator.storage.state.PartReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Collects the parts and reports that a partition would send to itself, so that the turn adds them
/// in its own commit. Owned by the partition loop; lives for one turn.
///
/// Whatever this class does not take becomes an outgoing row, and arrives in a batch.
final class LocalParts {
  private final TurnContext turn;
  private final TransferTargets targets;
  private final Map<TransferTarget, Boolean> isHere = new HashMap<>();
  private final List<AddCommand.NewItem> parts = new ArrayList<>();
  private final List<PartReport> reports = new ArrayList<>();
  private boolean closed;

  LocalParts(TurnContext turn, TransferTargets targets) {
    this.turn = turn;
    this.targets = targets;
  }

  /// Whether a part may be added without a transfer. Only a transfer finds the partition of a
  /// tenant or group, waits for the end of a pause, and lets a cancellation stop the part before it
  /// is sent.
  boolean accepts(FollowUp part) {
    return !closed
        && part.target().queue().equals(turn.settings().queue())
        && !turn.settings().producePaused()
        && turn.memory().cancels.tombstones.isEmpty()
        && AffinityKey.of(part.item().content()).isNone()
        && isHere.computeIfAbsent(
            part.target(), target -> targets.leadsTo(target, part.anchor(), turn.memory().key()));
  }

  void add(AddCommand.NewItem part) {
    parts.add(part);
  }

  /// Whether the report about a part may be counted without a transfer.
  boolean acceptsReportOf(ItemChain.Part part) {
    return !closed && part.partition() == turn.memory().key().bits();
  }

  void add(PartReport report) {
    reports.add(report);
  }

  /// Inserts the parts, and takes nothing more afterwards. May block.
  ///
  /// @return the reports, which the caller must count or send
  List<PartReport> close(IncomingItems incoming) {
    closed = true;
    if (!parts.isEmpty()) {
      turn.cancels().parts().arriving(parts.stream().map(AddCommand.NewItem::content));
      turn.chain().arrived(parts, incoming);
    }
    return reports;
  }
}
