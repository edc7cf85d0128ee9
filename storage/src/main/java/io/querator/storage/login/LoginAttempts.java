package io.querator.storage.login;

import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Remembers which passwords of one account a server has refused. Such a password is tried again
/// after ten seconds and then every two minutes, so a password file that is two minutes late causes
/// only two failed logins. The pools' threads share this state under its monitor.
public final class LoginAttempts {
  private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(2);

  /// How long logins wait for the outcome of the first one. It is short, because that one may hang.
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// Beyond this number, the oldest refusal is forgotten.
  private static final int REFUSALS_MAX = 8;

  private record Refusal(Exception error, long untilNanos) {}

  /// A running login, which is closed after its outcome has been recorded.
  public interface Running extends AutoCloseable {
    @Override
    void close();
  }

  private final LongSupplier nanoTime;
  private final SequencedMap<@Nullable String, Refusal> refusals = new LinkedHashMap<>();

  /// When the login began for which others wait, or null if none is running.
  private @Nullable Long firstSinceNanos;

  LoginAttempts(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /// Waits briefly for a login that is already running. After a restart of the database, all pools
  /// would otherwise fail at once.
  public synchronized Running begin() throws InterruptedException {
    Long since = firstSinceNanos;
    if (since == null) {
      firstSinceNanos = nanoTime.getAsLong();
      return this::endFirst;
    }
    while (since.equals(firstSinceNanos) && nanoTime.getAsLong() - since < WAIT_NANOS) {
      TimeUnit.NANOSECONDS.timedWait(this, since + WAIT_NANOS - nanoTime.getAsLong());
    }
    return () -> {};
  }

  private synchronized void endFirst() {
    firstSinceNanos = null;
    notifyAll();
  }

  /// Returns the error because of which `password` must not be tried now, or null.
  public synchronized @Nullable Exception pausedBy(@Nullable String password) {
    Refusal last = refusals.get(password);
    return last != null && nanoTime.getAsLong() - last.untilNanos() < 0 ? last.error() : null;
  }

  /// Ends the pauses of a password that was accepted, or has just been configured.
  public synchronized void forget(@Nullable String password) {
    refusals.remove(password);
  }

  /// Starts a pause, unless a simultaneous login has already started one.
  public synchronized void refused(@Nullable String password, Exception error) {
    if (pausedBy(password) != null) {
      return;
    }
    long pauseNanos = refusals.containsKey(password) ? PAUSE_NANOS : FIRST_PAUSE_NANOS;
    refusals.putLast(password, new Refusal(error, nanoTime.getAsLong() + pauseNanos));
    if (refusals.size() > REFUSALS_MAX) {
      refusals.pollFirstEntry();
    }
  }

  /// Forgets the refusals of all other passwords, because the server no longer accepts `password`
  /// and may have been given one of those.
  public synchronized void replaced(@Nullable String password) {
    refusals.keySet().removeIf(other -> !Objects.equals(other, password));
  }
}
