package io.querator.connectors.sqs.signature;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.querator.api.RequestBody;
import io.querator.connectors.sqs.SqsError;
import io.querator.connectors.sqs.SqsException;
import io.querator.connectors.sqs.SqsRequest;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// A request whose signature is well-formed, is meant for SQS and is recent. [#verify] checks
/// whether the signature is also correct.
final class SignedRequest {
  private static final Duration SKEW_MAX = Duration.ofMinutes(15);
  private static final String HMAC = "HmacSHA256";

  /// Times as in `20260101T120000Z`.
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC)
          .withResolverStyle(ResolverStyle.STRICT);

  private final SqsRequest request;
  private final AuthorizationHeader header;

  /// When the request was signed, in the format of [#TIME].
  private final String time;

  private SignedRequest(SqsRequest request, AuthorizationHeader header, String time) {
    this.request = request;
    this.header = header;
    this.time = time;
  }

  /// Makes the checks that need neither the secret nor the body.
  ///
  /// @throws SqsException if one of them fails
  static SignedRequest of(SqsRequest request, Instant now) {
    String authorization = single(request, "Authorization");
    AuthorizationHeader header =
        AuthorizationHeader.parse(authorization == null ? "" : authorization);
    checkSigned(header, "host");
    if (single(request, "X-Amz-Target") != null) {
      checkSigned(header, "x-amz-target");
    }
    String time = time(request);
    checkRecent(time, now);
    checkScope(header.scope(), time);
    return new SignedRequest(request, header, time);
  }

  String accessKeyId() {
    return header.accessKeyId();
  }

  /// Always hashes the body itself, whatever the header `X-Amz-Content-Sha256` claims.
  ///
  /// @throws SqsException unless this request was signed with this secret
  void verify(String secret, RequestBody body) {
    if (!MessageDigest.isEqual(bytes(signature(secret, body)), bytes(header.signature()))) {
      throw mismatch(
          "The request signature we calculated does not match the signature you provided. The "
              + "secret access key must be the API key, and a proxy must not change the header "
              + "Host.");
    }
  }

  private String signature(String secret, RequestBody body) {
    try {
      HexFormat hex = HexFormat.of();
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      sha256.update(body.bytes(), 0, body.length());
      String canonical =
          CanonicalRequest.of(request, header.signedHeaders(), hex.formatHex(sha256.digest()));
      String toSign =
          String.join(
              "\n",
              AuthorizationHeader.ALGORITHM,
              time,
              String.join("/", header.scope()),
              hex.formatHex(sha256.digest(bytes(canonical))));
      Mac hmac = Mac.getInstance(HMAC);
      hmac.init(new SecretKeySpec(bytes("AWS4" + secret), HMAC));
      for (String part : header.scope()) {
        hmac.init(new SecretKeySpec(hmac.doFinal(bytes(part)), HMAC));
      }
      return hex.formatHex(hmac.doFinal(bytes(toSign)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has SHA-256 and its HMAC", e);
    }
  }

  private static @Nullable String single(SqsRequest request, String name) {
    List<String> values = request.rawHeaders(name);
    if (values.size() > 1) {
      throw incomplete("The request has more than one '" + name + "' header.");
    }
    return values.isEmpty() ? null : values.getFirst();
  }

  private static void checkSigned(AuthorizationHeader header, String name) {
    if (!header.signedHeaders().contains(name)) {
      throw incomplete("'" + name + "' must be a 'SignedHeader' in the AWS Authorization.");
    }
  }

  private static String time(SqsRequest request) {
    String time = single(request, "X-Amz-Date");
    if (time != null) {
      return time;
    }
    String date = single(request, "Date");
    if (date == null) {
      throw incomplete(
          "Authorization header requires existence of either a 'X-Amz-Date' or a 'Date' header.");
    }
    try {
      return TIME.format(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from));
    } catch (DateTimeParseException e) {
      return date; // Date may also have the format of X-Amz-Date, which checkRecent requires.
    }
  }

  /// SDKs recognize the beginnings of these messages, and correct their clocks.
  private static void checkRecent(String time, Instant now) {
    Instant signedAt;
    try {
      signedAt = TIME.parse(time, Instant::from);
    } catch (DateTimeParseException e) {
      throw incomplete("Date must be in ISO-8601 'basic format', such as 20260101T120000Z.");
    }
    if (signedAt.isBefore(now.minus(SKEW_MAX))) {
      throw mismatch(
          "Signature expired: %s is now earlier than %s (%s - 15 min.)"
              .formatted(time, TIME.format(now.minus(SKEW_MAX)), TIME.format(now)));
    }
    if (signedAt.isAfter(now.plus(SKEW_MAX))) {
      throw mismatch(
          "Signature not yet current: %s is still later than %s (%s + 15 min.)"
              .formatted(time, TIME.format(now.plus(SKEW_MAX)), TIME.format(now)));
    }
  }

  private static void checkScope(List<String> scope, String time) {
    if (!time.substring(0, time.indexOf('T')).equals(scope.getFirst())) {
      throw mismatch("Date in Credential scope does not match the date of the request.");
    }
    if (!scope.get(2).equals("sqs")) {
      throw mismatch("Credential should be scoped to correct service: 'sqs'.");
    }
    if (!scope.getLast().equals("aws4_request")) {
      throw mismatch("Credential should be scoped with a valid terminator: 'aws4_request'.");
    }
  }

  /// Each character of a raw header stands for one byte.
  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private static SqsException incomplete(String message) {
    return SqsError.INCOMPLETE_SIGNATURE.because(message);
  }

  private static SqsException mismatch(String message) {
    return SqsError.SIGNATURE_DOES_NOT_MATCH.because(message);
  }
}
