package io.querator.cli.item;

import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Words;
import io.querator.cli.text.UsageException;
import io.querator.client.message.StorageItem;
import java.util.function.Consumer;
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

  private long jobs;

  void check() {
    if (skip && drop) {
      throw new UsageException("give only one of --skip-checkpointed and --without-checkpoints");
    }
  }

  boolean mayRefuse() {
    return !skip && !drop;
  }

  /// @throws CommandFailure if the item has checkpoints, and no option says what to do
  boolean includes(StorageItem item) {
    if (!hasCheckpoints(item)) {
      return true;
    }
    if (mayRefuse()) {
      throw refusal(item);
    }
    return drop;
  }

  /// Counts a job that the export has written or left out, for [#report].
  void count(StorageItem item) {
    jobs += hasCheckpoints(item) ? 1 : 0;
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
          (skip ? "left out " : "left out the checkpoints of ")
              + Words.count(jobs, "job")
              + (skip ? " with checkpoints" : ""));
    }
  }
}
