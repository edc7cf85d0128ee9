package io.querator.node.memory;

import io.querator.api.Caller;
import io.querator.client.Permission;
import io.querator.queue.budget.Account;
import io.querator.queue.budget.MemoryPool;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// The memory that the requests of one server share. Each request reserves its part through a
/// [RequestMemory]. Thread-safe.
public final class ServerMemory {
  /// A body exists as bytes, as a message, as items and as a statement for the database.
  public static final int COPIES = 4;

  /// All requests whose queue is not known count as one queue. No real queue has this name.
  static final Account UNKNOWN = new Account("", "~");

  private static final int UNRESERVED_RESPONSES_MAX = 4;
  private static final Duration CONTENDED_AFTER = Duration.ofSeconds(1);

  private final MemoryPool pool;
  private final long bodyBytesMax;
  private final Semaphore unreservedResponses = new Semaphore(UNRESERVED_RESPONSES_MAX);
  private volatile @Nullable Served served;

  private record Served(Queues queues, MemoryPool deliveries) {}

  /// @param bodyBytesMax the largest body. The pool holds half as much with all copies, and a
  ///   larger body runs alone
  public ServerMemory(String name, long bodyBytesMax) {
    pool = new MemoryPool(name, COPIES * bodyBytesMax / 2);
    this.bodyBytesMax = bodyBytesMax;
  }

  long bodyBytesMax() {
    return bodyBytesMax;
  }

  public MemoryPool pool() {
    return pool;
  }

  /// Returns the reserved memory, as the size of the bodies that would need it.
  public long bodyBytes() {
    return pool.usedBytes() / COPIES;
  }

  /// Divides the memory between `queues` from now on.
  ///
  /// @param deliveries the memory for the items that responses carry
  public void shareAmong(Queues queues, MemoryPool deliveries) {
    served = new Served(queues, deliveries);
  }

  /// A caller cannot use up the share of a queue that it has no access to.
  Account account(String queueName, Caller caller) {
    Served serving = served;
    ServedQueue queue = serving == null ? null : serving.queues().find(queueName);
    if (queue == null) {
      return UNKNOWN;
    }
    String namespace = queue.record().namespace();
    boolean hasAccess =
        !caller.enforced()
            || caller.rights().may(Permission.QUEUE_PRODUCE, namespace, queueName)
            || caller.rights().may(Permission.QUEUE_LEASE, namespace, queueName);
    return hasAccess ? queue.account() : UNKNOWN;
  }

  /// Permits for large responses that found the pool full after they had been built. They keep
  /// pages such as `/metrics` available during overload.
  Semaphore unreservedResponses() {
    return unreservedResponses;
  }

  /// Whether other calls are waiting for memory that a response may hold.
  boolean isContended() {
    Served serving = served;
    return isContended(pool) || (serving != null && isContended(serving.deliveries()));
  }

  private static boolean isContended(MemoryPool pool) {
    return pool.waiting().stream().anyMatch(one -> one.longest().compareTo(CONTENDED_AFTER) > 0);
  }
}
