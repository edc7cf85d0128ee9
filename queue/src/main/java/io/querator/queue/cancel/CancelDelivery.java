package io.querator.queue.cancel;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.Outcome;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.JobRuns;
import io.querator.storage.item.PartQueues;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.cancel.CancelScope;
import io.querator.storage.state.cancel.Cancellation;
import io.querator.storage.state.cancel.CancelledJobRecord;
import io.querator.storage.state.cancel.OutgoingCancellation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Takes cancellations to all partitions that may have parts of their jobs. A repeated delivery is
/// harmless, so it needs no numbered batch. All methods block. Used by one thread.
public final class CancelDelivery {
  /// Only asks a partition for the queues to which its parts have sent parts. It needs no commit.
  private static final JobCommand.CancelParts QUESTION =
      new JobCommand.CancelParts(List.of(), false);

  private final CancelTargets targets;
  private final Set<Address> failed = new LinkedHashSet<>();

  public record Address(String queue, PartitionKey partition) {}

  /// Records with the same route are sent together.
  private record Route(CancelScope scope, List<String> queues) {}

  public CancelDelivery(CancelTargets targets) {
    this.targets = targets;
  }

  /// Returns the partitions that have not accepted a delivery so far.
  List<Address> failed() {
    return List.copyOf(failed);
  }

  /// Whether one of `partitions` responds, or no longer exists.
  boolean reachesAny(List<Address> partitions) {
    return targets
        .executeAll(
            partitions.stream()
                .map(one -> new CancelTargets.Request<>(one.queue(), one.partition(), QUESTION))
                .toList())
        .stream()
        .anyMatch(outcome ->
            outcome instanceof Outcome.Done<?>
                || outcome.equals(new Outcome.NotExecuted<>(Outcome.Reason.DELETED)));
  }

  /// Returns the keys of the records that have reached all their partitions.
  List<StateKey> deliver(List<OutgoingCancellation> records) {
    Map<Route, List<OutgoingCancellation>> byRoute = new LinkedHashMap<>();
    for (OutgoingCancellation one : records) {
      Route route = new Route(one.cancellation().scope(), one.queues());
      byRoute.computeIfAbsent(route, _ -> new ArrayList<>()).add(one);
    }
    List<StateKey> delivered = new ArrayList<>();
    byRoute.forEach((route, some) -> {
      if (deliver(route, some.stream().map(OutgoingCancellation::cancellation).toList(), false)) {
        some.forEach(one -> delivered.add(one.key()));
      }
    });
    return delivered;
  }

  /// Delivers a cancellation that is already stored, and returns whether all the parts in its scope
  /// have ended. A partition that is unavailable counts as having open parts.
  ///
  /// @param parents any number of origins and runs, in place of the ids of `cause`
  public boolean haveEnded(
      Collection<String> parents, Cancellation cause, Collection<String> partQueues) {
    Route route = new Route(cause.scope(), List.copyOf(partQueues));
    return CancelTurn.pages(parents).stream()
        .allMatch(page -> deliver(route, List.of(cause.of(page)), true));
  }

  /// Each partition responds with the queues to which its parts have sent parts, and those are
  /// visited next. A partition may be added meanwhile, so the delivery is complete only if the
  /// latest definitions show none that was left out.
  private boolean deliver(Route route, List<Cancellation> cancellations, boolean untilEnded) {
    Set<String> queues = new TreeSet<>(route.queues());
    Set<PartitionKey> visited = new HashSet<>();
    Set<PartitionKey> visitedUnlisted = new HashSet<>();
    boolean succeeded = true;
    boolean isCurrent = false;
    while (true) {
      List<CancelTargets.Request<Optional<List<String>>>> requests = new ArrayList<>();
      for (CancelTargets.Target queue : existing(queues)) {
        requests.addAll(
            requests(
                queue,
                queue.isIn(route.scope())
                    ? new JobCommand.CancelParts(cancellations, false, List.of(), untilEnded)
                    : QUESTION,
                visited));
      }
      // There may be thousands of other queues, so they come last.
      if (requests.isEmpty() && queues.contains(PartQueues.ANY)) {
        for (CancelTargets.Target queue : existing(targets.queueNames())) {
          if (!queues.contains(queue.settings().queue()) && queue.isIn(route.scope())) {
            requests.addAll(
                requests(
                    queue,
                    new JobCommand.CancelParts(cancellations, true, List.of(), untilEnded),
                    visitedUnlisted));
          }
        }
      }
      if (!requests.isEmpty()) {
        succeeded &= send(requests, queues);
        isCurrent = false;
      } else if (isCurrent) {
        return succeeded
            && targets.damagedQueues().stream()
                .noneMatch(name -> queues.contains(name) || queues.contains(PartQueues.ANY));
      } else if (targets.catchUp()) {
        isCurrent = true;
      } else {
        return false;
      }
    }
  }

  /// Returns the queues outside of `scope` that may have parts of a job whose own parts are in
  /// `partQueues`. It does not look beyond those queues, or into partitions that are unavailable.
  public List<String> skipped(CancelScope scope, Collection<String> partQueues) {
    Set<String> queues = new TreeSet<>(partQueues);
    Set<String> skipped = new TreeSet<>();
    Set<PartitionKey> visited = new HashSet<>();
    int known = 0;
    while (known < queues.size() && !scope.equals(CancelScope.ALL)) {
      known = queues.size();
      for (String name : List.copyOf(queues)) {
        CancelTargets.Target queue = targets.queue(name);
        if (queue != null && queue.isIn(scope)) {
          send(requests(queue, QUESTION, visited), queues);
        } else if (queue != null) {
          skipped.add(name);
        }
      }
    }
    return List.copyOf(skipped);
  }

  /// Prepares a partition for redriven parts that it has not had before. It may have been added
  /// after their jobs were cancelled, whereas partition 0 has received every cancellation.
  ///
  /// @return false if the items must not be sent yet
  public boolean prepareRedrive(String name, PartitionKey partition, List<ItemContent> items) {
    List<String> jobs =
        items.stream()
            .map(ItemContent::extra)
            .filter(ItemChain::mayHavePart)
            .map(ItemExtra::decode)
            .filter(item ->
                item.origin().isEmpty()
                    || !ItemId.parse(item.origin()).partition().equals(partition))
            .flatMap(item -> JobRuns.cancelling(item).stream())
            .distinct()
            .toList();
    if (jobs.isEmpty()) {
      return true;
    }
    CancelTargets.Target queue = targets.queue(name);
    if (queue == null) {
      return false;
    }
    PartitionKey first = queue.partitions().getFirst();
    List<Outcome<Optional<KeyEntry>>> keys =
        targets.executeAll(
            jobs.stream()
                .map(job ->
                    new CancelTargets.Request<>(
                        name, first, new AddCommand.FindKey(CancelledJobRecord.hash(job))))
                .toList());
    List<String> cancelled = new ArrayList<>();
    for (int i = 0; i < jobs.size(); i++) {
      if (!(keys.get(i) instanceof Outcome.Done<Optional<KeyEntry>>(var key))) {
        return false;
      }
      if (key.isPresent()) {
        cancelled.add(jobs.get(i));
      }
    }
    JobCommand.CancelParts command =
        new JobCommand.CancelParts(CancelledParts.ofLateParts(cancelled), false);
    return cancelled.isEmpty()
        || send(List.of(new CancelTargets.Request<>(name, partition, command)), new HashSet<>());
  }

  /// Tells partition 0 to which queues the parts in a drained partition have sent parts. Those
  /// parts may still be running.
  ///
  /// @return false if the partition must not be removed yet
  public boolean prepareRemoval(String name, PartitionKey partition) {
    CancelTargets.Target queue = targets.queue(name);
    Set<String> nested = new TreeSet<>();
    if (queue == null
        || !send(List.of(new CancelTargets.Request<>(name, partition, QUESTION)), nested)) {
      return false;
    }
    JobCommand.CancelParts command =
        new JobCommand.CancelParts(List.of(), false, List.copyOf(nested), false);
    return nested.isEmpty()
        || send(
            List.of(new CancelTargets.Request<>(name, queue.partitions().getFirst(), command)),
            nested);
  }

  private List<CancelTargets.Target> existing(Collection<String> names) {
    return names.stream().flatMap(name -> Stream.ofNullable(targets.queue(name))).toList();
  }

  private static <R> List<CancelTargets.Request<R>> requests(
      CancelTargets.Target queue, Command<R> command, Set<PartitionKey> visited) {
    return queue.partitions().stream()
        .filter(visited::add)
        .map(partition -> new CancelTargets.Request<>(queue.settings().queue(), partition, command))
        .toList();
  }

  /// Adds the queues in the responses to `queues`, and returns whether all requests have succeeded.
  private boolean send(
      List<CancelTargets.Request<Optional<List<String>>>> requests, Set<String> queues) {
    boolean succeeded = true;
    List<Outcome<Optional<List<String>>>> outcomes = targets.executeAll(requests);
    for (int i = 0; i < requests.size(); i++) {
      if (outcomes.get(i) instanceof Outcome.Done<Optional<List<String>>>(var nested)
          && nested.isPresent()) {
        queues.addAll(nested.get());
      } else {
        failed.add(new Address(requests.get(i).queue(), requests.get(i).partition()));
        succeeded = false;
      }
    }
    return succeeded;
  }
}
