package io.querator.queue;

/// When to read the next page of something whose entries run out. A round begins when the first of
/// them may have, and learns when the next one will. Owned by the partition loop.
final class Sweep {
  /// After a page in which nothing had run out.
  private static final long PAGE_PAUSE_MICROS = 250_000;

  /// Between rounds, for each such page and one more.
  private static final long ROUND_PAUSE_MICROS = 1_000_000;

  /// When the first entry runs out, of those that came or were read since the round began.
  private long earliest = Long.MAX_VALUE;

  private long notBefore = Long.MIN_VALUE;
  private boolean underWay;
  private int idlePages;

  /// An entry runs out at `time`.
  void watch(long time) {
    earliest = Math.min(earliest, time);
  }

  /// When a page is to be read, or [Long#MAX_VALUE].
  long nextStep() {
    return underWay ? notBefore : Math.max(notBefore, earliest);
  }

  /// Before a page is read.
  ///
  /// @return whether it is the first of a round
  boolean begin() {
    if (underWay) {
      return false;
    }
    underWay = true;
    earliest = Long.MAX_VALUE;
    idlePages = 0;
    return true;
  }

  /// @param found whether anything in the page had run out
  void end(boolean lastPage, boolean found, long now) {
    underWay = !lastPage;
    if (lastPage) {
      notBefore = now + (idlePages + 1) * ROUND_PAUSE_MICROS;
    } else if (found) {
      notBefore = Long.MIN_VALUE;
    } else {
      idlePages++;
      notBefore = now + PAGE_PAUSE_MICROS;
    }
  }
}
