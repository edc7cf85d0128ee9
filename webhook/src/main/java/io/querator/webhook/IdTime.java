package io.querator.webhook;

import java.math.BigInteger;
import java.time.Instant;
import java.util.Optional;

/// Reads the second in which an item got its id. An id is a KSUID: 27 digits of base62, which
/// encode 32 bits of seconds and 128 other bits.
final class IdTime {
  private static final String DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  private static final BigInteger BASE = BigInteger.valueOf(DIGITS.length());
  private static final Instant EPOCH = Instant.ofEpochSecond(1_400_000_000);
  private static final int LENGTH = 27;
  private static final int OTHER_BITS = 128;

  private IdTime() {}

  /// Returns empty if the text is not an id.
  static Optional<Instant> of(String id) {
    if (id.length() != LENGTH) {
      return Optional.empty();
    }
    BigInteger number = BigInteger.ZERO;
    for (int i = 0; i < LENGTH; i++) {
      int digit = DIGITS.indexOf(id.charAt(i));
      if (digit < 0) {
        return Optional.empty();
      }
      number = number.multiply(BASE).add(BigInteger.valueOf(digit));
    }
    return Optional.of(EPOCH.plusSeconds(number.shiftRight(OTHER_BITS).longValue()));
  }
}
