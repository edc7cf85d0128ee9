package io.querator.queue;

import static java.util.Objects.requireNonNull;

import io.querator.queue.budget.Account;
import io.querator.queue.flow.limit.LimitScope;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.PauseHistory;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.item.ItemHead;
import java.time.Duration;
import java.util.random.RandomGenerator;

/// The part of a queue's definition that the partition loop needs.
///
/// @param queue the queue's name
/// @param leaseTimeout how long a lease lasts
/// @param expireTimeout how long an item may wait before it expires
/// @param maxAttempts an item dies when it has failed this many attempts; 0 means no limit
/// @param deadQueue the name of the dead-letter queue, or empty
/// @param retries the back-off for retries that do not give a time
/// @param paused whether leasing is paused, in which case lease requests wait
/// @param pauses the paused periods, which do not count towards expiry
/// @param dropsExpired whether expiry can delete items; see [#dropsExpired(ItemHead)]
/// @param producePaused whether the queue is paused for producers
/// @param strictOrder see [#keepsInOrder]
/// @param dropsDead whether dead items are deleted. Otherwise they wait in the partition until
///   there is a dead-letter queue
/// @param holdsDeadLetters see [#withFullLifetime]
public record QueueSettings(
    String queue,
    Duration leaseTimeout,
    Duration expireTimeout,
    int maxAttempts,
    String deadQueue,
    RetryRule retries,
    boolean paused,
    Flow flow,
    PauseHistory pauses,
    LimitScope scope,
    boolean dropsExpired,
    KeepRule keeping,
    String namespace,
    boolean producePaused,
    boolean strictOrder,
    boolean dropsDead,
    boolean holdsDeadLetters) {
  /// The back-off factor for a queue that sets a retry delay but no factor.
  private static final double FACTOR = 2;

  private static final Duration SPARED_DELAY_MAX = Duration.ofMinutes(1);

  /// Creates settings without a queue name, back-off or flow control. Explicit retries are then
  /// immediate and unlimited.
  public QueueSettings(
      Duration leaseTimeout, Duration expireTimeout, int maxAttempts, String deadQueue) {
    this("", leaseTimeout, expireTimeout, maxAttempts, deadQueue, RetryRule.NONE, false, Flow.NONE);
  }

  /// Creates the settings of a queue that has one partition and has never been paused. Without a
  /// `deadQueue`, it deletes its dead items.
  public QueueSettings(
      String queue,
      Duration leaseTimeout,
      Duration expireTimeout,
      int maxAttempts,
      String deadQueue,
      RetryRule retries,
      boolean paused,
      Flow flow) {
    this(
        queue,
        leaseTimeout,
        expireTimeout,
        maxAttempts,
        deadQueue,
        retries,
        paused,
        flow,
        PauseHistory.NONE,
        LimitScope.ALONE,
        false,
        KeepRule.NONE,
        "",
        false,
        false,
        deadQueue.isEmpty(),
        false);
  }

  public QueueSettings {
    requireNonNull(queue, "queue");
    requireNonNull(leaseTimeout, "leaseTimeout");
    requireNonNull(expireTimeout, "expireTimeout");
    requireNonNull(deadQueue, "deadQueue");
    requireNonNull(retries, "retries");
    requireNonNull(flow, "flow");
  }

  public QueueSettings withKeeping(KeepRule rule) {
    return with(rule, strictOrder);
  }

  public QueueSettings withStrictOrder(boolean strict) {
    return with(keeping, strict);
  }

  private QueueSettings with(KeepRule rule, boolean strict) {
    return new QueueSettings(
        queue,
        leaseTimeout,
        expireTimeout,
        maxAttempts,
        deadQueue,
        retries,
        paused,
        flow,
        pauses,
        scope,
        dropsExpired,
        rule,
        namespace,
        producePaused,
        strict,
        dropsDead,
        holdsDeadLetters);
  }

  /// Returns whose memory the queue's items use.
  public Account account() {
    return new Account(namespace, queue);
  }

  /// Whether a queued or leased item must neither die nor be overtaken by a later item of its
  /// group. See ADR 70.
  public boolean keepsInOrder(ItemHead head) {
    return strictOrder && head.hasGroup();
  }

  /// Whether this item is deleted when it expires. A dead-letter queue deletes only what was moved
  /// into it, which has a source id. The items that were produced to it die as in any other queue.
  public boolean dropsExpired(ItemHead head) {
    return dropsExpired && !(holdsDeadLetters && head.sourceId().isEmpty());
  }

  /// Returns a row with the expiry time that applies to it. A dead letter gets the whole expire
  /// timeout, even if it was stored while that timeout was shorter.
  public ItemHead withFullLifetime(ItemHead head) {
    return holdsDeadLetters
        ? head.withExpireAt(Math.max(head.expireAt(), head.createdAt() + expireMicros()))
        : head;
  }

  /// Returns how long an item waits that would have died, in microseconds. The delay is short, so
  /// that its group continues soon after a fix is deployed.
  public long sparedDelayMicros() {
    Duration max = retries.delayMax();
    return micros(max.isZero() || max.compareTo(SPARED_DELAY_MAX) > 0 ? SPARED_DELAY_MAX : max);
  }

  /// Whether an item that has been leased `attempts` times has no attempts left.
  public boolean isExhausted(int attempts) {
    return maxAttempts > 0 && attempts >= maxAttempts;
  }

  /// Whether a retry after this attempt dead-letters the item.
  public boolean isLastAttempt(int attempt) {
    return retries.counted() && isExhausted(attempt);
  }

  /// Whether an attempt that follows an expired lease must run without other items.
  ///
  /// An item that crashes its worker makes all leases of that worker expire, and only an isolated
  /// attempt shows which item it was. The second attempt is shared unless it is the last: most
  /// crashes have other causes, and a worker would otherwise run all those items one at a time.
  public boolean isolates(int attempt) {
    return attempt > 2 || (attempt == 2 && isExhausted(attempt));
  }

  /// Returns the delay after an item's n-th failure, in microseconds. This is exponential back-off
  /// with full jitter, so that items that failed together are not retried together.
  public long drawRetryDelay(int failure, RandomGenerator random) {
    double factor = retries.factor() == 0 ? FACTOR : retries.factor();
    double longest = micros(retries.delay()) * Math.pow(factor, Math.max(0, failure - 1));
    long max = retries.delayMax().isZero() ? expireMicros() : micros(retries.delayMax());
    long bound = (long) Math.min(longest, max); // `longest` may be infinite.
    return bound <= 0 ? 0 : random.nextLong(bound + 1);
  }

  public long leaseMicros() {
    return micros(leaseTimeout);
  }

  public long expireMicros() {
    return micros(expireTimeout);
  }

  private static long micros(Duration duration) {
    return duration.toNanos() / 1_000;
  }
}
