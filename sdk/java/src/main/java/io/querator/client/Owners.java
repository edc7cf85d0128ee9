package io.querator.client;

import com.google.protobuf.Message;
import io.querator.client.Endpoints.Endpoint;
import io.querator.client.message.QueueCheckpointBatchRequest;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueRetryRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Learns from responses which node owns a partition and how to reach that node, so that calls need
/// not be forwarded. Thread-safe; the lock is held only for lookups in memory.
///
/// A *route* is one of the configured addresses, together with a random key for a load balancer to
/// pick the node by. While there is no route to an owner, each call tries a new one, and its
/// response says which node that route leads to. Responses never supply an address or a key.
final class Owners {
  static final int PARTITIONS_MAX = 4096;
  static final int NODES_MAX = 256;
  private static final int ID_CHARS_MAX = 64;

  private final Endpoints endpoints;

  /// The id of each partition's owner.
  private final Map<Partition, String> owners = new HashMap<>();

  /// The route to each node, by its id.
  private final Map<String, Route> routes = new HashMap<>();

  record Partition(String queue, int index) {}

  /// @param key for [Placement#ROUTE_HEADER], or empty if any node will do
  record Route(Endpoint endpoint, String key) {}

  Owners(Endpoints endpoints) {
    this.endpoints = endpoints;
  }

  /// Returns the partition whose owner executes the request, or null if any node can execute it.
  static @Nullable Partition partitionOf(Message request) {
    if (request instanceof QueueCompleteRequest complete) {
      return new Partition(complete.getQueueName(), complete.getPartition());
    }
    if (request instanceof QueueNextRequest next
        && next.getIdsCount() + next.getDoneCount() + next.getFailedCount() > 0) {
      return new Partition(next.getQueueName(), next.getPartition());
    }
    if (request instanceof QueueRetryRequest retry) {
      return new Partition(retry.getQueueName(), retry.getPartition());
    }
    if (request instanceof QueueExtendRequest extend) {
      return new Partition(extend.getQueueName(), extend.getPartition());
    }
    if (request instanceof QueueCheckpointBatchRequest batch) {
      return new Partition(batch.getQueueName(), batch.getPartition());
    }
    if (request instanceof QueueReleaseRequest release) {
      return new Partition(release.getQueueName(), release.getPartition());
    }
    return null;
  }

  /// Returns the route for the first attempt of a call.
  synchronized Route route(@Nullable Partition partition) {
    String owner = partition == null ? null : owners.get(partition);
    if (owner == null) {
      return new Route(endpoints.next(), "");
    }
    Route known = routes.get(owner);
    if (known != null && !endpoints.isResting(known.endpoint())) {
      return known;
    }
    String key = Integer.toHexString(ThreadLocalRandom.current().nextInt());
    return new Route(endpoints.any(), key);
  }

  /// Learns from a successful response.
  ///
  /// @param partition the partition that the request named
  synchronized void answered(
      @Nullable Partition partition, Route route, Message answer, Placement placement) {
    String node = placement.node();
    if (!route.key().isEmpty() && isId(node) && !route.equals(routes.get(node))) {
      routes.values().remove(route);
      put(routes, node, route, NODES_MAX);
    }
    Partition placed =
        answer instanceof QueueLeaseResponse lease
            ? new Partition(lease.getQueueName(), lease.getPartition())
            : partition;
    if (placed != null) {
      ownedBy(placed, placement.owner());
    }
  }

  /// Records a partition's owner, unless `node` is not an id.
  synchronized void ownedBy(Partition partition, String node) {
    if (isId(node)) {
      put(owners, partition, node, PARTITIONS_MAX);
    }
  }

  /// Forgets a route on which a node was unavailable, and the owner that it was meant to reach.
  synchronized void failed(@Nullable Partition partition, Route route) {
    owners.remove(partition);
    routes.values().remove(route);
  }

  private static boolean isId(String text) {
    return !text.isEmpty() && text.length() <= ID_CHARS_MAX;
  }

  /// Starts over when full, because later responses bring back the entries that are still in use.
  static <K, V> void put(Map<K, V> map, K key, V value, int sizeMax) {
    if (map.size() >= sizeMax && !map.containsKey(key)) {
      map.clear();
    }
    map.put(key, value);
  }
}
