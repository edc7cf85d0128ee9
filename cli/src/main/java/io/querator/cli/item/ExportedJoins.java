package io.querator.cli.item;

import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Words;
import io.querator.client.message.QueueItem;
import io.querator.client.message.StorageItem;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/// Counts or refuses the exported items that belong to a join, because an import cannot restore
/// that link. Used by one export.
final class ExportedJoins {
  @Option(
      names = "--refuse-joins",
      description = "fail if a job has split or is a part, instead of printing a warning")
  private boolean refuse;

  private long parents;
  private long parts;

  /// Refuses the export before it prints anything, as [ExportedCheckpoints#refuseEarly] does.
  void refuseEarly(Supplier<Stream<QueueItem>> all) {
    if (refuse) {
      all.get().map(QueueItem::getItem).forEach(this::count);
    }
  }

  /// @throws CommandFailure if the item belongs to a join, and the option refuses that
  void count(StorageItem item) {
    // The join of a dead letter is over.
    if (item.getDeadFrom().isEmpty()) {
      parents += item.getStep() > 0 ? 1 : 0;
      parts += item.hasPart() ? 1 : 0;
    }
    if (refuse && parents + parts > 0) {
      throw new CommandFailure(
          ExitStatus.FAILED,
          "job "
              + item.getOrigin()
              + " belongs to a join, which an export cannot carry, so parts would run again after an import; let the joins finish, or back up the database instead");
    }
  }

  void report(Consumer<String> notes) {
    if (parents > 0) {
      notes.accept(
          "warning: an export cannot carry an open join, and this one has "
              + Words.count(parents, "split item")
              + ". After an import, no part wakes such an item, and it starts again at step 0 when it is due. Let the joins finish first.");
    }
    if (parts > 0) {
      notes.accept(
          "warning: an export cannot carry an open join, and this one has "
              + Words.count(parts, "part")
              + ". After an import, a part does not report to its parent. Let the joins finish first.");
    }
  }
}
