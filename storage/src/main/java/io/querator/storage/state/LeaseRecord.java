package io.querator.storage.state;

import io.querator.storage.item.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A piece of a partition's state that is stored as a row of the `lease` table.
///
/// Such a row lists its own id as its last position. No real lease does that, because items and
/// leases are numbered from one sequence. The attempt count of that position is the number of the
/// record's [LeaseRecordKind], and the other positions hold its values.
public sealed interface LeaseRecord {
  long id();

  LeaseRecordKind kind();

  StoredLease encode();

  /// Returns null for a real lease.
  static @Nullable LeaseRecord decode(StoredLease row) {
    long[] numbers = row.positions();
    int last = numbers.length - 1;
    if (numbers[last] != row.id()) {
      return null;
    }
    for (LeaseRecordKind kind : LeaseRecordKind.values()) {
      if (kind.number == row.attempts()[last]) {
        return decode(row, kind);
      }
    }
    return null;
  }

  private static LeaseRecord decode(StoredLease row, LeaseRecordKind kind) {
    long[] numbers = row.positions();
    return switch (kind) {
      case SEAL -> new Seal(row.id(), row.client());
      case GROUP_HEAD ->
          new GroupHead(
              row.id(),
              Position.notReady(numbers[0]),
              Position.notReady(numbers[1]),
              row.deadline(),
              Math.max(0, GroupHead.STRIKES.indexOf(row.client())));
      case SUBQUEUES_MARK, NOT_QUEUED_MARK ->
          new LowWaterMark(row.id(), kind, Position.notReady(numbers[0]));
      case LAYOUT_VERSION, LIMITS_VERSION ->
          new Version(row.id(), kind, numbers[0], Long.parseLong(row.client()));
    };
  }

  /// @param numbers the record's values, followed by its id
  private static StoredLease row(LeaseRecord record, String text, long time, long... numbers) {
    int[] attempts = new int[numbers.length];
    attempts[numbers.length - 1] = record.kind().number;
    return new StoredLease(record.id(), text, time, numbers, attempts);
  }

  /// The partition is being moved to another storage.
  ///
  /// @param reason for people who read the table
  record Seal(long id, String reason) implements LeaseRecord {
    @Override
    public LeaseRecordKind kind() {
      return LeaseRecordKind.SEAL;
    }

    @Override
    public StoredLease encode() {
      return row(this, reason, 0, id);
    }
  }

  /// An item keeps its earlier place in its group, although its row has moved.
  ///
  /// @param place the position that defines the item's place in the group
  /// @param position the current position of the item's row
  /// @param until the group is blocked until then, in microseconds by the database's clock, or 0
  /// @param strikes from 0 to [#STRIKES_MAX], at which the group is reported as blocked. Only with
  ///   `strict_order`
  record GroupHead(long id, long place, long position, long until, int strikes)
      implements LeaseRecord {
    public static final int STRIKES_MAX = 10;

    /// The stored text for each number of strikes.
    private static final List<String> STRIKES =
        List.of("", "1", "2", "3", "4", "5", "6", "7", "8", "9", "keeps_failing");

    @Override
    public LeaseRecordKind kind() {
      return LeaseRecordKind.GROUP_HEAD;
    }

    @Override
    public StoredLease encode() {
      return row(
          this, STRIKES.get(strikes), until, Position.number(place), Position.number(position), id);
    }
  }

  /// @param mark a not-ready position. Rows of this kind below it count as deleted
  record LowWaterMark(long id, LeaseRecordKind kind, long mark) implements LeaseRecord {
    @Override
    public StoredLease encode() {
      return row(this, "", 0, Position.number(mark), id);
    }
  }

  /// @param spare an otherwise unused number below `id`. A row that lists only its own id is the
  ///   stored form of a [Seal]
  record Version(long id, LeaseRecordKind kind, long spare, long version) implements LeaseRecord {
    @Override
    public StoredLease encode() {
      return row(this, Long.toString(version), 0, spare, id);
    }
  }
}
