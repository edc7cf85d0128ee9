package io.querator.queue;

import static java.util.Objects.requireNonNull;

import io.querator.queue.budget.MemoryPools;
import io.querator.queue.memory.LeaseBudget;
import io.querator.queue.memory.MemoryBudget;
import io.querator.queue.memory.Trail;
import io.querator.queue.time.DatabaseClocks;
import io.querator.queue.transfer.TransferTargets;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// The services and budgets that the partitions of a node share.
///
/// @param clock a monotonic clock, by which the deadlines of requests are measured
/// @param background runs the reads that happen outside of turns; the caller must bound it
/// @param random a thread-safe generator for turn tokens and retry delays
/// @param full whether the storage is too full for new items, in which case other commands still
///   work; must be thread-safe
public record PartitionContext(
    InstantSource clock,
    DatabaseClocks databaseClocks,
    PartitionLimits limits,
    LeaseBudget leases,
    MemoryBudget memory,
    MemoryPools pools,
    Trail trail,
    Executor background,
    TransferTargets transfers,
    TurnObserver observer,
    RandomGenerator random,
    BooleanSupplier full,
    RunTargets runs) {
  /// Creates a context whose storage is never reported as full.
  public PartitionContext(
      InstantSource clock,
      DatabaseClocks databaseClocks,
      PartitionLimits limits,
      LeaseBudget leases,
      MemoryBudget memory,
      Executor background,
      TransferTargets transfers,
      TurnObserver observer,
      RandomGenerator random) {
    this(
        clock,
        databaseClocks,
        limits,
        leases,
        memory,
        MemoryPools.forHeap(Runtime.getRuntime().maxMemory()),
        new Trail(),
        background,
        transfers,
        observer,
        random,
        () -> false,
        RunTargets.ALONE);
  }

  public PartitionContext {
    requireNonNull(clock, "clock");
    requireNonNull(databaseClocks, "databaseClocks");
    requireNonNull(limits, "limits");
    requireNonNull(leases, "leases");
    requireNonNull(memory, "memory");
    requireNonNull(pools, "pools");
    requireNonNull(background, "background");
    requireNonNull(transfers, "transfers");
    requireNonNull(observer, "observer");
    requireNonNull(random, "random");
    requireNonNull(full, "full");
    requireNonNull(runs, "runs");
  }

  /// Returns a copy for the partitions of one storage.
  ///
  /// @param reads replaces [#background]
  public PartitionContext on(Executor reads, BooleanSupplier isFull) {
    return new PartitionContext(
        clock,
        databaseClocks,
        limits,
        leases,
        memory,
        pools,
        trail,
        reads,
        transfers,
        observer,
        random,
        isFull,
        runs);
  }

  /// Returns a copy without an observer.
  public PartitionContext unobserved() {
    return observedBy(TurnObserver.NONE);
  }

  /// Returns a copy with another observer.
  public PartitionContext observedBy(TurnObserver other) {
    return new PartitionContext(
        clock,
        databaseClocks,
        limits,
        leases,
        memory,
        pools,
        trail,
        background,
        transfers,
        other,
        random,
        full,
        runs);
  }
}
