package io.querator.client.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.client.Limits;
import io.querator.client.http.Response;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What a receiver has responded to a [Webhook].
///
/// @param body the beginning of the response body, as text that a node can store
/// @param retryAfter the header `Retry-After` of a 429 or 503, from one second to a year, or null
public record WebhookAnswer(int status, String body, @Nullable Duration retryAfter) {
  private static final Pattern SECONDS = Pattern.compile("\\d{1,18}");

  /// What the status means for the item.
  public enum Meaning {
    /// The item is done.
    ACCEPTED,
    /// The item can never succeed.
    REJECTED,
    /// The receiver asks for the item to be sent later.
    BUSY,
    /// The attempt has failed.
    FAILED
  }

  /// @param now the time to which a date in `Retry-After` is compared
  public static WebhookAnswer of(Response response, Instant now) {
    String body = new String(response.body(), UTF_8).replace("\0", "").strip();
    boolean busy = meaning(response.status()) == Meaning.BUSY;
    return new WebhookAnswer(
        response.status(), body, busy ? delay(response.header("retry-after"), now) : null);
  }

  /// Reads both forms of RFC 9110 section 10.2.3. Returns null for any other text.
  private static @Nullable Duration delay(String text, Instant now) {
    try {
      long seconds =
          SECONDS.matcher(text).matches()
              ? Long.parseLong(text)
              : ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME).toEpochSecond()
                  - now.getEpochSecond();
      return Duration.ofSeconds(Math.max(1, Math.min(seconds, Limits.DELAY_MAX.toSeconds())));
    } catch (DateTimeParseException e) {
      return null;
    }
  }

  public Meaning meaning() {
    return meaning(status);
  }

  private static Meaning meaning(int status) {
    return switch (status) {
      case 422 -> Meaning.REJECTED;
      case 429, 503 -> Meaning.BUSY;
      default -> status / 100 == 2 ? Meaning.ACCEPTED : Meaning.FAILED;
    };
  }

  /// The item's error if it was not accepted, such as `HTTP 500: out of memory`.
  public String error() {
    return "HTTP " + status + (body.isEmpty() ? "" : ": " + body);
  }
}
