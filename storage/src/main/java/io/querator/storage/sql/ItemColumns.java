package io.querator.storage.sql;

import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.SourceIds;
import io.querator.storage.item.StoredItem;
import java.sql.ResultSet;
import java.sql.SQLException;

/// Reads the columns of an item that are the same in all SQL databases.
public final class ItemColumns {
  private ItemColumns() {}

  /// Reads the other columns of a head, whose times each database stores in its own way.
  public static ItemHead head(
      ResultSet row, long placedAt, long createdAt, long expireAt, long dueAt) throws SQLException {
    long position = row.getLong(1);
    if (Position.isReady(position) != (dueAt == ItemHead.READY)) {
      return ItemHead.unreadable(
          position, placedAt, dueAt, "due_at must be set if, and only if, position is negative");
    }
    return new ItemHead(
        position,
        placedAt,
        createdAt,
        expireAt,
        dueAt,
        row.getInt(6),
        row.getInt(7),
        sourceId(row),
        row.getLong(10));
  }

  /// Column 8 has a short source id, or column 9 has the digest of a long one.
  private static String sourceId(ResultSet row) throws SQLException {
    String sourceId = row.getString(8);
    return sourceId == null ? SourceIds.ofDigest(row.getBytes(9)) : sourceId;
  }

  /// Columns 11 to 16 have the full source id and the content, or are null if the query has left
  /// them out.
  public static StoredItem item(ItemHead head, ResultSet row) throws SQLException {
    String sourceId = row.getString(11);
    if (sourceId == null || head.isUnreadable()) {
      return StoredItem.withoutContent(head);
    }
    return new StoredItem(
        head.withSourceId(sourceId),
        new ItemContent(
            row.getString(12),
            row.getString(13),
            row.getString(14),
            row.getBytes(15),
            row.getBytes(16)));
  }
}
