package io.querator.client.internal.base;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.client.Credentials;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.work.Ending;
import io.querator.client.work.Ending.Kind;
import io.querator.client.work.Internals;
import io.querator.client.work.Verdict;
import java.time.Duration;

/// Creates and amends the [Ending] of an attempt.
public final class Endings {
  public static final Ending COMPLETED = new Ending(Kind.COMPLETED, "", null);
  public static final Ending RELEASED = new Ending(Kind.RELEASED, "", null);
  public static final Ending LOST = new Ending(Kind.LOST, "", null);

  private Endings() {}

  public static Ending retried(String error) {
    return new Ending(Kind.RETRIED, error, null);
  }

  /// Returns the outcome for an exception that a handler has thrown.
  public static Ending of(Throwable thrown) {
    return thrown instanceof Verdict verdict
        ? masked(Internals.endingOf(verdict))
        : retried(Throwables.describe(thrown));
  }

  private static Ending masked(Ending ending) {
    return new Ending(ending.kind(), Credentials.mask(ending.error()), ending.delay());
  }

  /// Adds a note to the error of a failure, which is shortened to make room.
  public static Ending withNote(Ending ending, String note) {
    int room = Math.max(0, Limits.ITEM_ERROR_BYTES_MAX - Text.utf8Bytes("; " + note));
    return ending.kind() == Kind.RELEASED
        ? ending
        : new Ending(ending.kind(), storable(ending.error(), room) + "; " + note, ending.delay());
  }

  /// Adds the stack trace of `thrown` to the error, unless it is a [Verdict].
  public static Ending withStackTrace(Ending ending, Throwable thrown) {
    int room = Limits.ITEM_ERROR_BYTES_MAX - Text.utf8Bytes(ending.error());
    return thrown instanceof Verdict
        ? ending
        : retried(ending.error() + Throwables.stackTrace(thrown, room));
  }

  /// Formats the delay for a request.
  public static String delayText(Ending ending) {
    Duration delay = ending.delay();
    return delay == null ? "" : GoDuration.format(delay);
  }

  /// Cuts a text, and replaces the characters that a node refuses.
  public static String storable(String error, int bytesMax) {
    byte[] bytes = error.replace('\0', ' ').getBytes(UTF_8);
    int end = Math.min(bytes.length, bytesMax);
    // Do not cut inside a character. Bytes of the form 10xxxxxx are UTF-8 continuation bytes.
    while (end < bytes.length && (bytes[end] & 0xC0) == 0x80) {
      end--;
    }
    return new String(bytes, 0, end, UTF_8);
  }
}
