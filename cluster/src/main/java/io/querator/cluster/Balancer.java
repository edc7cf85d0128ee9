package io.querator.cluster;

import io.querator.storage.PartitionKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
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
  /// @param partitions read only if some node has to give up partitions
  /// @param counts the counts of exactly these partitions
  static SortedMap<PartitionKey, NodeId> moves(
      SortedSet<NodeId> eligible, Collection<? extends Placed> partitions, HomeCounts counts) {
    if (eligible.isEmpty()) {
      return new TreeMap<>();
    }
    return new Plan(eligible, partitions, counts).moves();
  }

  /// A node's partition count and its quota.
  private static final class Share {
    final NodeId node;
    final long hash;
    int size;
    int quota;

    Share(NodeId node, int size) {
      this.node = node;
      this.size = size;
      hash = Hashes.of(node);
    }

    boolean hasRoom() {
      return size < quota;
    }

    boolean hasTooMany() {
      return size > quota;
    }
  }

  private static final class Plan {
    private final List<Share> shares;
    private final List<Placed> homeless = new ArrayList<>();
    private final HomeCounts before;
    private final Map<Long, int[]> spreads = new HashMap<>();

    Plan(SortedSet<NodeId> eligible, Collection<? extends Placed> partitions, HomeCounts counts) {
      before = counts;
      shares = eligible.stream().map(node -> new Share(node, counts.on(node))).toList();
      giveQuotas(partitions.size());
      if (eligible.containsAll(counts.nodes()) && shares.stream().noneMatch(Share::hasTooMany)) {
        homeless.addAll(counts.homeless());
      } else {
        findHomeless(partitions);
      }
    }

    /// Collects the partitions that have no eligible node, or that exceed their node's quota.
    private void findHomeless(Collection<? extends Placed> partitions) {
      Map<NodeId, List<Placed>> byNode = new HashMap<>();
      shares.forEach(share -> byNode.put(share.node, new ArrayList<>(share.size)));
      partitions.forEach(one -> byNode.getOrDefault(one.home(), homeless).add(one));
      for (Share share : shares) {
        if (share.hasTooMany()) {
          giveUp(share, Objects.requireNonNull(byNode.get(share.node)));
        }
      }
    }

    /// Gives the remainder to the nodes that have the most partitions, which minimizes moves.
    private void giveQuotas(int partitions) {
      int each = partitions / shares.size();
      int rest = partitions % shares.size();
      List<Share> most = new ArrayList<>(shares);
      most.sort(Comparator.comparingInt((Share share) -> share.size).reversed());
      for (int i = 0; i < most.size(); i++) {
        most.get(i).quota = i < rest ? each + 1 : each;
      }
    }

    SortedMap<PartitionKey, NodeId> moves() {
      homeless.sort(Comparator.comparing(Placed::key));
      SortedMap<PartitionKey, NodeId> moves = new TreeMap<>();
      for (Placed partition : homeless) {
        Share best = best(partition);
        count(best, partition, 1);
        moves.put(partition.key(), best.node);
      }
      return moves;
    }

    /// Removes partitions until the node meets its quota. Each step takes the lowest-scoring
    /// partition of the queue that has the most partitions on the node.
    private void giveUp(Share share, List<Placed> owned) {
      PriorityQueue<List<Placed>> queues =
          new PriorityQueue<>(
              Comparator.comparingInt((List<Placed> queue) -> -queue.size())
                  .thenComparingLong(queue -> score(share, queue.getLast())));
      queues.addAll(byQueue(share, owned));
      while (share.hasTooMany()) {
        List<Placed> most = queues.remove();
        count(share, most.getLast(), -1);
        homeless.add(most.removeLast());
        if (!most.isEmpty()) {
          queues.add(most);
        }
      }
    }

    /// The partitions of each queue, the highest score first.
    private static Collection<List<Placed>> byQueue(Share share, List<Placed> owned) {
      Map<Long, List<Placed>> queues = HashMap.newHashMap(owned.size());
      for (Placed partition : owned) {
        queues.computeIfAbsent(partition.queue(), _ -> new ArrayList<>(1)).add(partition);
      }
      Comparator<Placed> highestFirst =
          Comparator.comparingLong((Placed partition) -> score(share, partition)).reversed();
      queues.values().forEach(queue -> queue.sort(highestFirst));
      return queues.values();
    }

    /// Returns how many partitions of the same queue each node has, in the order of `shares`.
    private int[] spread(Placed partition) {
      return spreads.computeIfAbsent(
          partition.queue(),
          queue -> shares.stream().mapToInt(one -> before.ofQueueOn(queue, one.node)).toArray());
    }

    private void count(Share share, Placed partition, int change) {
      share.size += change;
      spread(partition)[shares.indexOf(share)] += change;
    }

    private Share best(Placed partition) {
      int[] spread = spread(partition);
      Share best = null;
      int fewest = Integer.MAX_VALUE;
      long highest = Long.MIN_VALUE;
      for (int i = 0; i < spread.length; i++) {
        Share share = shares.get(i);
        if (!share.hasRoom() || spread[i] > fewest) {
          continue;
        }
        long score = score(share, partition);
        if (spread[i] < fewest || score > highest) {
          best = share;
          fewest = spread[i];
          highest = score;
        }
      }
      if (best == null) {
        throw new IllegalStateException("the quotas do not hold all partitions");
      }
      return best;
    }
  }

  private static long score(Share share, Placed partition) {
    return Hashes.mix(share.hash ^ Hashes.mix(partition.key().bits()));
  }
}
