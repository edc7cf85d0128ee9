package io.querator.client.http;

import java.util.Map;

/// An HTTP response.
///
/// @param headers by their lower-case names; the values of a repeated header are joined by commas
/// @param truncated whether the body was longer than [Request#responseBytesMax()], and `body` is
///   only its beginning
public record Response(int status, Map<String, String> headers, byte[] body, boolean truncated) {
  /// Returns the value of a header, or an empty string.
  public String header(String lowerCaseName) {
    return headers.getOrDefault(lowerCaseName, "");
  }
}
