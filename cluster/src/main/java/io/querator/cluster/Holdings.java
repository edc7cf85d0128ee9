package io.querator.cluster;

import io.querator.cluster.Ownership.State;
import io.querator.cluster.OwnershipList.Change;
import io.querator.cluster.Renewal.Fate;
import io.querator.cluster.Renewal.Report;
import io.querator.storage.PartitionKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A pure state machine that tracks the partitions of one process. It compares them with the
/// ownership table and returns the steps to take: opening or closing a partition.
///
/// A partition is opened with the decision (generation and version) that assigned it, so that the
/// database can reject an outdated assignment. A process that loses contact with the cluster keeps
/// serving its partitions for as long as the database allows.
///
/// Not thread-safe.
public final class Holdings {
  private final NodeId node;
  private final UUID incarnation;
  private final Map<PartitionKey, Held> held = new HashMap<>();
  private final Map<PartitionKey, Report> reports = new TreeMap<>();
  private long generation;
  private long index;
  private long news;

  /// The partitions of the last view.
  private OwnershipList followed = OwnershipList.EMPTY;

  /// The entries of the last view that are assigned to this process.
  private final Map<PartitionKey, Ownership> mine = new HashMap<>();

  /// The partitions of [#held] that are in [Phase#OPENING].
  private final Map<PartitionKey, Decision> opening = new LinkedHashMap<>();

  public Holdings(NodeId node, UUID incarnation) {
    this.node = node;
    this.incarnation = incarnation;
  }

  private enum Phase {
    OPENING,
    OPEN,
    CLOSING
  }

  private record Held(Decision decision, Phase phase, long epoch) {
    Held in(Phase next) {
      return new Held(decision, next, epoch);
    }

    long version() {
      return decision.version();
    }
  }

  /// Identifies the assignment under which a partition is opened.
  public record Decision(long generation, long version) {}

  /// An action that the caller must perform.
  public sealed interface Step {
    /// Open the partition in the database, then call [#opened] or [#lost].
    ///
    /// @param seen the highest known epoch
    record Open(PartitionKey key, Decision decision, long seen) implements Step {}

    /// Close the partition on this node, then call [#closed].
    record Close(PartitionKey key) implements Step {}
  }

  /// Applies a view and returns the steps to take. Ignores a view that is not newer than the last.
  public List<Step> follow(OwnershipView view) {
    if (view.generation() < generation
        || (view.generation() == generation && view.index() <= index)) {
      return List.of();
    }
    List<Change> changes = view.partitions().changesSince(followed);
    boolean newGeneration = view.generation() != generation;
    generation = view.generation();
    index = view.index();
    followed = view.partitions();
    Set<PartitionKey> keys = new LinkedHashSet<>();
    for (Change change : changes) {
      Ownership entry = change.entry();
      if (entry != null && entry.isOf(node, incarnation)) {
        mine.put(change.key(), entry);
        keys.add(change.key());
      } else if (mine.remove(change.key()) != null) {
        keys.add(change.key());
      }
    }
    if (newGeneration) {
      // A decision includes the generation, so unchanged entries have new decisions too.
      keys.addAll(mine.keySet());
    }
    return keys.stream().flatMap(key -> next(key).stream()).toList();
  }

  /// Returns the steps to take for a partition. This is also called when a step has finished,
  /// because later views do not trigger it again unless the partition's entry changes.
  private List<Step> next(PartitionKey key) {
    List<Step> steps = new ArrayList<>();
    Ownership partition = mine.get(key);
    Held has = held.get(key);
    if (partition != null) {
      follow(partition, steps);
    } else if (has != null && has.phase() == Phase.OPEN) {
      steps.add(new Step.Close(key));
    }
    steps.forEach(this::begin);
    Report report = reports.get(key);
    if (report != null && !isNews(report, partition)) {
      reports.remove(key);
    }
    return steps;
  }

  private void follow(Ownership partition, List<Step> steps) {
    PartitionKey key = partition.key();
    Held has = held.get(key);
    switch (partition.state()) {
      case ASSIGNED, SERVING -> {
        if (has == null && !isReleased(partition)) {
          Decision decision = new Decision(generation, partition.version());
          steps.add(new Step.Open(key, decision, partition.epoch()));
        } else if (has != null && has.phase() == Phase.OPEN) {
          followOpen(partition, has, steps);
        }
      }
      case RELEASING -> {
        if (has == null && !isReleased(partition)) {
          report(key, partition.version(), 0, Fate.RELEASED);
        } else if (has != null && has.phase() == Phase.OPEN) {
          steps.add(new Step.Close(key));
        }
      }
      case FREE -> throw new IllegalStateException("a free partition has no owner");
    }
  }

  private void followOpen(Ownership partition, Held has, List<Step> steps) {
    if (!has.decision().equals(new Decision(generation, partition.version()))) {
      // The partition was assigned to this process again, and is open under an outdated decision.
      steps.add(new Step.Close(partition.key()));
    } else if (partition.state() == State.ASSIGNED) {
      report(partition.key(), has.version(), has.epoch(), Fate.OPENED);
    }
  }

  private boolean isReleased(Ownership partition) {
    Report report = reports.get(partition.key());
    return report != null
        && report.version() == partition.version()
        && report.fate() == Fate.RELEASED;
  }

  private void begin(Step step) {
    switch (step) {
      case Step.Open(var key, var decision, _) -> {
        held.put(key, new Held(decision, Phase.OPENING, 0));
        opening.put(key, decision);
      }
      case Step.Close(var key) -> held.computeIfPresent(key, (_, has) -> has.in(Phase.CLOSING));
    }
  }

  /// Returns the reports that the table does not show yet. Sending the others again would cause
  /// needless updates of the table.
  public static List<Report> news(List<Report> reports, OwnershipView view) {
    return reports.stream()
        .filter(report -> {
          Ownership partition = view.partitions().find(report.partition());
          return partition == null || isNews(report, partition);
        })
        .toList();
  }

  private static boolean isNews(Report report, @Nullable Ownership now) {
    return now != null
        && now.version() == report.version()
        && (report.fate() == Fate.RELEASED || now.state() == State.ASSIGNED);
  }

  /// Records that the partition was opened in the database, and returns the next steps.
  ///
  /// @param by the decision of the [Step.Open]
  public List<Step> opened(PartitionKey key, Decision by, long epoch) {
    Held has = held.get(key);
    if (has == null || has.phase() != Phase.OPENING || !has.decision().equals(by)) {
      return List.of();
    }
    opening.remove(key);
    held.put(key, new Held(by, Phase.OPEN, epoch));
    report(key, by.version(), epoch, Fate.OPENED);
    return next(key);
  }

  /// Records that the database refused to open the partition, or that another process has opened it
  /// since, and returns the next steps. Nothing more is written under this decision. The call may
  /// arrive late, after a newer decision or while the partition is already closing.
  ///
  /// @param by the decision of the [Step.Open]
  /// @param epoch the highest known epoch, or 0
  public List<Step> lost(PartitionKey key, Decision by, long epoch) {
    Held has = held.get(key);
    if (has == null || !has.decision().equals(by)) {
      return List.of();
    }
    long highest = Math.max(epoch, has.epoch());
    if (has.phase() == Phase.CLOSING) {
      held.put(key, new Held(by, Phase.CLOSING, highest));
      return List.of();
    }
    return released(key, has, highest);
  }

  /// Records that the partition has closed on this node, whether requested or not, and returns the
  /// next steps. Nothing more is written to it. Must be called once for each [Step.Close].
  public List<Step> closed(PartitionKey key) {
    Held has = held.get(key);
    return has == null ? List.of() : released(key, has, has.epoch());
  }

  /// Marks a partition as closing because another process owns it. A call of [#closed] must follow.
  ///
  /// @param by the decision under which the partition was open or being opened
  /// @return false if the partition is no longer open or being opened under that decision
  public boolean letGo(PartitionKey key, Decision by) {
    Held has = held.get(key);
    if (has == null || has.phase() == Phase.CLOSING || !has.decision().equals(by)) {
      return false;
    }
    opening.remove(key);
    held.put(key, has.in(Phase.CLOSING));
    return true;
  }

  /// Returns the decision under which a partition is open or being opened, if there is one.
  public Optional<Decision> wantedBy(PartitionKey key) {
    return Optional.ofNullable(held.get(key))
        .filter(has -> has.phase() != Phase.CLOSING)
        .map(Held::decision);
  }

  /// Returns the partitions that are being opened under outdated decisions. The caller may report
  /// them as [#lost] without waiting for the attempts to finish.
  public Map<PartitionKey, Decision> reassigned() {
    Map<PartitionKey, Decision> reassigned = new HashMap<>();
    opening.forEach((key, by) -> {
      Ownership partition = mine.get(key);
      if (partition == null || !by.equals(new Decision(generation, partition.version()))) {
        reassigned.put(key, by);
      }
    });
    return reassigned;
  }

  private List<Step> released(PartitionKey key, Held has, long epoch) {
    opening.remove(key);
    held.remove(key);
    report(key, has.version(), epoch, Fate.RELEASED);
    return next(key);
  }

  private void report(PartitionKey key, long version, long epoch, Fate fate) {
    Report report = new Report(key, version, epoch, fate);
    if (!report.equals(reports.put(key, report))) {
      news++;
    }
  }

  /// Returns the highest generation seen so far.
  public long generation() {
    return generation;
  }

  /// Returns a counter that increases whenever an entry of [#reports] is added or changed.
  public long news() {
    return news;
  }

  /// Returns the reports that the table does not show yet.
  public List<Report> reports() {
    return List.copyOf(reports.values());
  }
}
