package io.querator.cli.item;

import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.client.message.StorageItem;
import picocli.CommandLine.Option;

/// Refuses to export the items that belong to a join, because an import cannot restore that link.
final class ExportedJoins {
  @Option(
      names = "--without-joins",
      description =
          "export jobs that have split, and their parts, as unrelated jobs; after an import, the parts run again")
  private boolean drop;

  boolean mayRefuse() {
    return !drop;
  }

  /// @throws CommandFailure if the item belongs to a join, and the option does not accept that
  void check(StorageItem item) {
    // The join of a dead letter is over.
    if (!drop && item.getDeadFrom().isEmpty() && (item.getStep() > 0 || item.hasPart())) {
      throw new CommandFailure(
          ExitStatus.FAILED,
          "job "
              + item.getOrigin()
              + " belongs to a join, which an export cannot carry, so parts would run again after"
              + " an import; let the joins finish, back up the database instead, or add"
              + " --without-joins");
    }
  }
}
