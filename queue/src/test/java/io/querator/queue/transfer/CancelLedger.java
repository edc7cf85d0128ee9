package io.querator.queue.transfer;

import io.querator.storage.item.ItemChain;
import io.querator.storage.item.RowState;
import io.querator.storage.item.StoredItem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Which jobs of a [CancelHistory] are cancelled, and what the store has committed about them. A
/// job is known by its payload, which is a unique name.
final class CancelLedger {
  /// The broken rules. A partition loop would swallow an exception, so they are collected.
  final List<String> problems = new ArrayList<>();

  /// The jobs for which a cancel was sent, whatever its outcome.
  final Set<String> requested = new HashSet<>();

  /// The jobs for which a cancel was acknowledged.
  final Set<String> cancelled = new HashSet<>();

  /// The cancelled jobs whose cancellations are no longer on their way.
  final Set<String> arrived = new HashSet<>();

  private final Map<String, Sent> sent = new HashMap<>();
  private final Set<String> died = new HashSet<>();
  private final Set<String> completedTooLate = new HashSet<>();

  /// The follow-ups and parts for which any row has been stored.
  private final Set<String> added = new HashSet<>();

  /// The parts that a redrive has turned into independent jobs.
  private final Set<String> detached = new HashSet<>();

  /// How often each job has been redriven.
  private final Map<String, Integer> runs = new HashMap<>();

  /// @param partOf empty for a follow-up
  /// @param stoppedBy those jobs, and the runs in which they were when they sent their parts
  private record Sent(String by, List<String> partOf, List<String> stoppedBy, boolean required) {}

  /// Returns the names under which `cancel_parts` is recorded for a job.
  List<String> runsOf(String job) {
    return IntStream.rangeClosed(0, runs.getOrDefault(job, 0))
        .mapToObj(run -> job + " run " + run)
        .toList();
  }

  private Stream<String> stoppedBy(String job) {
    Sent origin = sent.get(job);
    return origin == null || detached.contains(job) ? Stream.empty() : origin.stoppedBy().stream();
  }

  void followUp(String job, String by) {
    sent.put(job, new Sent(by, List.of(), List.of(), false));
  }

  void part(String job, String parent, boolean required) {
    sent.put(
        job,
        new Sent(
            parent,
            Stream.concat(Stream.of(parent), partOf(parent).stream()).toList(),
            Stream.concat(Stream.of(parent, runsOf(parent).getLast()), stoppedBy(parent)).toList(),
            required));
  }

  List<String> partOf(String job) {
    Sent origin = sent.get(job);
    return origin == null || detached.contains(job) ? List.of() : origin.partOf();
  }

  /// Whether the promise of a cancel applies to the job.
  boolean isStopped(String job) {
    return cancelled.contains(job) || stoppedBy(job).anyMatch(arrived::contains);
  }

  /// Records a problem if the job has done something that a cancelled job must not do.
  void forbid(String job, String what) {
    if (isStopped(job)) {
      problems.add(
          "%s: a cancelled %s %s".formatted(job, cancelled.contains(job) ? "job" : "part", what));
    }
  }

  void endedAsCancelled(String job) {
    if (!requested.contains(job) && stoppedBy(job).noneMatch(requested::contains)) {
      problems.add(job + ": an independent job was cancelled");
    }
  }

  void inserted(String queue, StoredItem row) {
    String job = ChainLedger.payload(row.content());
    Sent origin = sent.get(job);
    ItemChain.Send send = row.extra().chain().send();
    if (row.head().isItem()
        && died.contains(job)
        && !List.of(CancelHistory.DEAD, CancelHistory.COPIES).contains(queue)) {
      runs.merge(job, 1, Integer::sum);
    }
    if (queue.equals(CancelHistory.COPIES)) {
      if (completedTooLate.contains(job)) {
        forbid(job, "was copied");
      }
    } else if (origin != null && !queue.equals(CancelHistory.DEAD)) {
      // A part that stays in its parent's partition has no outgoing row.
      if ((send == null || !send.copy()) && added.add(job)) {
        forbid(origin.by(), origin.partOf().isEmpty() ? "added follow-ups" : "added parts");
      } else if (row.head().isItem() && died.contains(job) && !origin.required()) {
        detached.add(job);
      }
    }
  }

  /// @param row the row at its new position
  void moved(StoredItem row) {
    String job = ChainLedger.payload(row.content());
    ItemChain.Ending ending = row.extra().chain().ending();
    if (row.head().state() == RowState.DEAD) {
      forbid(job, "was dead-lettered");
      died.add(job);
    } else if (ItemChain.Ending.CANCELLED.equals(ending)) {
      endedAsCancelled(job);
    } else if (ending != null && isStopped(job)) {
      forbid(job, "has ended in another way");
      completedTooLate.add(job);
    }
  }
}
