package io.querator.client.push;

import io.querator.client.Text;
import io.querator.client.http.Origin;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.regex.Pattern;

/// A URL that a node may send items to. [#toString] leaves out the query, which may hold a token.
///
/// @param origin has its host in lower case
/// @param path percent-encoded; it begins with `/`
/// @param query empty, or `?` and the percent-encoded query
public record PushUrl(Origin origin, String path, String query) {
  public static final int BYTES_MAX = 2000;

  /// Servers differ in what they take for a separator, so encoded slashes and `;` count too.
  private static final Pattern DOT_SEGMENT =
      Pattern.compile("(?i)(/|%2f|%5c)(\\.|%2e){1,2}($|/|;|%2f|%5c|%3b)");

  /// @throws IllegalArgumentException with a message that says what is wrong, and does not quote
  ///   the URL
  public static PushUrl parse(String text) {
    if (Text.utf8Bytes(text) > BYTES_MAX) {
      throw new IllegalArgumentException("it must not be longer than 2000 bytes");
    }
    URI url = uri(text);
    Origin origin = Origin.of(url);
    if (url.getRawFragment() != null) {
      throw new IllegalArgumentException("it must not contain a fragment");
    }
    String path = url.getRawPath().isEmpty() ? "/" : url.getRawPath();
    if (DOT_SEGMENT.matcher(path).find()) {
      throw new IllegalArgumentException("its path must not contain the segments '.' or '..'");
    }
    return new PushUrl(
        new Origin(origin.secure(), origin.host().toLowerCase(Locale.ROOT), origin.port()),
        path,
        url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
  }

  private static URI uri(String text) {
    try {
      return new URI(new URI(text).toASCIIString());
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(
          "it must be a URL such as https://example.com/hook, without spaces or backslashes");
    }
  }

  /// Whether this URL has the origin of `prefix`, and a path that equals the prefix's path or
  /// continues it at a `/`.
  public boolean isBelow(PushUrl prefix) {
    String folder = prefix.path.endsWith("/") ? prefix.path : prefix.path + "/";
    return origin.equals(prefix.origin) && (path.equals(prefix.path) || path.startsWith(folder));
  }

  /// The path and the query, for the request line.
  public String target() {
    return path + query;
  }

  @Override
  public String toString() {
    return origin + path;
  }
}
