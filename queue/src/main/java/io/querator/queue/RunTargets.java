package io.querator.queue;

import io.querator.storage.item.ItemFlow;
import java.util.Optional;

/// What a partition needs to know about the rest of its queue to run cron schedules. The methods
/// run on the loop's thread and must return quickly.
public interface RunTargets {
  /// For a queue that has one partition and accepts every item.
  RunTargets ALONE =
      new RunTargets() {
        @Override
        public boolean admits(String queue) {
          return true;
        }

        @Override
        public Optional<String> target(String queue, ItemFlow flow) {
          return Optional.empty();
        }
      };

  /// Whether the queue accepts new items now.
  boolean admits(String queue);

  /// Returns the text of the [TransferTarget] for an item with `flow`, or empty if the item can be
  /// added to the first partition directly.
  Optional<String> target(String queue, ItemFlow flow);
}
