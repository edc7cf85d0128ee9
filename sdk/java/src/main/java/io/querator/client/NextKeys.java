package io.querator.client;

import io.querator.client.Owners.Partition;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Supplies the idempotency keys of produce requests for which the caller has given none. It
/// prefers the keys that nodes have offered in [Placement#NEXT_KEY_HEADER], because their
/// partitions are known. Each key is handed out once. Thread-safe; the lock is held only for
/// lookups in memory.
final class NextKeys {
  /// Offers expire by the wall clock, so that processes which are restored from one snapshot do not
  /// use the same key.
  static final long AGE_MILLIS_MAX = 1_000;

  static final int OFFERS_PER_QUEUE_MAX = 64;
  static final int QUEUES_MAX = 256;
  private static final int UNSENT_MAX = 4096;
  private static final int UNKNOWN_PARTITION = -1;
  private static final Pattern OFFER = Pattern.compile("([0-9a-f-]{36}) ([0-9]{1,9})(?: (\\S+))?");

  private final Owners owners;
  private final InstantSource clock;

  /// The unused offers for each queue, newest first.
  private final Map<String, Deque<Offer>> offers = new HashMap<>();

  /// The partitions of the keys that have been handed out but not yet sent.
  private final Map<String, Partition> unsent = new HashMap<>();

  private record Offer(String key, Partition partition, long receivedMillis) {}

  NextKeys(Owners owners, InstantSource clock) {
    this.owners = owners;
    this.clock = clock;
  }

  /// Returns a key that has never been used.
  synchronized String take(String queue) {
    Deque<Offer> unused = offers.get(queue);
    Offer offer = unused == null ? null : unused.pollFirst();
    if (offer == null || Math.abs(clock.millis() - offer.receivedMillis()) > AGE_MILLIS_MAX) {
      offers.remove(queue);
      offer = new Offer(UUID.randomUUID().toString(), new Partition(queue, UNKNOWN_PARTITION), 0);
    }
    Owners.put(unsent, offer.key(), offer.partition(), UNSENT_MAX);
    return offer.key();
  }

  /// Returns the partition by which to route a request, or null unless this is the first call with
  /// a key from [#take].
  synchronized @Nullable Partition sending(String key) {
    return unsent.remove(key);
  }

  /// Keeps the offer in the response to a request for which [#sending] returned a partition. Other
  /// responses must not be used, because a gateway may replay one to all who send the same key.
  void offered(String queue, String header) {
    Matcher words = OFFER.matcher(header);
    if (words.matches()) {
      Partition partition = new Partition(queue, Integer.parseInt(words.group(2)));
      if (words.group(3) != null) {
        owners.ownedBy(partition, words.group(3));
      }
      keep(queue, new Offer(words.group(1), partition, clock.millis()));
    }
  }

  private synchronized void keep(String queue, Offer offer) {
    Deque<Offer> unused = offers.get(queue);
    if (unused == null) {
      unused = new ArrayDeque<>();
      Owners.put(offers, queue, unused, QUEUES_MAX);
    }
    unused.addFirst(offer);
    if (unused.size() > OFFERS_PER_QUEUE_MAX) {
      unused.removeLast();
    }
  }
}
