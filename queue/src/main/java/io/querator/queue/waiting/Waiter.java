package io.querator.queue.waiting;

import static java.util.Objects.requireNonNull;

import io.querator.queue.budget.Reservation;
import io.querator.storage.PartitionKey;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A lease request that waits for items in the [WaitingRoom] of its queue.
///
/// Only the room changes the waiter's state. The caller waits for [#answer()].
public final class Waiter {
  public final String clientId;
  public final int batchSize;
  private final @Nullable Duration leaseTimeout;
  private final Consumer<Reservation> keeper;
  public final CompletableFuture<LeaseAnswer> answer = new CompletableFuture<>();

  /// Guarded by the room's lock.
  State state = State.WAITING;

  /// Whether items may have been leased for this request without the client knowing. Guarded by the
  /// room's lock.
  boolean unknown;

  /// Whether another node asks on behalf of the client. Guarded by the room's lock.
  boolean forwarded;

  /// The only partition that may serve this request, or null for any. Guarded by the room's lock.
  @Nullable PartitionKey promisedTo;

  enum State {
    /// Admitted to the room, but not waiting until a turn executes its `Next` command.
    ADMITTED,
    /// Waiting for a partition to assign items.
    WAITING,
    /// A partition is committing a lease for the request.
    RESERVED,
    /// Answered or abandoned.
    DONE
  }

  /// Creates a request for a lease that lasts for the queue's lease timeout.
  public Waiter(String clientId, int batchSize) {
    this(clientId, batchSize, null);
  }

  /// @param batchSize the most items that the request wants, at least 1
  /// @param leaseTimeout see [#leaseTimeout()]
  public Waiter(String clientId, int batchSize, @Nullable Duration leaseTimeout) {
    this(clientId, batchSize, leaseTimeout, Reservation::close);
  }

  /// @param keeper gets the memory of the leased items just before the answer, and must close it
  ///   when the items have been sent. It must not block, and may be called after the request has
  ///   been abandoned
  public Waiter(
      String clientId,
      int batchSize,
      @Nullable Duration leaseTimeout,
      Consumer<Reservation> keeper) {
    this.keeper = keeper;
    this.leaseTimeout = leaseTimeout;
    this.clientId = requireNonNull(clientId, "clientId");
    if (batchSize < 1) {
      throw new IllegalArgumentException("batch size < 1: " + batchSize);
    }
    this.batchSize = batchSize;
  }

  /// The caller must hold the room's lock.
  boolean mayBeServedBy(@Nullable PartitionKey partition) {
    return promisedTo == null || promisedTo.equals(partition);
  }

  public String clientId() {
    return clientId;
  }

  /// Returns the most items that the request wants.
  public int batchSize() {
    return batchSize;
  }

  /// Returns the exact duration of the lease, or null for the queue's lease timeout.
  public @Nullable Duration leaseTimeout() {
    return leaseTimeout;
  }

  /// Returns whether `leased` has run out, and must therefore not be delivered. A request for a
  /// lease of zero seconds still gets its items.
  ///
  /// @param now microseconds by the node's monotonic clock
  public boolean hasRunOut(LeaseAnswer.Leased leased, long now) {
    return leased.endsAt() <= now && !Duration.ZERO.equals(leaseTimeout);
  }

  /// Returns the future of the request's result. Callers must not complete it themselves.
  public CompletableFuture<LeaseAnswer> answer() {
    return answer;
  }

  /// Hands the memory of the leased items over to the caller.
  public void keep(Reservation memory) {
    keeper.accept(memory);
  }
}
