package io.querator.api;

import static java.util.Objects.requireNonNull;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;

/// Describes a request that another node has forwarded, and whose signature has been verified.
///
/// @param partition the key of the target partition as a string, or empty if there is none
/// @param timeout how long the other node waits for the response
/// @param digest the SHA-256 hash of the body that was signed, or empty if the transport has
///   already verified the body
// Instances are never compared.
@SuppressWarnings("ArrayRecordComponent")
public record Forwarded(String partition, Duration timeout, byte[] digest) {
  /// How much longer than the call's remaining time a forwarding node waits for the response. A
  /// partition takes up to this long after the deadline to finish work that it has started.
  public static final Duration MARGIN = Duration.ofSeconds(1);

  /// Each hash uses a clone of this instance, because looking up the algorithm costs as much as
  /// hashing a small request.
  private static final MessageDigest PROTOTYPE = newDigest();

  public Forwarded {
    requireNonNull(partition, "partition");
    requireNonNull(timeout, "timeout");
    requireNonNull(digest, "digest");
  }

  /// Returns how long the forwarded call may take on this node.
  public Duration time() {
    return timeout.compareTo(MARGIN) > 0 ? timeout.minus(MARGIN) : Duration.ZERO;
  }

  public boolean isOf(byte[] body, int length) {
    return MessageDigest.isEqual(digest, digest(body, length));
  }

  /// Returns the SHA-256 hash of the first `length` bytes.
  public static byte[] digest(byte[] bytes, int length) {
    MessageDigest sha256;
    try {
      sha256 = (MessageDigest) PROTOTYPE.clone();
    } catch (CloneNotSupportedException e) {
      sha256 = newDigest(); // Some security providers cannot clone.
    }
    sha256.update(bytes, 0, length);
    return sha256.digest();
  }

  private static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
