package io.querator.api.quota;

import static java.util.Objects.requireNonNull;

import io.querator.access.AccessData;
import io.querator.access.AccessRecord.Quota;
import io.querator.api.ReplyException;
import io.querator.api.quota.NamespaceQuota.Contents;
import io.querator.client.Outcome;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.cluster.NodeId;
import io.querator.queue.PartitionStats;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Holds and enforces the quotas of all namespaces, except that
/// [io.querator.service.AdmissionRules] enforces the quota of items. Thread-safe.
///
/// Usage is only counted, and other nodes are only asked, for namespaces that have a quota. A
/// cluster without quotas therefore has almost no overhead.
public final class Quotas implements AutoCloseable {
  private final AccessData access;
  private final Queues queues;
  private final InstantSource clock;
  private final QuotaExchange exchange;

  /// The quotas by namespace. The map is immutable, and is replaced after each change.
  private volatile Map<String, NamespaceQuota> limited = Map.of();

  /// Asks the other nodes for their usage.
  @FunctionalInterface
  public interface Others {
    /// Returns each node's usage by namespace, or empty for a node that does not answer.
    Map<NodeId, Optional<Map<String, QuotaUse>>> ask();
  }

  /// @param access provides the configured quotas
  public Quotas(AccessData access, Queues queues, InstantSource clock, Others others) {
    this.access = requireNonNull(access, "access");
    this.queues = queues;
    this.clock = clock;
    exchange = new QuotaExchange(others, () -> limited);
    access.onChange(this::follow);
    follow();
  }

  /// Reloads the quotas. It is synchronized because changes arrive on several threads, and the
  /// latest must win.
  private synchronized void follow() {
    Map<String, NamespaceQuota> now = new HashMap<>();
    access
        .book()
        .quotas()
        .forEach((namespace, quota) ->
            now.put(namespace, changed(limited.get(namespace), namespace, quota)));
    limited = Map.copyOf(now);
    if (!now.isEmpty()) {
      exchange.begin();
    }
  }

  private NamespaceQuota changed(@Nullable NamespaceQuota before, String namespace, Quota quota) {
    if (before == null) {
      Contents contents =
          new Contents(
              () -> (int) queues(namespace).count(),
              () -> queues(namespace).mapToLong(Quotas::items).sum());
      return new NamespaceQuota(quota, contents, clock);
    }
    before.limit(quota);
    return before;
  }

  private Stream<ServedQueue> queues(String namespace) {
    return queues.all().stream().filter(queue -> queue.record().namespace().equals(namespace));
  }

  private static long items(ServedQueue queue) {
    long items = 0;
    for (var slot : queue.partitions()) {
      PartitionStats stats = slot.stats();
      items += stats == null ? 0 : stats.total() + stats.scheduled() + stats.chains().rows();
    }
    return items;
  }

  /// Returns the namespace's quota, or null if it has none.
  public @Nullable NamespaceQuota of(String namespace) {
    return limited.get(namespace);
  }

  // Checks, which a handler makes after it has validated the request

  /// @throws ReplyException if the namespace may not have `count` more queues
  public void checkQueues(String namespace, int count) {
    if (!takesQueues(namespace, count)) {
      throw new ReplyException(
          ReplyCode.BAD_REQUEST,
          "invalid queue; namespace '" + namespace + "' has too many queues");
    }
  }

  /// Returns whether the namespace may have `count` more queues.
  public boolean takesQueues(String namespace, int count) {
    NamespaceQuota quota = of(namespace);
    return quota == null || quota.takesQueues(count);
  }

  /// Returns whether the namespace's quota allows one more item, without counting that item.
  public boolean hasRoom(String namespace) {
    NamespaceQuota quota = of(namespace);
    return quota == null || quota.hasRoom(1);
  }

  /// @throws ReplyException if the namespace has used up its calls for the current second
  public void checkCall(String namespace) {
    NamespaceQuota quota = of(namespace);
    if (quota != null && !quota.takesCall()) {
      throw exceeded(namespace, quota, QuotaKind.CALLS);
    }
  }

  /// Returns the error for a call that exceeds a quota.
  public static ReplyException exceeded(String namespace, NamespaceQuota quota, QuotaKind kind) {
    return exceeded(namespace, quota.limit(kind), kind);
  }

  public static ReplyException exceeded(String namespace, int limit, QuotaKind kind) {
    Map<String, String> details = new LinkedHashMap<>();
    details.put(RefusalCode.DETAIL, RefusalCode.QUOTA.text());
    details.put(Outcome.DETAIL, Outcome.NOT_EXECUTED.text());
    details.put("quota", kind.field());
    return new ReplyException(
        ReplyCode.RETRY_REQUEST,
        "namespace quota exceeded; '%s' allows %d %s, try again later"
            .formatted(namespace, limit, kind.words()),
        details);
  }

  // Reports to other nodes

  /// Returns this node's usage, by namespace.
  public Map<String, QuotaUse> uses() {
    Map<String, QuotaUse> uses = new HashMap<>();
    limited.forEach((namespace, quota) -> uses.put(namespace, quota.use()));
    return uses;
  }

  // Metrics

  /// Receives the cluster-wide usage of one limit, as a fraction of that limit.
  @FunctionalInterface
  public interface RatioReader {
    void read(String namespace, QuotaKind kind, double ratio);
  }

  /// Passes the usage of each limit to `reader`, for the first `max` namespaces by name.
  public void ratios(int max, RatioReader reader) {
    limited.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .limit(max)
        .forEach(entry -> {
          NamespaceQuota quota = entry.getValue();
          for (QuotaKind kind : QuotaKind.values()) {
            if (quota.limit(kind) > 0) {
              reader.read(entry.getKey(), kind, quota.ratio(kind));
            }
          }
        });
  }

  @Override
  public void close() {
    exchange.close();
  }
}
