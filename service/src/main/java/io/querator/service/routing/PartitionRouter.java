package io.querator.service.routing;

import io.querator.cluster.NodeId;
import io.querator.queue.Command;
import io.querator.queue.Outcome;
import io.querator.service.routing.PartitionSlot.Place;
import io.querator.storage.Micros;
import io.querator.storage.Parallel;
import io.querator.storage.alarm.Sleep;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Runs work where a partition is: on this node if it owns the partition, and otherwise on the
/// owner. Thread-safe; all methods block. Deadlines are microseconds since 1970.
///
/// A partition can move to another node or storage at any time. Work that reaches a former owner is
/// not executed, and is answered with [Outcome.Reason#MOVED]. The router then looks the owner up
/// again and retries, for up to five seconds. For example:
///
/// ```java
/// Outcome<Optional<KeyEntry>> found = router.onOwner(slot, new AddCommand.FindKey(key), deadline);
/// ```
public final class PartitionRouter {
  private static final Duration MOVE_WAIT_MAX = Duration.ofSeconds(5);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(5);
  private static final Duration PAUSE_MAX = Duration.ofMillis(250);

  private final Peers peers;
  private final InstantSource clock;

  public PartitionRouter(Peers peers, InstantSource clock) {
    this.peers = peers;
    this.clock = clock;
  }

  /// Executes a command on the owner of a partition, and retries while the partition moves.
  public <R> Outcome<R> onOwner(PartitionSlot slot, Command<R> command, long deadline) {
    return retry(deadline, _ -> tryOnOwner(slot, command, deadline), PartitionRouter::isMoved);
  }

  /// Executes a command on the owner of a partition without retrying. This is for callers that
  /// choose the partition again after a move, or that retry later anyway.
  public <R> Outcome<R> tryOnOwner(PartitionSlot slot, Command<R> command, long deadline) {
    return tryOnOwner(
        slot,
        deadline,
        () -> slot.call(command, deadline),
        owner -> peers.execute(Peers.Target.of(owner, slot), command, deadline));
  }

  /// Runs `here` or `there`, depending on the owner, and retries while the partition moves.
  public <R> Outcome<R> onOwner(
      PartitionSlot slot,
      long deadline,
      Supplier<Outcome<R>> here,
      Function<NodeId, Outcome<R>> there) {
    return retry(deadline, until -> tryOnOwner(slot, until, here, there), PartitionRouter::isMoved);
  }

  /// Runs `there` if another node owns the partition, and otherwise `here`, without retrying.
  ///
  /// @param deadline until when to wait for a partition that is being opened
  public <T> T tryOnOwner(
      PartitionSlot slot, long deadline, Supplier<T> here, Function<NodeId, T> there) {
    return slot.place(deadline) instanceof Place.There(var owner) ? there.apply(owner) : here.get();
  }

  /// Runs `here` or `there` for all partitions in parallel, and retries for those that move.
  ///
  /// @return the outcomes, in the order of `slots`
  public <R> List<Placed<R>> onEachPartition(
      List<PartitionSlot> slots,
      long deadline,
      Function<PartitionSlot, Outcome<R>> here,
      BiFunction<NodeId, PartitionSlot, Outcome<R>> there) {
    long until = moveDeadline(deadline);
    return Parallel.map(
        slots,
        slot ->
            new Placed<>(
                slot.index(),
                onOwner(slot, until, () -> here.apply(slot), owner -> there.apply(owner, slot))));
  }

  /// The other nodes that own some of these partitions.
  public List<NodeId> ownersOf(List<PartitionSlot> slots) {
    List<NodeId> owners = new ArrayList<>();
    for (PartitionSlot slot : slots) {
      NodeId owner = slot.owner();
      if (owner != null && !owners.contains(owner)) {
        owners.add(owner);
      }
    }
    return owners;
  }

  /// Asks all other nodes in parallel, once each.
  public <T> Map<NodeId, T> onEachNode(Function<NodeId, T> ask) {
    return onEachNode(peers.others(), ask);
  }

  /// Asks the given nodes in parallel, once each.
  public <T> Map<NodeId, T> onEachNode(List<NodeId> nodes, Function<NodeId, T> ask) {
    Map<NodeId, T> answers = new LinkedHashMap<>();
    if (!nodes.isEmpty()) {
      Parallel.map(nodes, node -> Map.entry(node, ask.apply(node)))
          .forEach(answer -> answers.put(answer.getKey(), answer.getValue()));
    }
    return answers;
  }

  /// Repeats an attempt until its result is final, the deadline passes, or five seconds are over.
  /// An interrupt also ends the retries.
  ///
  /// The pause between attempts grows. While an owner is down, hundreds of requests wait here, and
  /// their connection attempts would otherwise take all of the node's processor time.
  ///
  /// @param attempt is given the time at which the retries end
  /// @param shouldRetry whether a result is not final, for example because the partition has moved
  /// @return the result of the last attempt
  public <T> T retry(long deadline, LongFunction<T> attempt, Predicate<T> shouldRetry) {
    long until = moveDeadline(deadline);
    long pauseMicros = Micros.of(FIRST_PAUSE);
    while (true) {
      T result = attempt.apply(until);
      long leftMicros = shouldRetry.test(result) ? until - Micros.of(clock.instant()) : 0;
      if (leftMicros <= 0 || Thread.currentThread().isInterrupted()) {
        return result;
      }
      Sleep.forNanos(TimeUnit.MICROSECONDS.toNanos(Math.min(pauseMicros, leftMicros)));
      pauseMicros = Math.min(pauseMicros * 3 / 2, Micros.of(PAUSE_MAX));
    }
  }

  /// Whether work was not executed because its partition is somewhere else now.
  public static boolean isMoved(Outcome<?> outcome) {
    return outcome instanceof Outcome.NotExecuted<?>(var reason) && reason == Outcome.Reason.MOVED;
  }

  private long moveDeadline(long deadline) {
    return Math.min(deadline, Micros.of(clock.instant().plus(MOVE_WAIT_MAX)));
  }
}
