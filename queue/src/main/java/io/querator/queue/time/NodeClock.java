package io.querator.queue.time;

import io.querator.storage.Micros;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/// The two times of a node. Thread-safe, but only one thread at a time may call [#follow].
///
/// [#instant] is *monotonic time*, which is for request deadlines and durations. It never jumps,
/// and it stands still while the machine sleeps. [#calendar] is for times that are stored, shown to
/// users or given by them. It is monotonic time plus the forward jumps of the system clock that the
/// database has confirmed.
///
/// For example, a laptop sleeps from 12:00 to 13:00. After its next heartbeat to the database,
/// calendar time is 13:00, while monotonic time is still 12:00. The two must therefore never be
/// compared.
public final class NodeClock implements InstantSource {
  /// Clocks that differ by at most this much agree. A larger change of their difference is a jump.
  public static final long TOLERANCE_MICROS = 2_000_000;

  private final InstantSource monotonic;
  private final InstantSource system;
  private final InstantSource calendar;
  private volatile long jumpedMicros;
  private volatile DeletionHold hold = DeletionHold.NONE;

  /// @param system the operating system's clock, which may jump at any time
  public NodeClock(InstantSource monotonic, InstantSource system) {
    this.monotonic = monotonic;
    this.system = system;
    calendar = () -> monotonic.instant().plus(Micros.duration(jumpedMicros));
  }

  /// Creates a clock whose calendar time never jumps.
  public NodeClock(InstantSource monotonic) {
    this(monotonic, monotonic);
  }

  /// Returns the monotonic time.
  @Override
  public Instant instant() {
    return monotonic.instant();
  }

  public InstantSource calendar() {
    return calendar;
  }

  public InstantSource system() {
    return system;
  }

  /// Returns how far the system clock has drifted ahead of calendar time, or zero if it is behind
  /// or has jumped. An item's creation time can be ahead by that much, because it is never before
  /// the system time at which its request arrived.
  public Duration drift() {
    long lead = Micros.of(system.instant()) - Micros.of(calendar.instant());
    return lead > 0 && lead <= TOLERANCE_MICROS ? Micros.duration(lead) : Duration.ZERO;
  }

  /// Returns calendar time minus monotonic time. It never decreases.
  public long jumpedMicros() {
    return jumpedMicros;
  }

  /// Returns the hold that the last jump has started, in monotonic time.
  public DeletionHold hold() {
    return hold;
  }

  /// Advances calendar time if both the system clock and the database's clock are ahead of it. If
  /// those two disagree, it advances only to the earlier one.
  ///
  /// @param databaseTime a time that the database has already reached
  /// @return how far calendar time has jumped, which is usually zero
  public Duration follow(Instant databaseTime) {
    long systemTime = Micros.of(system.instant());
    long database = Micros.of(databaseTime);
    // Read last, so that a pause of this thread cannot look like a jump.
    long now = Micros.of(calendar.instant());
    if (Math.min(systemTime, database) - now <= TOLERANCE_MICROS) {
      return Duration.ZERO;
    }
    long jump = (systemTime - database <= TOLERANCE_MICROS ? systemTime : database) - now;
    long before = jumpedMicros;
    hold = hold.afterJump(jump, now - before); // A thread that sees the jump must see the hold.
    jumpedMicros = before + jump;
    return Micros.duration(jump);
  }
}
