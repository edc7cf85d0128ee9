package io.querator.chaos.check;

import io.querator.chaos.check.Item.Delivery;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.FlowItem;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/// A history's entries, indexed for the rules. It does not change after it is built.
final class Evidence {
  /// How long a request may still take effect after a fault has ended, or after its client has
  /// stopped waiting for it.
  static final long AFTER_NANOS = 2_000_000_000L;

  /// How long a node keeps trying to learn the outcome of a commit.
  static final long COMMIT_TIMEOUT_NANOS = 10_000_000_000L;

  /// The fault that resets connections between nodes.
  static final String RESET = "reset-mid-call";

  /// The faults that can withhold a node's response without any error for the client.
  private static final Set<String> KEEP_ANSWERS =
      Set.of(
          "cut-clients",
          "pause-node",
          "pause-leader",
          "pause-mid-call",
          "unplug-node",
          "power-off-node");

  private final Map<String, Entry.Queue> queues = new HashMap<>();
  private final Map<String, Item> items = new LinkedHashMap<>();
  private final List<Entry.Produce> produces = new ArrayList<>();
  private final List<Entry.Lease> leases = new ArrayList<>();
  private final List<Entry.Rest> rests = new ArrayList<>();
  private final List<Entry.Scheduled> scheduled = new ArrayList<>();
  private final List<Entry.Owner> owners = new ArrayList<>();
  private final List<Entry.Fenced> fenced = new ArrayList<>();

  /// The `queue.next` calls, by their lease parts.
  private final IdentityHashMap<Entry.Lease, Entry.Next> nexts = new IdentityHashMap<>();

  /// Items that were given back without losing their places.
  private final Set<Map.Entry<String, Long>> released = new HashSet<>();

  /// The calls of the bursts, by queue.
  private final Map<String, List<Entry>> bursts = new LinkedHashMap<>();

  private final List<Entry.Overrun> overruns = new ArrayList<>();
  private final List<Entry.Standstill> standstills = new ArrayList<>();
  private final List<Entry.Fault> faults = new ArrayList<>();
  private final List<Entry.CutOff> cutOffs = new ArrayList<>();
  private final List<Entry.Failover> failovers = new ArrayList<>();
  private final Set<String> drained = new HashSet<>();
  private boolean clocksMoved;

  static Evidence of(List<Entry> history) {
    Evidence evidence = new Evidence();
    history.stream().filter(entry -> !FlowRules.judges(entry)).forEach(evidence::take);
    evidence.rests.forEach(evidence::takeRest);
    evidence.faults.sort(Comparator.comparingLong(fault -> fault.span().start()));
    return evidence;
  }

  private void take(Entry entry) {
    switch (entry) {
      case Entry.Setup setup ->
          clocksMoved =
              setup.faults().contains("move-clock") || setup.faults().contains("jump-clock");
      case Entry.Queue queue -> queues.put(queue.name(), queue);
      case Entry.Produce produce -> {
        if (!burst(produce.queue(), produce)) {
          produces.add(produce);
          produce.payloads().forEach(payload -> item(payload).add(produce));
        }
      }
      case Entry.Lease lease -> {
        if (!burst(lease.queue(), lease)) {
          take(lease);
        }
      }
      case Entry.Complete complete -> {
        if (!burst(complete.queue(), complete)) {
          complete.items().forEach(held -> item(held.payload()).add(complete));
        }
      }
      case Entry.Retry retry -> {
        if (!burst(retry.queue(), retry)) {
          retry.items().forEach(held -> item(held.payload()).add(retry));
        }
      }
      case Entry.Extend extend -> extend.items().forEach(held -> item(held.payload()).add(extend));
      case Entry.Release release -> {
        release.items().forEach(held -> item(held.payload()).add(release));
        if (release.result() != Result.FAILED) {
          release.items().forEach(held -> released.add(place(held.payload(), held.id())));
        }
      }
      case Entry.Next next -> {
        next.parts().forEach(this::take);
        nexts.put(next.lease(), next);
      }
      case Entry.Owner owner -> owners.add(owner);
      case Entry.Fenced one -> fenced.add(one);
      case Entry.Scheduled item -> scheduled.add(item);
      case Entry.Rest rest -> rests.add(rest);
      case Entry.Overrun overrun -> overruns.add(overrun);
      case Entry.Standstill standstill -> standstills.add(standstill);
      case Entry.Fault fault -> faults.add(fault);
      case Entry.CutOff cutOff -> cutOffs.add(cutOff);
      case Entry.Failover failover -> failovers.add(failover);
      case Entry.Drained one -> drained.add(one.queue());
      case Entry.Lag _, Entry.LossReport _, Entry.Pause _ -> {} // see RollbackRules
      case Entry.Transaction _, Entry.Jobs _, Entry.Orders _ -> {} // see OutboxRule
      case Entry.SqsCall _ -> {} // see SqsRules
      case Entry.Webhook _ -> {} // see PushRule
      case Entry.Subscriber _ -> {} // see SubscriberRule
      case Entry.Backlog _ -> {} // see BacklogRule
      case Entry.Change _ -> {} // only counted in the report
      case Entry.Operations _ -> {} // see DiagnosisRules, ServiceRules and CompactionRule
      case Entry.Workflow _ -> {} // see WorkflowEvidence
      case Entry.JobControl _ -> {} // see JobEvidence
      case Entry.Administration _ -> {} // see OperatorRules
    }
  }

  private boolean burst(String queue, Entry entry) {
    boolean burst = queue.startsWith(Entry.BURST);
    if (burst) {
      bursts.computeIfAbsent(queue, _ -> new ArrayList<>()).add(entry);
    }
    return burst;
  }

  private void take(Entry.Lease lease) {
    leases.add(lease);
    lease.items().forEach(leased -> item(leased.payload()).add(new Item.Delivery(lease, leased)));
  }

  /// The last of a partition counts.
  private void takeRest(Entry.Rest rest) {
    if (rest == last(rest) && !FlowItem.isIn(rest.queue())) {
      rest.waiting().forEach(payload -> item(payload).add(rest));
      rest.due().forEach(payload -> item(payload).add(rest));
    }
  }

  private Entry.Rest last(Entry.Rest rest) {
    return rests.stream()
        .filter(other -> other.queue().equals(rest.queue()))
        .filter(other -> other.partition() == rest.partition())
        .reduce((_, second) -> second)
        .orElseThrow();
  }

  private Item item(String payload) {
    return items.computeIfAbsent(payload, Item::new);
  }

  /// @throws IllegalStateException if the history does not tell of it
  Entry.Queue queue(String name) {
    Entry.Queue queue = queues.get(name);
    if (queue == null) {
      throw new IllegalStateException("a queue that nobody has made: " + name);
    }
    return queue;
  }

  List<Item> items() {
    return List.copyOf(items.values());
  }

  Item itemOf(String payload) {
    return Objects.requireNonNull(items.get(payload), payload);
  }

  List<Entry.Produce> produces() {
    return produces;
  }

  List<Entry.Lease> leases() {
    return leases;
  }

  List<Entry.Rest> rests() {
    return rests;
  }

  /// What was left in each partition of the queues that were drained.
  List<Entry.Rest> restsAfterDrain() {
    return rests.stream()
        .filter(rest -> drained.contains(rest.queue()) && rest == last(rest))
        .toList();
  }

  List<Entry.Scheduled> scheduled() {
    return scheduled;
  }

  List<Entry.Owner> owners() {
    return owners;
  }

  List<Entry.Fenced> fenced() {
    return fenced;
  }

  List<Entry.Fault> faults() {
    return faults;
  }

  List<Entry.Overrun> overruns() {
    return overruns;
  }

  /// Whether an item may have been leased from one place several times.
  boolean isReleased(Entry.Leased item) {
    return released.contains(place(item.payload(), item.id()));
  }

  private static Map.Entry<String, Long> place(String payload, String id) {
    return Map.entry(payload, OrderRule.position(id));
  }

  Map<String, List<Entry>> bursts() {
    return bursts;
  }

  /// The deliveries of its queue, by attempts, and then those of its dead queue.
  List<Delivery> byLife(Item item) {
    if (item.produces().isEmpty()) {
      return List.of();
    }
    Entry.Queue queue = queue(item.produces().getFirst().queue());
    List<Delivery> all = new ArrayList<>(item.deliveries(queue.name()));
    if (!queue.deadQueue().isEmpty()) {
      all.addAll(item.deliveries(queue.deadQueue()));
    }
    return all;
  }

  /// Returns the `queue.next` call of which `lease` is a part.
  Optional<Entry.Next> nextOf(Entry.Lease lease) {
    return Optional.ofNullable(nexts.get(lease));
  }

  /// Whether a fault can have delayed or lost messages between the nodes during `span`.
  boolean delaysNodes(Span span) {
    return faults.stream()
        .filter(fault -> !fault.planned() || fault.kind().equals("drain-node"))
        .anyMatch(fault -> overlaps(fault.span(), span.start(), span.end()));
  }

  /// Whether a connection between nodes can have been reset during `span`. A call then loses an
  /// answer without any delay.
  boolean resetsLinks(Span span) {
    return faults.stream()
        .anyMatch(fault -> fault.kind().equals(RESET) && fault.span().overlaps(span));
  }

  /// Returns the end of a call, or of the faults that were in force then. Those can hold the call's
  /// messages back.
  long endOfFaults(Span call) {
    return endOfFaults(call, _ -> true);
  }

  /// Like [#endOfFaults(Span)], but only for the faults that `counts` accepts.
  long endOfFaults(Span call, Predicate<Entry.Fault> counts) {
    long end = call.end();
    for (Entry.Fault fault : faults) {
      if (!fault.planned() && counts.test(fault) && fault.span().start() <= end) {
        end = Math.max(end, fault.span().end());
      }
    }
    return end;
  }

  /// Whether something was broken between two moments, or had been shortly before.
  boolean disturbed(long from, long to) {
    return faults.stream()
        .filter(fault -> !fault.planned())
        .anyMatch(fault -> overlaps(fault.span(), from, to));
  }

  /// Whether answers may have been kept from clients between two moments, or shortly before.
  boolean unanswered(Span span) {
    return faults.stream()
        .filter(fault -> KEEP_ANSWERS.contains(fault.kind()))
        .anyMatch(fault -> overlaps(fault.span(), span.start(), span.end()));
  }

  /// Whether the machine was too busy for the recording process or a node.
  boolean stoodStill(Span span) {
    return standstills.stream().map(Entry.Standstill::span).anyMatch(span::overlaps);
  }

  /// Whether the cluster took the partitions of a node that had not said that it leaves, between
  /// two moments or shortly before.
  boolean failedOver(String node, long from, long to) {
    return failovers.stream()
        .filter(failover -> failover.node().equals(node))
        .filter(failover -> !failover.cause().equals(Entry.Failover.LEFT))
        .anyMatch(failover -> overlaps(failover.span(), from, to));
  }

  /// Whether a commit from the time when the node was broken or cut off can have ended between two
  /// moments. This can be well after the fault, because the node must first reconnect.
  boolean wasRecovering(String node, long from, long to) {
    Span commit = new Span(from - COMMIT_TIMEOUT_NANOS, to);
    return cutOffs.stream()
            .filter(cutOff -> cutOff.node().equals(node))
            .anyMatch(cutOff -> commit.overlaps(new Span(cutOff.at(), cutOff.at())))
        || faults.stream()
            .filter(fault -> !fault.planned() && fault.target().equals(node))
            .anyMatch(fault -> commit.overlaps(fault.span()));
  }

  /// Whether `span`, or the short time after it, overlaps the time between two moments.
  static boolean overlaps(Span span, long from, long to) {
    return span.start() <= to && span.end() + AFTER_NANOS >= from;
  }

  /// Whether nodes had wrong clocks, so that moments in answers mean nothing.
  boolean clocksMoved() {
    return clocksMoved;
  }

  /// The entries of one kind, in the order of the history.
  static <T> List<T> all(List<Entry> history, Class<T> kind) {
    return history.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  static <T, K> Map<K, List<T>> by(List<T> list, Function<T, K> key) {
    Map<K, List<T>> groups = new LinkedHashMap<>();
    list.forEach(one -> groups.computeIfAbsent(key.apply(one), _ -> new ArrayList<>()).add(one));
    return groups;
  }
}
