package io.querator.queue.turn;

import io.querator.queue.memory.Lease;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;

/// Writes the errors of items that die because their leases have run out, such as:
///
/// ```text
/// the lease ran out after 30s
/// The worker 'mail-3' had the item.
/// An earlier attempt failed with: connection refused
/// ```
///
/// Errors are grouped by their first lines, so the worker has a line of its own.
final class ExpiryErrors {
  private static final String EARLIER = "\nAn earlier attempt failed with: ";
  private static final int PAGE_ROWS = 1_000;
  private static final int CLIENT_BYTES_MAX = 200;

  /// The same limit as for the errors that workers report.
  private static final int ERROR_BYTES_MAX = 2_000;

  private ExpiryErrors() {}

  /// Returns the errors by position. A dead letter gets none, and so keeps the error of which it
  /// has died first. Blocks unless `dying` is empty.
  ///
  /// @param dying items that are still under their leases
  static Map<Long, String> of(List<ItemHead> dying, TurnContext turn) {
    Map<Long, String> errors = new HashMap<>();
    for (List<ItemHead> page : dying.stream().gather(Gatherers.windowFixed(PAGE_ROWS)).toList()) {
      turn.chain()
          .withExtras(
              page,
              (head, extra) -> {
                if (extra.death().equals(ItemExtra.Death.NONE)) {
                  Lease lease = turn.memory().leases.get(head.position());
                  errors.put(head.position(), text(lease, reported(extra.error())));
                }
              });
    }
    return errors;
  }

  /// A redriven item may already have such an error, of which only a worker's part is kept.
  private static String reported(String error) {
    if (!error.startsWith(ItemChain.Failure.LEASE_EXPIRED)) {
      return error;
    }
    int earlier = error.indexOf(EARLIER);
    return earlier < 0 ? "" : error.substring(earlier + EARLIER.length());
  }

  private static String text(Lease lease, String earlier) {
    StringBuilder text = new StringBuilder(ItemChain.Failure.LEASE_EXPIRED);
    if (lease.since != Lease.BEFORE_MEMORY) {
      BigDecimal seconds = BigDecimal.valueOf((lease.deadline - lease.since) / 1_000, 3);
      text.append(" after ").append(seconds.stripTrailingZeros().toPlainString()).append('s');
    }
    if (!lease.client.isEmpty()) {
      text.append("\nThe worker '%s' had the item.".formatted(cut(lease.client, CLIENT_BYTES_MAX)));
    }
    if (!earlier.isEmpty()) {
      text.append(EARLIER).append(earlier);
    }
    return cut(text.toString(), ERROR_BYTES_MAX);
  }

  private static String cut(String text, int bytes) {
    CharBuffer characters = CharBuffer.wrap(text);
    var _ =
        StandardCharsets.UTF_8.newEncoder().encode(characters, ByteBuffer.allocate(bytes), true);
    return text.substring(0, characters.position());
  }
}
