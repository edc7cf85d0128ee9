package io.querator.connectors.webhook;

import io.querator.client.Call;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.Outcome;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.ReplyCode;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueExtendResponse;
import io.querator.client.message.QueueExtendedItem;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueReleaseRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leases of items that cannot be sent now, because their endpoint rests or waits for memory.
/// It keeps their ids but not their payloads, extends the leases, and releases them when the rest
/// is over. Meanwhile the tenant's `max_leased` holds back its other items. Thread-safe.
///
/// Those other items may be for a healthy URL, which shows only when they are leased. Parked items
/// are therefore also *deferred*, at a limited rate: they are released with a delay.
///
/// The number of entries is bounded by the nodes' limits on leases.
final class ParkedLeases {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

  /// A deferral reads and moves an item. This limits that work to 100 items or 3 MB per second.
  private static final Duration DEFERRAL_COST = Duration.ofMillis(10);

  private static final int DEFERRAL_BYTES = 30_000;

  private static final Logger log = LoggerFactory.getLogger(ParkedLeases.class);

  private final String queue;
  private final InstantSource clock;
  private final Queue<Lease> leases = new ConcurrentLinkedQueue<>();

  private Instant nextDeferralAt = Instant.MIN;

  private record Lease(int partition, String id, Endpoint endpoint, int bytes, Instant extendAt) {}

  ParkedLeases(String queue, InstantSource clock) {
    this.queue = queue;
    this.clock = clock;
  }

  void add(int partition, QueueLeaseItem item, Endpoint endpoint) {
    leases.add(
        new Lease(
            partition,
            item.getId(),
            endpoint,
            item.getSerializedSize(),
            extendAt(item.getLeaseLeft())));
  }

  private Instant extendAt(String leaseLeft) {
    return clock.instant().plus(GoDuration.parse(leaseLeft).dividedBy(3));
  }

  /// Releases the leases whose endpoints are not blocked, and extends the others if they are due.
  /// The lock keeps two callers from working on the same leases; [#add] never waits for it.
  synchronized void maintain(QueratorClient client, Predicate<Endpoint> isBlocked) {
    Map<Endpoint, Boolean> blocked = new HashMap<>();
    List<Lease> released = new ArrayList<>();
    List<Lease> extended = new ArrayList<>();
    Instant now = clock.instant();
    for (Iterator<Lease> all = leases.iterator(); all.hasNext(); ) {
      Lease lease = all.next();
      boolean waits = blocked.computeIfAbsent(lease.endpoint(), isBlocked::test);
      if (!waits || !lease.extendAt().isAfter(now)) {
        (waits ? extended : released).add(lease);
        all.remove();
      }
    }
    batches(extended).forEach(batch -> extend(client, batch));
    batches(released).forEach(batch -> release(client, batch, Duration.ZERO));
  }

  /// Defers the items of resting endpoints where they take at least half of a tenant's leases.
  /// Tenants take turns, because their next items are parked at the end.
  synchronized void defer(
      QueratorClient client, Endpoints endpoints, ToIntFunction<String> maxLeased) {
    Instant now = clock.instant();
    nextDeferralAt = Collections.max(List.of(nextDeferralAt, now.minusSeconds(1)));
    Map<String, List<Lease>> byTenant =
        leases.stream()
            .filter(lease -> endpoints.state(lease.endpoint()) == Endpoints.State.BLOCKED)
            .filter(lease -> endpoints.mayDefer(lease.endpoint()))
            .collect(
                Collectors.groupingBy(
                    lease -> lease.endpoint().tenant(), LinkedHashMap::new, Collectors.toList()));
    byTenant.forEach((tenant, held) -> {
      if (nextDeferralAt.isBefore(now) && 2 * held.size() >= maxLeased.applyAsInt(tenant)) {
        long cost = held.stream().mapToLong(lease -> 1 + lease.bytes() / DEFERRAL_BYTES).sum();
        nextDeferralAt = nextDeferralAt.plus(DEFERRAL_COST.multipliedBy(cost));
        leases.removeAll(Set.copyOf(held));
        Duration delay = endpoints.deferral(held.getFirst().endpoint());
        batches(held).forEach(batch -> release(client, batch, delay));
      }
    });
  }

  private static List<List<Lease>> batches(List<Lease> leases) {
    return leases.stream().collect(Collectors.groupingBy(Lease::partition)).values().stream()
        .flatMap(some -> some.stream().gather(Gatherers.windowFixed(Limits.COMPLETE_ITEMS_MAX)))
        .toList();
  }

  private void extend(QueratorClient client, List<Lease> batch) {
    QueueExtendRequest request =
        QueueExtendRequest.newBuilder()
            .setQueueName(queue)
            .setPartition(batch.getFirst().partition())
            .addAllIds(batch.stream().map(Lease::id).toList())
            .build();
    try {
      QueueExtendResponse answer = client.call(Call.QUEUE_EXTEND, request, CALL_TIMEOUT);
      for (int i = 0; i < batch.size(); i++) {
        Lease lease = batch.get(i);
        QueueExtendedItem item = answer.getItems(i);
        if (!item.getLost()) {
          leases.add(
              new Lease(
                  lease.partition(),
                  lease.id(),
                  lease.endpoint(),
                  lease.bytes(),
                  extendAt(item.getLeaseLeft())));
        }
      }
      List<Lease> cancelled =
          IntStream.range(0, batch.size())
              .filter(i -> answer.getItems(i).getCancelled())
              .mapToObj(batch::get)
              .toList();
      if (!cancelled.isEmpty()) {
        release(client, cancelled, Duration.ZERO);
      }
    } catch (QueratorException e) {
      failed(batch, e, true);
    }
  }

  private void release(QueratorClient client, List<Lease> batch, Duration delay) {
    QueueReleaseRequest request =
        QueueReleaseRequest.newBuilder()
            .setDelay(delay.isZero() ? "" : GoDuration.format(delay))
            .setQueueName(queue)
            .setPartition(batch.getFirst().partition())
            .addAllIds(batch.stream().map(Lease::id).toList())
            .build();
    try {
      client.call(Call.QUEUE_RELEASE, request, CALL_TIMEOUT);
    } catch (QueratorException e) {
      // A second release would take the items from a client that has leased them since.
      failed(batch, e, e.outcome() == Outcome.NOT_EXECUTED);
    }
  }

  private void failed(List<Lease> batch, QueratorException failure, boolean mayRepeat) {
    boolean repeats = mayRepeat && failure.code() == ReplyCode.RETRY_REQUEST.code();
    if (repeats) {
      leases.addAll(batch);
    }
    log.atWarn()
        .addKeyValue("queue", queue)
        .addKeyValue("items", batch.size())
        .addKeyValue("error", failure.getMessage())
        .addKeyValue("again", repeats)
        .log("cannot extend or release the leases of a resting endpoint");
  }
}
