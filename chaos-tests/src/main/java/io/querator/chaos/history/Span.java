package io.querator.chaos.history;

/// When something began and ended, in nanoseconds since the run began, by the clock of the one
/// process that records all.
public record Span(long start, long end) {
  public Span {
    if (end < start) {
      throw new IllegalArgumentException("ends before it starts: " + start + " to " + end);
    }
  }

  public long nanos() {
    return end - start;
  }

  /// The length of the part that the two have in common.
  public long nanosWithin(Span other) {
    return Math.max(0, Math.min(end, other.end) - Math.max(start, other.start));
  }

  /// Whether it was over when the other began.
  public boolean before(Span other) {
    return end < other.start;
  }

  public boolean overlaps(Span other) {
    return !before(other) && !other.before(this);
  }

  public boolean contains(Span other) {
    return start <= other.start && other.end <= end;
  }
}
