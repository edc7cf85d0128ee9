package io.querator.client.work;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.querator.client.Credentials;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.Text;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The outcome of one attempt to process an item.
///
/// @param error why the item was retried or rejected, and otherwise empty. It is truncated to the
///   length that a node stores
/// @param delay the time until a retried or released item is available again, or null for the
///   queue's default
public record Ending(Kind kind, String error, @Nullable Duration delay) {
  static final Ending COMPLETED = new Ending(Kind.COMPLETED, "", null);
  static final Ending RELEASED = new Ending(Kind.RELEASED, "", null);
  static final Ending LOST = new Ending(Kind.LOST, "", null);

  /// What has become of the item.
  public enum Kind {
    COMPLETED,
    RETRIED,
    RELEASED,
    REJECTED,
    /// The lease has ended, or will end, before a node confirmed the outcome. The item may be
    /// delivered again.
    LOST
  }

  public Ending {
    requireNonNull(kind, "kind");
    error = error.isEmpty() ? error : storable(error, Limits.ITEM_ERROR_BYTES_MAX);
    if (delay != null) {
      Ranges.check("delay", delay, Duration.ZERO, Limits.DELAY_MAX);
    }
  }

  static Ending retried(String error) {
    return new Ending(Kind.RETRIED, error, null);
  }

  /// Returns the outcome for an exception that a handler has thrown.
  static Ending of(Throwable thrown) {
    return thrown instanceof Verdict verdict
        ? verdict.ending().masked()
        : retried(Throwables.describe(thrown));
  }

  private Ending masked() {
    return new Ending(kind, Credentials.mask(error), delay);
  }

  /// Adds a note to the error of a failure, which is shortened to make room.
  Ending withNote(String note) {
    int room = Math.max(0, Limits.ITEM_ERROR_BYTES_MAX - Text.utf8Bytes("; " + note));
    return kind == Kind.RELEASED
        ? this
        : new Ending(kind, storable(error, room) + "; " + note, delay);
  }

  /// Adds the stack trace of `thrown` to the error, unless it is a [Verdict].
  Ending withStackTrace(Throwable thrown) {
    int room = Limits.ITEM_ERROR_BYTES_MAX - Text.utf8Bytes(error);
    return thrown instanceof Verdict ? this : retried(error + Throwables.stackTrace(thrown, room));
  }

  /// Formats the delay for a request.
  String delayText() {
    return delay == null ? "" : GoDuration.format(delay);
  }

  /// Cuts a text, and replaces the characters that a node refuses.
  static String storable(String error, int bytesMax) {
    byte[] bytes = error.replace('\0', ' ').getBytes(UTF_8);
    int end = Math.min(bytes.length, bytesMax);
    // Do not cut inside a character. Bytes of the form 10xxxxxx are UTF-8 continuation bytes.
    while (end < bytes.length && (bytes[end] & 0xC0) == 0x80) {
      end--;
    }
    return new String(bytes, 0, end, UTF_8);
  }
}
