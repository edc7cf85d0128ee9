package io.querator.cli.item;

import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Words;
import io.querator.cli.text.UsageException;
import io.querator.client.message.QueueItem;
import io.querator.client.message.StorageItem;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/// Decides what an export does with jobs that have checkpoints. An import makes new jobs, which
/// would repeat their finished steps. Used by one export.
final class ExportedCheckpoints {
  @Option(
      names = "--skip-checkpointed",
      description = "leave out the jobs that have checkpoints or signals")
  private boolean skip;

  @Option(
      names = "--without-checkpoints",
      description =
          "export such jobs without their checkpoints; after an import, their finished steps run again")
  private boolean drop;

  private boolean searched;
  private long jobs;

  void check() {
    if (skip && drop) {
      throw new UsageException("give only one of --skip-checkpointed and --without-checkpoints");
    }
  }

  /// Refuses the export before it prints anything, because an import at the other end of a pipe
  /// would accept the first part of the output. Only the first call reads the items.
  void refuseEarly(Supplier<Stream<QueueItem>> all) {
    if (!skip && !drop && !searched) {
      searched = true;
      all.get()
          .map(QueueItem::getItem)
          .filter(ExportedCheckpoints::hasCheckpoints)
          .findFirst()
          .ifPresent(item -> {
            throw refusal(item);
          });
    }
  }

  boolean skips(QueueItem found) {
    return skip && hasCheckpoints(found.getItem());
  }

  /// @throws CommandFailure if the item has checkpoints, and no option says what to do
  boolean includes(QueueItem found) {
    if (!hasCheckpoints(found.getItem())) {
      return true;
    }
    if (!skip && !drop) {
      throw refusal(found.getItem());
    }
    jobs++;
    return drop;
  }

  /// A failure handler's job depends on the checkpoints of its failed job.
  private static boolean hasCheckpoints(StorageItem item) {
    return item.getHasCheckpoints() || item.getFailedJob().getHasCheckpoints();
  }

  private static CommandFailure refusal(StorageItem item) {
    return new CommandFailure(
        ExitStatus.FAILED,
        "job "
            + item.getOrigin()
            + " has checkpoints, which an export cannot carry, so its finished steps would run again"
            + " after an import; back up the database instead, or add --skip-checkpointed or"
            + " --without-checkpoints");
  }

  void report(Consumer<String> notes) {
    if (jobs > 0) {
      notes.accept(
          skip
              ? "left out " + Words.count(jobs, "job") + " with checkpoints"
              : "warning: left out the checkpoints of "
                  + Words.count(jobs, "job")
                  + ". After an import, finished steps run again.");
    }
  }
}
