package io.querator.client;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.UUID;

/// Derives the `MessageId` under which the SQS API shows an item.
public final class MessageId {
  private static final int LENGTH = 36;

  private MessageId() {}

  /// Returns the first 16 bytes of the SHA-256 of `origin`, formatted as a version 4 UUID.
  ///
  /// @param origin the id that the item had when it was produced
  public static String of(String origin) {
    ByteBuffer hash = ByteBuffer.wrap(sha256().digest(origin.getBytes(StandardCharsets.UTF_8)));
    long withVersion = (hash.getLong() & ~0xF000L) | 0x4000L;
    long withVariant = (hash.getLong() & ~(3L << 62)) | 1L << 63;
    return new UUID(withVersion, withVariant).toString();
  }

  /// Whether `text` is the message id of the item with this origin. Most texts need no hash.
  public static boolean isOf(String text, String origin) {
    return text.length() == LENGTH && text.equals(of(origin));
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }
}
