package io.querator.benchmarks.features;

import io.querator.benchmarks.sides.LoadException;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/// Issues numbered payloads, and checks that each one arrives unchanged, once at each destination.
/// The producers and consumers of one trial share it, so its state is guarded by its monitor.
final class Ledger {
  static final int NUMBER_DIGITS = 9;

  /// A batch of such payloads fits into the 5 MB of a produce request.
  static final int PAYLOAD_BYTES_MAX = 40_000;

  /// Payloads are different slices of random letters, because a database would compress a payload
  /// that repeats itself or its neighbours to almost nothing.
  private static final String LETTERS =
      new Random(1)
          .ints(50 * PAYLOAD_BYTES_MAX, 'a', 'z' + 1)
          .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
          .toString();

  private static final int DESTINATIONS_MAX = 3;

  private final int payloadBytes;
  private final BitSet seen = new BitSet();
  private int issued;
  private int expected;
  private int arrived;

  Ledger(int payloadBytes) {
    this.payloadBytes = payloadBytes;
  }

  /// Returns new payloads, each of which must arrive at `copies` destinations.
  List<String> issue(int count, int copies) {
    int first;
    synchronized (this) {
      first = issued;
      issued += count;
      expected += count * copies;
    }
    return IntStream.range(first, first + count).mapToObj(this::payload).toList();
  }

  private String payload(int number) {
    String digits = Integer.toString(number);
    int from = (int) ((long) number * payloadBytes % (LETTERS.length() - payloadBytes));
    return "0".repeat(NUMBER_DIGITS - digits.length())
        + digits
        + LETTERS.substring(from, from + payloadBytes - NUMBER_DIGITS);
  }

  /// Returns the number of a payload.
  ///
  /// @throws LoadException if this is not a payload of this ledger
  int number(String payload) {
    int number = payload.length() == payloadBytes ? leadingNumber(payload) : -1;
    if (number < 0 || !payload.equals(payload(number))) {
      throw new LoadException("an item arrived with a changed payload: %.40s".formatted(payload));
    }
    return number;
  }

  static int leadingNumber(String payload) {
    return Integer.parseInt(payload, 0, NUMBER_DIGITS, 10);
  }

  /// @param destination from 0
  /// @throws LoadException if the item was not sent, or has already arrived there
  synchronized void arrive(int number, int destination) {
    int index = number * DESTINATIONS_MAX + destination;
    if (number >= issued || seen.get(index)) {
      throw new LoadException("item %d arrived more often than it was sent".formatted(number));
    }
    seen.set(index);
    arrived++;
  }

  synchronized int issued() {
    return issued;
  }

  /// The number of arrivals that are still expected.
  synchronized int missing() {
    return expected - arrived;
  }
}
