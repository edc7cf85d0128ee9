package io.querator.webhook;

import io.querator.client.http.Response;
import io.querator.client.work.RetryAfter;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// What a receiver has responded to a [Webhook].
///
/// @param body the beginning of the response body, as text that a node can store. For a redirect,
///   it names the target instead
/// @param retryAfter the header `Retry-After` of a 429 or 503, from one second to a year, or null
public record WebhookAnswer(int status, String body, @Nullable Duration retryAfter) {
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
    String location = response.status() / 100 == 3 ? response.header("location") : "";
    // A redirect usually repeats the query, which may hold a token.
    String body =
        location.isEmpty()
            ? ResponseText.of(response)
            : "redirects are not followed, and this one leads to "
                + location.replaceFirst("\\?.*", "?...");
    Duration retryAfter =
        meaning(response.status()) == Meaning.BUSY
            ? RetryAfter.parse(response.header("retry-after"), response.header("date"), now)
                .orElse(null)
            : null;
    return new WebhookAnswer(response.status(), body, retryAfter);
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
