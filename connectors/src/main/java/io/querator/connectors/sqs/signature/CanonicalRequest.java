package io.querator.connectors.sqs.signature;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.querator.connectors.sqs.SqsError;
import io.querator.connectors.sqs.SqsException;
import io.querator.connectors.sqs.SqsRequest;
import java.net.URLDecoder;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Writes the text that a signature covers, as "Create a signed AWS API request" in the IAM User
/// Guide defines it. Each character of the text stands for one byte.
final class CanonicalRequest {
  private static final HexFormat UPPER_HEX = HexFormat.of().withUpperCase();
  private static final Pattern BLANKS = Pattern.compile("[ \t]+");

  private CanonicalRequest() {}

  /// @param bodyHash the SHA-256 of the body, in hexadecimal
  /// @throws SqsException if the query string is malformed or ambiguous
  static String of(SqsRequest request, List<String> signedHeaders, String bodyHash) {
    StringBuilder text = new StringBuilder(512).append(request.method()).append('\n');
    // All services except S3 encode the already encoded path a second time.
    text.append(encode(request.path(), "-._~/")).append('\n');
    text.append(query(request.query())).append('\n');
    for (String name : signedHeaders) {
      text.append(name).append(':').append(headerValue(request.rawHeaders(name))).append('\n');
    }
    text.append('\n').append(String.join(";", signedHeaders));
    return text.append('\n').append(bodyHash).toString();
  }

  private static String headerValue(List<String> values) {
    StringJoiner joined = new StringJoiner(",");
    for (String value : values) {
      String stripped = value.strip();
      boolean canonical = !stripped.contains("  ") && stripped.indexOf('\t') < 0;
      joined.add(canonical ? stripped : BLANKS.matcher(stripped).replaceAll(" "));
    }
    return joined.toString();
  }

  /// Sorting makes the signature independent of the parameters' order. A name may therefore occur
  /// only once, or reordering could change which value takes effect.
  private static String query(String query) {
    Map<String, String> parameters = new TreeMap<>();
    for (String pair : query.split("&", -1)) {
      String[] parts = pair.split("=", 2);
      if (!pair.isEmpty()
          && parameters.put(recode(parts[0]), parts.length == 2 ? recode(parts[1]) : "") != null) {
        throw SqsError.INCOMPLETE_SIGNATURE.because("The query string repeats a parameter.");
      }
    }
    StringJoiner text = new StringJoiner("&");
    parameters.forEach((name, value) -> text.add(name + "=" + value));
    return text.toString();
  }

  /// Decodes as the adapter does, so that the signature covers exactly what the adapter executes.
  private static String recode(String encoded) {
    try {
      return encode(URLDecoder.decode(encoded, ISO_8859_1), "-._~");
    } catch (IllegalArgumentException e) {
      throw SqsError.INCOMPLETE_SIGNATURE.because("The query string is not percent-encoded.");
    }
  }

  /// @param kept the characters that stay as they are, besides letters and digits
  private static String encode(String text, String kept) {
    StringBuilder encoded = new StringBuilder(text.length());
    for (byte b : text.getBytes(ISO_8859_1)) {
      if (b > 0 && (Character.isLetterOrDigit(b) || kept.indexOf(b) >= 0)) {
        encoded.append((char) b);
      } else {
        encoded.append('%').append(UPPER_HEX.toHexDigits(b));
      }
    }
    return encoded.toString();
  }
}
