package io.querator.storage.state;

/// The counts of an item's last split. The record exists until the item splits again, or until its
/// last row is deleted. It alternates between a hash and its [KeyHash#twin].
///
/// @param number identifies the rows with the results of the parts
public record JoinRecord(long number, int total, int completed, int failed) {
  /// No partition splits that often. It is far below the numbers that the rows of results can hold.
  private static final long NUMBERS_MAX = 1L << 40;

  /// @param position see [io.querator.storage.item.ItemChain.Split#join]
  public static KeyHash hash(String origin, long position) {
    return KeyKind.JOIN.hash(origin + '/' + position);
  }

  public int ended() {
    return completed + failed;
  }

  /// Returns the counts after one more part has ended.
  public JoinRecord plus(boolean isCompleted) {
    return isCompleted
        ? new JoinRecord(number, total, completed + 1, failed)
        : new JoinRecord(number, total, completed, failed + 1);
  }

  public KeyEntry encode(KeyHash hash) {
    return new KeyEntry(hash, KeyEntry.KEPT, new KeyHash(completed, failed), number, total);
  }

  /// Whether `row` has the shape of such a record. Their hashes have no prefix, so a row of another
  /// kind can have it too.
  public static boolean mayBe(KeyEntry row) {
    JoinRecord join = decode(row);
    return join.number < NUMBERS_MAX && row.equals(join.encode(row.hash()));
  }

  public static JoinRecord decode(KeyEntry row) {
    return new JoinRecord(
        row.first(), row.count(), (int) row.request().high(), (int) row.request().low());
  }
}
