package io.querator.client;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Masks the passwords and tokens that libraries quote in their exceptions. All SDKs pass the cases
/// in `tests/credentials.json`. This class is not part of the API.
public final class Credentials {
  /// The first group of each pattern precedes the secret.
  private static final List<Pattern> PATTERNS =
      Stream.of(
              "(://)[^\\s/\"]+(?=@)",
              "(authorization[\"']?[:=] ?[\"'\\[]?(?:basic|bearer|token) |\\bbearer (?![a-z]{1,15}\\.?(?:[\\s,:;=]|$)))[\\w.~+/=-]+",
              "((?:password|passwd|secret|token|api[_-]?key|signature|[?&]key|[?&]sig)=[\"']?)[^\\s&;,\"')]+")
          .map(pattern -> Pattern.compile(pattern, Pattern.CASE_INSENSITIVE))
          .toList();

  private Credentials() {}

  /// Returns the text with `***` in place of each credential.
  public static String mask(String text) {
    String masked = text;
    for (Pattern pattern : PATTERNS) {
      masked = pattern.matcher(masked).replaceAll("$1***");
    }
    return masked;
  }
}
