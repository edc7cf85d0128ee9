package io.querator.cluster;

import io.querator.storage.PartitionKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A pure function that decides which node should own each partition.
///
/// The partition counts of the eligible nodes differ by at most one, and no other balanced plan
/// moves fewer partitions. Where there is a choice, the partitions of a queue are spread over the
/// nodes. Remaining ties go to the highest score of node and partition (rendezvous hashing, Thaler
/// and Ravishankar 1998), so equal inputs give equal plans.
final class Balancer {
  private Balancer() {}

  /// A partition to be placed.
  interface Placed {
    PartitionKey key();

    /// Identifies the partition's queue.
    long queue();

    /// Returns the current owner. The partition needs a new owner if this is null or not eligible.
    @Nullable NodeId home();
  }

  /// Returns the new owner of each partition that should move.
  ///
  /// @param eligible the nodes that may own partitions. If there are none, nothing moves
  static SortedMap<PartitionKey, NodeId> moves(
      SortedSet<NodeId> eligible, Collection<? extends Placed> partitions) {
    if (eligible.isEmpty()) {
      return new TreeMap<>();
    }
    return new Plan(eligible, partitions).moves();
  }

  /// A node's partitions and its quota.
  private static final class Share {
    final NodeId node;
    final long hash;
    final List<Placed> kept = new ArrayList<>();

    /// The node's partition count for each queue that has partitions to be placed.
    final Map<Long, Integer> ofQueue = new HashMap<>();

    int quota;

    Share(NodeId node) {
      this.node = node;
      hash = Hashes.of(node);
    }

    void take(Placed partition) {
      kept.add(partition);
      ofQueue.merge(partition.queue(), 1, Integer::sum);
    }

    void count(Set<Long> queues) {
      for (Placed partition : kept) {
        if (queues.contains(partition.queue())) {
          ofQueue.merge(partition.queue(), 1, Integer::sum);
        }
      }
    }

    int ofQueue(Placed partition) {
      return ofQueue.getOrDefault(partition.queue(), 0);
    }

    boolean hasRoom() {
      return kept.size() < quota;
    }
  }

  private static final class Plan {
    private final List<Share> shares;
    private final List<Placed> homeless = new ArrayList<>();

    Plan(SortedSet<NodeId> eligible, Collection<? extends Placed> partitions) {
      Map<NodeId, Share> byNode = new LinkedHashMap<>();
      eligible.forEach(node -> byNode.put(node, new Share(node)));
      shares = new ArrayList<>(byNode.values());
      for (Placed partition : partitions) {
        Share home = partition.home() == null ? null : byNode.get(partition.home());
        if (home == null) {
          homeless.add(partition);
        } else {
          home.kept.add(partition);
        }
      }
      giveQuotas(partitions.size());
    }

    /// Gives the remainder to the nodes that have the most partitions, which minimizes moves.
    private void giveQuotas(int partitions) {
      int each = partitions / shares.size();
      int rest = partitions % shares.size();
      List<Share> most = new ArrayList<>(shares);
      most.sort(Comparator.comparingInt((Share share) -> share.kept.size()).reversed());
      for (int i = 0; i < most.size(); i++) {
        most.get(i).quota = i < rest ? each + 1 : each;
      }
    }

    SortedMap<PartitionKey, NodeId> moves() {
      shares.forEach(this::giveUp);
      homeless.sort(Comparator.comparing(Placed::key));
      Set<Long> queues = homeless.stream().map(Placed::queue).collect(Collectors.toSet());
      shares.forEach(share -> share.count(queues));
      SortedMap<PartitionKey, NodeId> moves = new TreeMap<>();
      for (Placed partition : homeless) {
        Share best = best(partition);
        best.take(partition);
        moves.put(partition.key(), best.node);
      }
      return moves;
    }

    /// Removes partitions until the node meets its quota. Each step takes the lowest-scoring
    /// partition of the queue that has the most partitions on the node.
    private void giveUp(Share share) {
      if (share.kept.size() <= share.quota) {
        return;
      }
      PriorityQueue<List<Placed>> queues =
          new PriorityQueue<>(
              Comparator.comparingInt((List<Placed> queue) -> -queue.size())
                  .thenComparingLong(queue -> score(share, queue.getLast())));
      queues.addAll(byQueue(share));
      int more = share.kept.size() - share.quota;
      for (int i = 0; i < more; i++) {
        List<Placed> most = queues.remove();
        homeless.add(most.removeLast());
        if (!most.isEmpty()) {
          queues.add(most);
        }
      }
      share.kept.clear();
      queues.forEach(share.kept::addAll);
    }

    /// The partitions of each queue, the highest score first.
    private static Collection<List<Placed>> byQueue(Share share) {
      Map<Long, List<Placed>> queues = HashMap.newHashMap(share.kept.size());
      for (Placed partition : share.kept) {
        queues.computeIfAbsent(partition.queue(), _ -> new ArrayList<>(1)).add(partition);
      }
      Comparator<Placed> highestFirst =
          Comparator.comparingLong((Placed partition) -> score(share, partition)).reversed();
      queues.values().forEach(queue -> queue.sort(highestFirst));
      return queues.values();
    }

    private Share best(Placed partition) {
      Share best = null;
      for (Share share : shares) {
        if (share.hasRoom() && (best == null || isBetter(share, best, partition))) {
          best = share;
        }
      }
      if (best == null) {
        throw new IllegalStateException("the quotas do not hold all partitions");
      }
      return best;
    }

    private static boolean isBetter(Share share, Share than, Placed partition) {
      int fewer = than.ofQueue(partition) - share.ofQueue(partition);
      return fewer > 0 || (fewer == 0 && score(share, partition) > score(than, partition));
    }
  }

  private static long score(Share share, Placed partition) {
    return Hashes.mix(share.hash ^ Hashes.mix(partition.key().bits()));
  }
}
