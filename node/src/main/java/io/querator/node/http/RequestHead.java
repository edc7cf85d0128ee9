package io.querator.node.http;

import io.helidon.http.Header;
import io.helidon.http.HeaderNames;
import io.helidon.http.ServerRequestHeaders;
import io.querator.node.http.transport.RequestReader;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The validated target and body length of a request.
///
/// These checks replace Helidon's header validation, which rejects every HTTP/1.0 request that has
/// no `Host` header.
///
/// @param path without query, as it was sent
/// @param host the host that the request is addressed to, or null if it names none
/// @param bodyBytes the length of the body, -1 if it comes in chunks
record RequestHead(String path, @Nullable Authority host, long bodyBytes) {
  /// A request target in absolute form, as sent to proxies (RFC 9112 section 3.2.2).
  private static final Pattern ABSOLUTE =
      Pattern.compile("https?://([^/]*)(.*)", Pattern.CASE_INSENSITIVE);

  /// Unlike `equalsIgnoreCase`, this ignores the case of ASCII letters only.
  private static final Pattern CHUNKED = Pattern.compile("chunked", Pattern.CASE_INSENSITIVE);

  /// @param target of the request line, without query
  /// @throws io.helidon.http.RequestException if the headers are invalid or ambiguous
  static RequestHead of(String target, ServerRequestHeaders headers, boolean http10) {
    try {
      headers.forEach(Header::validate);
    } catch (IllegalArgumentException e) {
      throw RequestReader.badRequest(String.valueOf(e.getMessage()));
    }
    String host = host(headers, http10);
    String path = target;
    if (!target.startsWith("/")) {
      Matcher absolute = ABSOLUTE.matcher(target);
      if (absolute.matches()) {
        host = absolute.group(1);
        path = absolute.group(2).isEmpty() ? "/" : absolute.group(2);
      }
    }
    return new RequestHead(path, host == null ? null : authority(host), bodyBytes(headers));
  }

  private static @Nullable String host(ServerRequestHeaders headers, boolean http10) {
    List<String> hosts = headers.all(HeaderNames.HOST, List::of);
    if (hosts.isEmpty() && http10) {
      return null;
    }
    if (hosts.size() != 1) {
      throw RequestReader.badRequest(
          hosts.isEmpty()
              ? "Host header must be present in the request"
              : "Only a single Host header is allowed in request");
    }
    return HeaderText.of(hosts.getFirst());
  }

  private static Authority authority(String host) {
    try {
      return Authority.parse(host);
    } catch (IllegalArgumentException e) {
      throw RequestReader.badRequest("Invalid Host header: " + e.getMessage());
    }
  }

  /// Rejects ambiguous lengths. With an unknown `Transfer-Encoding`, Helidon would assume an empty
  /// body and parse the real body as the next request (RFC 9112 sections 6.1 and 6.3).
  private static long bodyBytes(ServerRequestHeaders headers) {
    boolean sized = headers.contains(HeaderNames.CONTENT_LENGTH);
    if (headers.contains(HeaderNames.TRANSFER_ENCODING)) {
      Header coding = headers.get(HeaderNames.TRANSFER_ENCODING);
      if (sized || coding.valueCount() != 1 || !CHUNKED.matcher(coding.get()).matches()) {
        throw RequestReader.badRequest("the length of the body is ambiguous");
      }
      return -1;
    }
    if (!sized) {
      return 0;
    }
    Header length = headers.get(HeaderNames.CONTENT_LENGTH);
    String digits = length.get();
    if (length.valueCount() != 1 || digits.isEmpty() || digits.length() > 18) {
      throw RequestReader.badRequest("the length of the body is ambiguous");
    }
    long bytes = 0;
    for (int i = 0; i < digits.length(); i++) {
      int digit = digits.charAt(i) - '0';
      if (digit < 0 || digit > 9) {
        throw RequestReader.badRequest("the length of the body is not a number");
      }
      bytes = bytes * 10 + digit;
    }
    return bytes;
  }
}
