package io.querator.benchmarks.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.client.AwsAccessKeyId;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Signs the requests of one connection with Signature V4. It takes far less processor time than an
/// SDK's signer, because all requests carry the time at which it was created. It can therefore be
/// used for 15 minutes.
final class Signer {
  private static final String HMAC = "HmacSHA256";
  private static final String SIGNED_HEADERS = "host;x-amz-date;x-amz-target";

  private final String canonicalStart;
  private final String toSignStart;
  private final String headersStart;
  private final MessageDigest sha256;
  private final Mac hmac;

  Signer(URI node, String apiKey) {
    String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
    String scope = time.substring(0, time.indexOf('T')) + "/us-east-1/sqs/aws4_request";
    canonicalStart =
        "POST\n/\n\nhost:%s\nx-amz-date:%s\nx-amz-target:AmazonSQS."
            .formatted(node.getRawAuthority(), time);
    toSignStart = "AWS4-HMAC-SHA256\n" + time + "\n" + scope + "\n";
    headersStart =
        "X-Amz-Date: %s\r\nAuthorization: AWS4-HMAC-SHA256 Credential=%s/%s, SignedHeaders=%s, Signature="
            .formatted(time, AwsAccessKeyId.of(apiKey).text(), scope, SIGNED_HEADERS);
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
      hmac = Mac.getInstance(HMAC);
      hmac.init(new SecretKeySpec(("AWS4" + apiKey).getBytes(UTF_8), HMAC));
      for (String part : scope.split("/", -1)) {
        hmac.init(new SecretKeySpec(hmac.doFinal(part.getBytes(UTF_8)), HMAC));
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign requests", e);
    }
  }

  /// Returns the header lines that sign a request of the JSON protocol.
  String headers(String action, String body) {
    String canonical = canonicalStart + action + "\n\n" + SIGNED_HEADERS + "\n" + hash(body);
    byte[] signature = hmac.doFinal((toSignStart + hash(canonical)).getBytes(UTF_8));
    return headersStart + HexFormat.of().formatHex(signature) + "\r\n";
  }

  private String hash(String text) {
    return HexFormat.of().formatHex(sha256.digest(text.getBytes(UTF_8)));
  }
}
