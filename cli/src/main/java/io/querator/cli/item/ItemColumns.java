package io.querator.cli.item;

import com.google.protobuf.ByteString;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.Format;
import io.querator.cli.shell.Words;
import io.querator.client.message.QueueItem;
import io.querator.client.message.StorageItem;
import java.util.List;

/// The columns in which `items`, `tail` and `export` print an item.
final class ItemColumns {
  private ItemColumns() {}

  /// A table shows the phase. Tab-separated output has the coarser state, which scripts rely on.
  ///
  /// @param showsJoins whether that state can be `waiting_for_parts`, in place of `scheduled` or
  ///   `waiting`
  static List<Column<QueueItem>> of(Format format, boolean showsJoins) {
    return List.of(
        Column.fixed("ID", found -> found.getItem().getId()),
        format == Format.TSV
            ? Column.fixed("STATE", found -> state(found, showsJoins))
            : Column.fixed("PHASE", ItemColumns::phase),
        Column.number("ATTEMPTS", found -> attempts(found.getItem())),
        Column.number("CREATED", found -> Words.time(found.getItem().getCreatedAt())),
        Column.text("KIND", found -> found.getItem().getKind()),
        Column.text("PAYLOAD", found -> text(found.getItem().getPayload())),
        Column.text("ERROR", found -> Words.firstLine(found.getItem().getError())));
  }

  /// With `--state dead`, the phase in the dead-letter queue would be misleading.
  private static String phase(QueueItem found) {
    boolean isDeadLetter = found.getState().equals("dead") && !found.getItem().hasEndedAt();
    return isDeadLetter ? state(found, true) : found.getItem().getPhase();
  }

  private static String state(QueueItem found, boolean showsJoins) {
    String status = found.getItem().getStatus();
    if (!status.isEmpty() && (showsJoins || !status.equals("waiting_for_parts"))) {
      return status;
    }
    return found.getItem().hasRetryAt() ? "retrying" : found.getState();
  }

  /// For a dead-lettered item, returns its attempts in the source queue.
  private static int attempts(StorageItem item) {
    return item.getDeadAttempts() > 0 ? item.getDeadAttempts() : item.getAttempts();
  }

  private static String text(ByteString payload) {
    return payload.isValidUtf8()
        ? payload.toStringUtf8()
        : "(" + Words.count(payload.size(), "byte") + ")";
  }
}
