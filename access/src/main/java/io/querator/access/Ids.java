package io.querator.access;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.random.RandomGenerator;

/// Generates random alphanumeric ids.
final class Ids {
  private static final String DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  private static final BigInteger BASE = BigInteger.valueOf(DIGITS.length());

  /// The size of a KSUID, the format of item ids: four bytes of seconds and sixteen random bytes.
  private static final int BYTES = 20;

  private static final int LENGTH = 27;
  private static final long EPOCH_SECOND = 1_400_000_000L;

  private Ids() {}

  /// A new KSUID.
  static String next(Instant now, RandomGenerator random) {
    byte[] bytes = new byte[BYTES];
    random.nextBytes(bytes);
    ByteBuffer.wrap(bytes).putInt((int) (now.getEpochSecond() - EPOCH_SECOND));
    return base62(bytes, LENGTH);
  }

  /// @param length the number of digits, which must be enough for any value of this many bytes
  static String base62(byte[] bytes, int length) {
    char[] text = new char[length];
    BigInteger rest = new BigInteger(1, bytes);
    for (int i = length - 1; i >= 0; i--) {
      BigInteger[] parts = rest.divideAndRemainder(BASE);
      text[i] = DIGITS.charAt(parts[1].intValue());
      rest = parts[0];
    }
    return new String(text);
  }
}
