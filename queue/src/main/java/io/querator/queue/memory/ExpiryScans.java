package io.querator.queue.memory;

import io.querator.queue.QueueSettings;
import io.querator.queue.loop.LoopMessage;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PositionRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Tracks where and when each [PriorityBacklog] is next scanned for expired rows beyond its window.
/// Owned by the partition loop.
///
/// The scans of a pass go through those rows once. Afterwards, a backlog that gets no further rows
/// is not read again until the first of them can expire.
public final class ExpiryScans {
  /// The pause after a scan that found no expired rows, or reached the end of the backlog.
  private static final long PAUSE_MICROS = 10_000_000;

  /// The start of a scan that begins a new pass.
  private static final long NEW_PASS = Long.MIN_VALUE;

  private static final Scan FIRST =
      new Scan(NEW_PASS, Long.MIN_VALUE, new PositionRange(0, -1), Long.MIN_VALUE);

  /// @param passed the range of the current pass, or of the last one if `from` is [#NEW_PASS]
  /// @param firstExpiry the earliest stored expiry time that this pass has read
  private record Scan(long from, long notBefore, PositionRange passed, long firstExpiry) {}

  /// The next scan of each backlog, by [PriorityBacklog#dueAt].
  private final Map<Long, Scan> scans = new HashMap<>();

  public void clear() {
    scans.clear();
  }

  /// Returns the backlog whose scan is due first, among those with rows beyond their windows.
  public PriorityBacklog next(PriorityBacklogs backlogs) {
    PriorityBacklog next = backlogs.ready;
    for (PriorityBacklog backlog : backlogs.all()) {
      if (backlog != next
          && backlog.hasBeyond()
          && (!next.hasBeyond() || notBefore(backlog) < notBefore(next))) {
        next = backlog;
      }
    }
    return next;
  }

  public long notBefore(PriorityBacklog backlog) {
    Scan scan = scans.getOrDefault(backlog.dueAt, FIRST);
    PositionRange beyond = backlog.beyond();
    boolean isKnown =
        scan.from() == NEW_PASS
            && scan.passed().from() <= beyond.from()
            && scan.passed().to() == beyond.to();
    return isKnown ? Math.max(scan.notBefore(), scan.firstExpiry()) : scan.notBefore();
  }

  public PositionRange range(PriorityBacklog backlog) {
    long from = scans.getOrDefault(backlog.dueAt, FIRST).from();
    return new PositionRange(Math.max(from, backlog.windowEnd() + 1), backlog.tail());
  }

  public void scanned(LoopMessage.ExpiredFound found, long now) {
    Scan before = scans.getOrDefault(found.dueAt(), FIRST);
    // A scan starts later than planned if the window has taken in rows since the last one.
    boolean continues = before.from() == found.range().from();
    scans.put(
        found.dueAt(),
        new Scan(
            found.next(),
            found.more() ? now : now + PAUSE_MICROS,
            continues
                ? new PositionRange(before.passed().from(), found.range().to())
                : found.range(),
            continues ? Math.min(before.firstExpiry(), found.firstExpiry()) : found.firstExpiry()));
  }

  /// Reads up to `chunk` rows of `range`, and returns those that have expired. Blocks; thread-safe.
  public static LoopMessage scan(
      BacklogRows backlog, PositionRange range, int chunk, QueueSettings settings, long now) {
    List<ItemHead> rows = range.isEmpty() ? List.of() : backlog.heads(range, chunk);
    List<ItemHead> expired =
        rows.stream()
            .filter(head -> settings.pauses().expiry(settings.withFullLifetime(head), "") <= now)
            .toList();
    boolean end = rows.size() < chunk;
    long next = end ? NEW_PASS : rows.getLast().position() + 1;
    long firstExpiry =
        rows.stream()
            .map(settings::withFullLifetime)
            .mapToLong(ItemHead::expireAt)
            .min()
            .orElse(ItemHead.NEVER);
    return new LoopMessage.ExpiredFound(
        backlog.dueAt(), range, expired, firstExpiry, next, !end && !expired.isEmpty());
  }
}
