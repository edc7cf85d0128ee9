package io.querator.service.join;

import io.querator.queue.DropReason;
import io.querator.queue.chain.ChainReader;
import io.querator.queue.turn.TurnContext;
import io.querator.service.Queues;
import io.querator.service.catalog.CatalogueFollower;
import io.querator.service.catalog.MissingDefinitions;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemChain;
import io.querator.storage.state.PartReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Fails the parts whose queue has been deleted, because they will never report. A later queue with
/// the same name has another anchor, and does not count. Used by one thread, for one [JoinRound].
final class DeletedQueues {
  private static final Duration CATALOGUE_TIMEOUT = Duration.ofSeconds(5);
  private static final int REPORTS_MAX = 500;
  private static final long PARENT_BYTES_MAX = 256 << 10;
  private static final ItemChain.Ending NO_QUEUE =
      ItemChain.Ending.failed(TurnContext.text(DropReason.NO_QUEUE));

  private final Queues queues;
  private final CatalogueFollower follower;
  private final MissingDefinitions missing;
  private final Consumer<List<PartReport>> fail;
  private final Map<Long, Boolean> deleted = new HashMap<>();
  private final List<PartReport> reports = new ArrayList<>();

  /// The size of the parents that `reports` may wake, all of which must move in one turn.
  private long parentBytes;

  DeletedQueues(
      Queues queues,
      CatalogueFollower follower,
      MissingDefinitions missing,
      Consumer<List<PartReport>> fail) {
    this.queues = queues;
    this.follower = follower;
    this.missing = missing;
    this.fail = fail;
  }

  /// May block. The last reports are held back until [#flush].
  ///
  /// @param sizeBytes the size of the item that waits
  void failParts(OpenJoin join, long sizeBytes, ChainReader reader) {
    ItemChain.Split split = join.split();
    Map<Long, String> gone =
        split.targets().anchors().stream()
            .filter(anchor -> deleted.computeIfAbsent(anchor, _ -> isDeleted(anchor, join)))
            .collect(Collectors.toMap(anchor -> anchor, anchor -> join.queueName(anchor, queues)));
    if (gone.isEmpty()) {
      return;
    }
    if (parentBytes + sizeBytes > PARENT_BYTES_MAX) {
      flush();
    }
    BitSet ended = new BitSet();
    // With several queues, the join may stay, and each round would report the same parts again.
    if (gone.size() < split.targets().anchors().size()) {
      reader
          .progress(join.item().origin(), split)
          .ifPresent(progress -> progress.ended().forEach(ended::set));
    }
    List<Long> anchors = split.targets().ofParts(split.total());
    for (int part = 0; part < split.total(); part++) {
      String queue = gone.get(anchors.get(part));
      if (queue != null && !ended.get(part)) {
        reports.add(
            new PartReport(join.item().origin(), split.join(), part, "", NO_QUEUE, "", queue, 0));
      }
      if (reports.size() == REPORTS_MAX) {
        flush();
      }
    }
    parentBytes += sizeBytes;
  }

  void flush() {
    if (!reports.isEmpty()) {
      fail.accept(reports);
    }
    reports.clear();
    parentBytes = 0;
  }

  /// This node may not have heard of a new queue yet, so the catalogue must confirm the absence.
  /// The anchor may also belong to any queue whose definition is damaged or lost.
  private boolean isDeleted(long anchor, OpenJoin join) {
    return !join.targets(queues).containsKey(anchor)
        && follower.catchUp(CATALOGUE_TIMEOUT)
        && queues.damaged().names().isEmpty()
        && !join.targets(queues).containsKey(anchor)
        && !missing.mayReturn(join.queueName(anchor, queues), new PartitionKey(anchor));
  }
}
