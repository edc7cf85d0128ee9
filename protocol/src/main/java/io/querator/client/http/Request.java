package io.querator.client.http;

import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A POST, or a GET if it has no body. The headers and the body are not copied.
///
/// @param target the percent-encoded path and query
/// @param responseBytesMax how much of the response body is read; see [Response#truncated()]
public record Request(
    Origin origin,
    String target,
    Map<String, String> headers,
    byte @Nullable [] body,
    long responseBytesMax) {
  /// Headers that describe the connection or the framing, which only the sender may set.
  private static final Set<String> RESERVED =
      Set.of("host", "connection", "content-length", "transfer-encoding", "expect", "upgrade");

  /// The largest array that every JVM can allocate.
  private static final long ARRAY_BYTES_MAX = Integer.MAX_VALUE - 16;

  /// @throws IllegalArgumentException if the target or a header cannot be sent as it is
  public Request {
    if (!target.startsWith("/") || !consistsOf(target, '!', '~', "")) {
      throw new IllegalArgumentException("not a percent-encoded path: " + target);
    }
    headers.forEach(Request::checkHeader);
    responseBytesMax = Math.min(responseBytesMax, ARRAY_BYTES_MAX);
  }

  /// @throws IllegalArgumentException also if [Origin#of] refuses the URL
  public static Request to(
      URI url, Map<String, String> headers, byte @Nullable [] body, long responseBytesMax) {
    URI ascii = URI.create(url.toASCIIString());
    Origin origin = Origin.of(ascii);
    String path = ascii.getRawPath().isEmpty() ? "/" : ascii.getRawPath();
    String query = ascii.getRawQuery() == null ? "" : "?" + ascii.getRawQuery();
    return new Request(origin, path + query, headers, body, responseBytesMax);
  }

  /// Refuses the control characters U+0080 to U+009F, which HttpCore sends as `?`. The constructor
  /// accepts them, because stored push settings may have them.
  ///
  /// @throws IllegalArgumentException if a header has one
  public Request requireNoControls() {
    headers.forEach((name, value) -> {
      if (value.chars().anyMatch(c -> c >= 0x80 && c <= 0x9f)) {
        throw notText(name);
      }
    });
    return this;
  }

  private static IllegalArgumentException notText(String header) {
    return new IllegalArgumentException(
        "the header " + header + " must be one line of ISO 8859-1 text");
  }

  private static void checkHeader(String name, String value) {
    String lowerCase = name.toLowerCase(Locale.ROOT);
    if (name.isEmpty()
        || !consistsOf(name, '!', '~', "")
        || !consistsOf(lowerCase, 'a', 'z', "-0123456789!#$%&'*+.^_`|~")
        || RESERVED.contains(lowerCase)) {
      throw new IllegalArgumentException("a request cannot have a header named '" + name + "'");
    }
    if (!consistsOf(value, ' ', '\u00ff', "\t") || value.indexOf('\u007f') >= 0) {
      throw notText(name);
    }
  }

  private static boolean consistsOf(String text, char first, char last, String others) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if ((c < first || c > last) && others.indexOf(c) < 0) {
        return false;
      }
    }
    return true;
  }

  public String url() {
    return origin + target;
  }
}
