package io.querator.queue.loop;

import io.querator.storage.StorageException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/// Remembers why a partition last failed, for operators. The partition loop records the errors, and
/// any thread may read them.
///
/// The partition's status alone is misleading. If a database can be read but not written, as with a
/// full disk, the partition reloads after each failed commit, and seems healthy most of the time. A
/// failed turn therefore counts until a commit succeeds or, without traffic, for a few seconds.
public final class RecentErrors {
  /// A turn that takes this long makes calls time out.
  public static final Duration TURN_MAX = Duration.ofSeconds(3);

  /// How long a single failed turn counts. It is long enough to see whether the next turn hangs.
  private static final Duration AFTER_ONE = TURN_MAX.plusSeconds(1);

  private static final Duration AFTER_SEVERAL = Duration.ofSeconds(15);

  private final InstantSource clock;
  private volatile String last = "";

  /// Until when the last failed turn counts, or null if a commit has succeeded since.
  private volatile @Nullable Instant until;

  private volatile boolean hasFailedSinceCommit;

  RecentErrors(InstantSource clock) {
    this.clock = clock;
  }

  /// Returns the most recent error, however old it is, or an empty string.
  public String last() {
    return last;
  }

  /// Whether a turn has failed recently, and no commit has succeeded since.
  public boolean areTurnsFailing() {
    Instant end = until;
    return end != null && clock.instant().isBefore(end);
  }

  /// Whether an error has occurred since the last successful commit, however long ago.
  public boolean hasFailedSinceCommit() {
    return hasFailedSinceCommit;
  }

  /// Records an exception that a turn has thrown.
  public void turnFailed(Throwable cause) {
    turnFailed(describe(cause));
  }

  void turnFailed(String error) {
    last = error;
    hasFailedSinceCommit = true;
    until = clock.instant().plus(until == null ? AFTER_ONE : AFTER_SEVERAL);
  }

  void storageFailed(StorageException cause) {
    last = describe(cause);
    hasFailedSinceCommit = true;
  }

  void committed(long commitNanos) {
    if (commitNanos >= TURN_MAX.toNanos()) {
      turnFailed("a commit took longer than " + TURN_MAX.toSeconds() + " seconds");
    } else if (hasFailedSinceCommit) {
      hasFailedSinceCommit = false;
      until = null;
    }
  }

  /// Only the messages of the stores are written for operators. Others could quote an item.
  private static String describe(Throwable cause) {
    return cause instanceof StorageException
        ? String.valueOf(cause.getMessage())
        : "unexpected " + cause.getClass().getSimpleName() + ", see the owner's log";
  }
}
