package io.querator.service.lease;

import io.querator.cluster.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Decides when this node sends an *interest message* for one queue to each of the queue's other
/// owners. The message says whether lease requests wait here, and its answer says what is ready
/// there. [ReadyHints] is the owner's side. Not thread-safe.
///
/// An owner gets a message at once if a request starts to wait and that owner does not know it.
/// Otherwise it gets one in each refresh, twice a second. While its answers give this node nothing
/// to do, up to three refreshes in a row are skipped. The messages between two nodes then do not
/// depend on the number of items. A node that has enough work skips more refreshes the more owners
/// there are, so that its messages do not depend on the number of nodes either.
public final class InterestSchedule {
  /// This much is added to the time of the first item of a partition whose owner has workers of its
  /// own. Without it, that item would nearly always seem older than the items on this node, because
  /// a report can be two seconds old.
  public static final Duration OWN_WORKERS_ALLOWANCE = Duration.ofSeconds(3);

  /// The resulting interval of 2 s is well below the 5 s after which [ReadyHints] forgets a node.
  private static final int SKIPS_MAX = 3;

  /// A busy node notices within 10 s that an owner has lost its workers.
  private static final int BUSY_SKIPS_MAX = 19;

  private final Map<NodeId, Owner> owners = new HashMap<>();

  /// Whether all owners know that requests wait here, or are about to be informed.
  private boolean waiting;

  /// The summary of an owner's answer.
  ///
  /// @param withoutFlowControl whether its partitions use no priorities, tenants, groups or limits,
  ///   all of which need fresh reports
  /// @param empty whether none of its partitions has ready items
  /// @param hasWorkers whether workers lease through that node
  public record Answer(boolean withoutFlowControl, boolean empty, boolean hasWorkers) {
    /// The owner did not answer, or serves no partition of the queue.
    public static final Answer UNKNOWN = new Answer(false, false, false);

    /// Combines the summaries of two partitions.
    public Answer and(Answer other) {
      return new Answer(
          withoutFlowControl && other.withoutFlowControl,
          empty && other.empty,
          hasWorkers && other.hasWorkers);
    }
  }

  private static final class Owner {
    /// Whether the owner believes that requests wait here, and therefore sends hints.
    private boolean sendsHints;

    private int partitions;
    private int skips;
    private int nextSkips;

    private void stopSkipping() {
      skips = 0;
      nextSkips = 0;
    }
  }

  /// Records that a request waits for items of other nodes.
  ///
  /// @return whether [#announce] must be called
  public boolean beginWaiting() {
    boolean news = !waiting;
    waiting = true;
    return news;
  }

  public boolean isWaiting() {
    return waiting;
  }

  /// Returns whether no request waits and no owner believes that one does.
  public boolean isIdle() {
    return !waiting && owners.values().stream().noneMatch(owner -> owner.sendsHints);
  }

  /// Returns the owners that have to learn now that requests wait here.
  ///
  /// @param serving the other owners, with the number of partitions that each one serves
  /// @param waits whether requests are still waiting
  public List<NodeId> announce(Map<NodeId, Integer> serving, boolean waits) {
    waiting = waits;
    return waits ? select(serving, true, false) : List.of();
  }

  /// Returns the owners that get a message in this refresh. The parameters are those of
  /// [#announce].
  public List<NodeId> refresh(Map<NodeId, Integer> serving, boolean waits) {
    waiting = waits;
    return select(serving, waits, true);
  }

  private List<NodeId> select(Map<NodeId, Integer> serving, boolean waits, boolean refreshes) {
    owners.keySet().retainAll(serving.keySet());
    List<NodeId> selected = new ArrayList<>();
    serving.forEach((node, partitions) -> {
      Owner owner = owners.computeIfAbsent(node, _ -> new Owner());
      boolean changed = owner.sendsHints != waits || owner.partitions != partitions;
      if (changed) {
        owner.sendsHints = waits;
        owner.partitions = partitions;
        owner.stopSkipping();
      }
      if (changed || (refreshes && owner.skips == 0)) {
        selected.add(node);
      } else if (refreshes) {
        owner.skips--;
      }
    });
    return selected;
  }

  /// Records an owner's answer. Refreshes can be skipped if the owner will send a hint for its next
  /// item, or if no request waits here and the owner's own workers take its items.
  public void answered(NodeId node, Answer answer) {
    Owner owner = owners.get(node);
    if (owner == null) {
      return;
    }
    if (answer.withoutFlowControl() && (owner.sendsHints ? answer.empty() : answer.hasWorkers())) {
      owner.skips = owner.nextSkips;
      // Two refreshes for each owner make one message a second in total.
      int busySkips = Math.clamp(2L * owners.size() - 1, SKIPS_MAX, BUSY_SKIPS_MAX);
      owner.nextSkips =
          owner.skips < SKIPS_MAX ? owner.skips + 1 : owner.sendsHints ? SKIPS_MAX : busySkips;
    } else {
      owner.stopSkipping();
    }
  }

  /// Records a hint from an owner.
  ///
  /// @param nobodyWaits whether the hint found no request, after which that owner sends no more
  public void hinted(NodeId node, boolean nobodyWaits) {
    waiting &= !nobodyWaits;
    Owner owner = owners.get(node);
    if (owner != null) {
      owner.sendsHints &= !nobodyWaits;
      owner.stopSkipping();
    }
  }
}
