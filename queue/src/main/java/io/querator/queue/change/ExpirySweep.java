package io.querator.queue.change;

/// Paces a paged scan for expired entries, such as items or keys. Owned by the partition loop.
///
/// A *round* reads all pages. It starts when the earliest known entry expires, and finds the next
/// expiry time as it reads.
public final class ExpirySweep {
  /// The pause after a page that had too few expired entries.
  private static final long PAGE_PAUSE_MICROS = 250_000;

  /// The pause between rounds. It is added once more for each page that had too few expired
  /// entries.
  private static final long ROUND_PAUSE_MICROS = 1_000_000;

  /// The earliest expiry time of the entries that were added or read since the round began.
  private long earliest = Long.MAX_VALUE;

  private long notBefore = Long.MIN_VALUE;
  private boolean underWay;
  private int idlePages;

  /// Registers an entry that expires at `time`.
  public void watch(long time) {
    earliest = Math.min(earliest, time);
  }

  /// Returns when the next page should be read, or [Long#MAX_VALUE].
  public long nextStep() {
    return underWay ? notBefore : Math.max(notBefore, earliest);
  }

  /// Must be called before each page is read.
  ///
  /// @return whether the page is the first of a round
  public boolean begin() {
    if (underWay) {
      return false;
    }
    underWay = true;
    earliest = Long.MAX_VALUE;
    idlePages = 0;
    return true;
  }

  /// Whether a page of keys had enough expired keys to read the next page at once. Keys are sorted
  /// by hash, so under load every page has a few expired keys. Without this threshold the scan
  /// would never pause.
  public static boolean isWorthwhile(int ranOut, int pageKeys) {
    return ranOut >= pageKeys / 10;
  }

  /// Must be called after each page.
  ///
  /// @param worthwhile whether the page had enough expired entries to read the next page at once
  public void end(boolean lastPage, boolean worthwhile, long now) {
    underWay = !lastPage;
    if (lastPage) {
      notBefore = now + (idlePages + 1) * ROUND_PAUSE_MICROS;
    } else if (worthwhile) {
      notBefore = Long.MIN_VALUE;
    } else {
      idlePages++;
      notBefore = now + PAGE_PAUSE_MICROS;
    }
  }
}
