package io.querator.cli.item;

import com.google.protobuf.ByteString;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.Words;
import io.querator.client.message.QueueItem;
import io.querator.client.message.StorageItem;
import java.util.List;

/// The columns in which `items`, `tail` and `export` print an item.
final class ItemColumns {
  private ItemColumns() {}

  /// @param showsJoins whether `waiting_for_parts` is a state of its own. Scripts that read
  ///   tab-separated output know such an item as `scheduled` or `waiting`
  static List<Column<QueueItem>> of(boolean showsJoins) {
    return List.of(
        Column.fixed("ID", found -> found.getItem().getId()),
        Column.fixed("STATE", found -> state(found, showsJoins)),
        Column.number("ATTEMPTS", found -> attempts(found.getItem())),
        Column.number("CREATED", found -> Words.time(found.getItem().getCreatedAt())),
        Column.text("KIND", found -> found.getItem().getKind()),
        Column.text("PAYLOAD", found -> text(found.getItem().getPayload())),
        Column.text("ERROR", found -> Words.firstLine(found.getItem().getError())));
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
