package io.querator.node.peer;

import static java.util.Objects.requireNonNull;

import io.querator.node.http.FrameSigner;
import io.querator.node.http.RequestHeaders;
import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The fields of a request between nodes that are signed with the cluster secret, using
/// HMAC-SHA-256 (RFC 2104).
///
/// @param from the sending node
/// @param to the receiving node, so that the request cannot be replayed to another node
/// @param atMillis the time of signing, in epoch milliseconds on the receiver's clock
/// @param partition the key of the target partition, or empty if there is none
/// @param timeoutMillis how long the sender waits
/// @param digest SHA-256 of the body
/// @param about headers that change what the request means
record Signature(
    String path,
    String from,
    String to,
    long atMillis,
    String partition,
    long timeoutMillis,
    byte[] digest,
    String about) {
  static final String HEADER = "Querator-Peer";

  /// The version of the protocol between nodes.
  private static final String VERSION = "1";

  private static final String NONE = "-";
  private static final int PARTS = 7;
  private static final String HMAC = "HmacSHA256";

  /// Each signature uses a clone of this instance, because looking up the algorithm costs more than
  /// computing a signature.
  private static final Mac PROTOTYPE = newMac(new byte[32]);

  Signature {
    requireNonNull(path, "path");
    requireNonNull(digest, "digest");
  }

  /// The value of [#HEADER].
  String signed(byte[] secret) {
    return String.join(
        " ",
        VERSION,
        from,
        Long.toString(atMillis),
        partition.isEmpty() ? NONE : partition,
        Long.toString(timeoutMillis),
        Base64.getEncoder().encodeToString(digest),
        Base64.getEncoder().encodeToString(mac(secret)));
  }

  private byte[] mac(byte[] secret) {
    String text =
        String.join(
            "\n",
            VERSION,
            path,
            from,
            to,
            Long.toString(atMillis),
            partition,
            Long.toString(timeoutMillis),
            Base64.getEncoder().encodeToString(digest),
            about);
    return hmac(text, secret);
  }

  /// Returns the signer of an upgraded connection. Its key depends on the signed upgrade request,
  /// which names both nodes, and on the receiver's nonce.
  ///
  /// @param upgrade the value of [#HEADER] in the upgrade request
  static FrameSigner ofFrames(String upgrade, String nonce, byte[] secret) {
    // No other text that is signed with the secret has a space in its first line.
    return new FrameSigner(newMac(hmac("frame key\n" + upgrade + "\n" + nonce, secret)));
  }

  static byte[] hmac(String text, byte[] secret) {
    Mac mac;
    try {
      mac = keyed((Mac) PROTOTYPE.clone(), secret);
    } catch (CloneNotSupportedException e) {
      mac = newMac(secret); // Some security providers cannot clone.
    }
    return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
  }

  private static Mac newMac(byte[] secret) {
    try {
      return keyed(Mac.getInstance(HMAC), secret);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has " + HMAC, e);
    }
  }

  private static Mac keyed(Mac mac, byte[] secret) {
    try {
      mac.init(new SecretKeySpec(secret, HMAC));
      return mac;
    } catch (InvalidKeyException e) {
      throw new IllegalStateException("the cluster secret is not a valid key for " + HMAC, e);
    }
  }

  /// Parses and verifies the signature of a request that the node `to` has received.
  ///
  /// @return null if the header is missing, malformed, or not signed with `secret`
  static @Nullable Signature verified(RequestHeaders headers, String to, byte[] secret) {
    String[] parts = headers.value(HEADER).orElse("").split(" ", -1);
    if (parts.length != PARTS || !parts[0].equals(VERSION)) {
      return null;
    }
    try {
      Signature signature =
          new Signature(
              headers.path(),
              parts[1],
              to,
              Long.parseLong(parts[2]),
              parts[3].equals(NONE) ? "" : parts[3],
              Long.parseLong(parts[4]),
              Base64.getDecoder().decode(parts[5]),
              about(headers));
      byte[] given = Base64.getDecoder().decode(parts[6]);
      return MessageDigest.isEqual(given, signature.mac(secret)) ? signature : null;
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /// Returns the signed header values, which are those that change the request's meaning. The trace
  /// header is included only if it is present.
  static String about(RequestHeaders headers) {
    String known =
        String.join(
            "\n",
            headers.value("Content-Type").orElse(""),
            headers.value("Accept").orElse(""),
            headers.value("Idempotency-Key").orElse(""));
    return headers.value(PeerClient.TRACE_HEADER).map(trace -> known + "\n" + trace).orElse(known);
  }
}
