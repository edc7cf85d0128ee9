package io.querator.storage;

import java.math.BigInteger;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Remembers the rows of a read that is repeated often, and reads them again only when a checksum
/// has changed. The database computes the checksum, so an unchanged table costs a response of one
/// row, whatever its size. Thread-safe.
///
/// The checksum is the sum of a hash of each row. It needs nothing from writers, so it also shows
/// changes that were made by hand or by a restore.
public final class Checksummed<T> {
  /// A row with the hash that the database has computed for it.
  public record Row<T>(T value, long hash) {}

  private record Known<T>(List<T> values, BigInteger sum) {}

  private volatile @Nullable Known<T> known;

  /// Returns the rows as they were at some moment during this call.
  ///
  /// @param sum reads the sum of all rows' hashes, which is 0 without rows
  /// @param rows reads the rows. The remembered sum comes from this one read, so it fits the rows
  ///   even if they change between the two reads
  public List<T> read(Supplier<BigInteger> sum, Supplier<List<Row<T>>> rows) {
    Known<T> last = known;
    if (last != null && last.sum().equals(sum.get())) {
      return last.values();
    }
    List<Row<T>> read = rows.get();
    List<T> values = read.stream().map(Row::value).toList();
    known =
        new Known<>(
            values,
            read.stream()
                .map(row -> BigInteger.valueOf(row.hash()))
                .reduce(BigInteger.ZERO, BigInteger::add));
    return values;
  }
}
