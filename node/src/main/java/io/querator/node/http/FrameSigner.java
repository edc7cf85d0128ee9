package io.querator.node.http;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Mac;

/// Signs or verifies the [Frame]s of one connection. A signature covers the frame's number, and the
/// key is valid for this connection only, so a frame cannot be replayed. For one thread at a time.
public final class FrameSigner {
  /// The length of an HMAC-SHA-256.
  static final int BYTES = 32;

  private final Mac mac;
  private long number;

  /// @param mac HMAC-SHA-256 with the connection's key
  public FrameSigner(Mac mac) {
    this.mac = mac;
  }

  /// Fills in the signature of the next frame.
  ///
  /// @param frame the result of [Frame#encode]
  public void sign(byte[] frame) {
    System.arraycopy(next(frame, Integer.BYTES), 0, frame, frame.length - BYTES, BYTES);
  }

  /// Whether this is the next frame of the connection.
  ///
  /// @param frame the request after its length
  boolean verifies(byte[] frame) {
    return frame.length >= BYTES
        && MessageDigest.isEqual(
            next(frame, 0), Arrays.copyOfRange(frame, frame.length - BYTES, frame.length));
  }

  private byte[] next(byte[] frame, int from) {
    mac.update(ByteBuffer.allocate(Long.BYTES).putLong(number++).array());
    mac.update(frame, from, frame.length - BYTES - from);
    return mac.doFinal();
  }
}
