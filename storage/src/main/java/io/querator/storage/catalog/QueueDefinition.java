package io.querator.storage.catalog;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.querator.storage.Micros;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings of a queue.
///
/// @param deadQueue the name of the dead-letter queue, or empty
/// @param maxAttempts 0 for no limit
/// @param partitions the requested number of partitions
/// @param redrive the latest redrive out of this queue, or null
/// @param pauses as stored; read it through [QueueRecord#pauses]
/// @param push null unless the cluster pushes the items
public record QueueDefinition(
    String deadQueue,
    String reference,
    Duration leaseTimeout,
    Duration expireTimeout,
    int maxAttempts,
    int partitions,
    RetryRule retries,
    Pause pause,
    @Nullable Redrive redrive,
    Flow flow,
    PauseHistory pauses,
    QueueOptions options,
    KeepRule keeping,
    @Nullable PushTarget push,
    DeadLetterRule deadLetters) {
  /// A definition without a pause history, options, retention or push target.
  public QueueDefinition(
      String deadQueue,
      String reference,
      Duration leaseTimeout,
      Duration expireTimeout,
      int maxAttempts,
      int partitions,
      RetryRule retries,
      Pause pause,
      @Nullable Redrive redrive,
      Flow flow) {
    this(
        deadQueue,
        reference,
        leaseTimeout,
        expireTimeout,
        maxAttempts,
        partitions,
        retries,
        pause,
        redrive,
        flow,
        PauseHistory.NONE,
        QueueOptions.NONE,
        KeepRule.NONE,
        null,
        DeadLetterRule.NONE);
  }

  /// A basic definition, which also has no redrive and no flow control.
  public QueueDefinition(
      String deadQueue,
      String reference,
      Duration leaseTimeout,
      Duration expireTimeout,
      int maxAttempts,
      int partitions,
      RetryRule retries,
      Pause pause) {
    this(
        deadQueue,
        reference,
        leaseTimeout,
        expireTimeout,
        maxAttempts,
        partitions,
        retries,
        pause,
        null,
        Flow.NONE);
  }

  public QueueDefinition {
    requireNonNull(deadQueue, "deadQueue");
    requireNonNull(reference, "reference");
    requireNonNull(leaseTimeout, "leaseTimeout");
    requireNonNull(expireTimeout, "expireTimeout");
    requireNonNull(retries, "retries");
    requireNonNull(pause, "pause");
    requireNonNull(flow, "flow");
    requireNonNull(pauses, "pauses");
  }

  /// Whether dead items are deleted. Without this and without a dead-letter queue, they wait for
  /// one. A queue that the SQS API has created deletes them even if it lacks the stored choice.
  public boolean dropsDead() {
    return deadQueue.isEmpty() && (deadLetters.dropDead() || isFromSqs());
  }

  /// Whether the SQS API has created the queue.
  public boolean isFromSqs() {
    return options.dropExpired() && !options.sqs().isEmpty();
  }

  /// Returns the settings that apply while this is a dead-letter queue, whose items expire only if
  /// somebody has asked for that.
  public QueueDefinition asDeadQueue() {
    if (!expireTimeout.equals(DeadLetterRule.DEFAULT_EXPIRY)
        || deadLetters.expiryChosen()
        || options.dropExpired()) {
      return this;
    }
    Builder copy = new Builder(this);
    copy.expireTimeout = DeadLetterRule.NO_EXPIRY;
    return copy.build();
  }

  public QueueDefinition withDeadQueue(String name, DeadLetterRule rule) {
    Builder copy = new Builder(this);
    copy.deadQueue = name;
    copy.deadLetters = rule;
    return copy.build();
  }

  /// Replaces the settings that have columns of their own.
  public QueueDefinition withBasics(
      String deadQueue,
      String reference,
      Duration leaseTimeout,
      Duration expireTimeout,
      int maxAttempts,
      int partitions) {
    Builder copy = new Builder(this);
    copy.deadQueue = deadQueue;
    copy.reference = reference;
    copy.leaseTimeout = leaseTimeout;
    copy.expireTimeout = expireTimeout;
    copy.maxAttempts = maxAttempts;
    copy.partitions = partitions;
    return copy.build();
  }

  public QueueDefinition withRetries(RetryRule changed) {
    Builder copy = new Builder(this);
    copy.retries = changed;
    return copy.build();
  }

  public QueueDefinition withFlow(Flow changed) {
    Builder copy = new Builder(this);
    copy.flow = changed;
    return copy.build();
  }

  public QueueDefinition withPause(Pause changed) {
    Builder copy = new Builder(this);
    copy.pause = changed;
    return copy.build();
  }

  public QueueDefinition withPauses(PauseHistory changed) {
    Builder copy = new Builder(this);
    copy.pauses = changed;
    return copy.build();
  }

  public QueueDefinition withOptions(QueueOptions changed) {
    Builder copy = new Builder(this);
    copy.options = changed;
    return copy.build();
  }

  public QueueDefinition withKeeping(KeepRule changed) {
    Builder copy = new Builder(this);
    copy.keeping = changed;
    return copy.build();
  }

  public QueueDefinition withRedrive(@Nullable Redrive changed) {
    Builder copy = new Builder(this);
    copy.redrive = changed;
    return copy.build();
  }

  /// Push delivery comes with defaults for retries and flow control, so all three change together.
  public QueueDefinition withPush(
      @Nullable PushTarget changed, RetryRule newRetries, Flow newFlow) {
    Builder copy = new Builder(this);
    copy.retries = newRetries;
    copy.flow = newFlow;
    copy.push = changed;
    return copy.build();
  }

  /// The backoff for an item that a consumer retries without giving a time. The n-th retry waits up
  /// to `delay × factor^(n-1)`, and never longer than `delayMax`.
  ///
  /// @param delay zero to retry immediately
  /// @param delayMax zero for no limit other than `expireTimeout`
  /// @param factor 0 for the default of 2
  /// @param counted whether a retry after `maxAttempts` leases dead-letters the item, as an expired
  ///   lease would
  public record RetryRule(
      @JsonProperty("retry_delay_micros") Duration delay,
      @JsonProperty("retry_delay_max_micros") Duration delayMax,
      @JsonProperty("retry_factor") double factor,
      @JsonProperty("count_retries") boolean counted) {
    public static final RetryRule NONE = new RetryRule(Duration.ZERO, Duration.ZERO, 0, false);

    public RetryRule {
      requireNonNull(delay, "delay");
      requireNonNull(delayMax, "delayMax");
    }
  }

  /// Which operations of a queue are paused.
  ///
  /// @param lease whether lease requests wait without receiving items
  /// @param produce whether new items are rejected
  /// @param note a free-text reason for operators
  public record Pause(
      @JsonProperty("lease_paused") boolean lease,
      @JsonProperty("produce_paused") boolean produce,
      @JsonProperty("pause_note") String note) {
    public static final Pause NONE = new Pause(false, false, "");

    public Pause {
      requireNonNull(note, "note");
    }
  }

  /// The flow control settings, which decide which item is leased next.
  ///
  /// @param patience how long items wait before they get a share of deliveries despite higher
  ///   priorities, or zero for the default
  /// @param limit the limits of the whole queue
  /// @param groupBatch how many items of one group a lease request may get, or 0 for the default of
  ///   1
  public record Flow(
      @JsonProperty("patience_micros") Duration patience,
      @JsonUnwrapped FlowLimit limit,
      int groupBatch,
      List<TenantRule> tenants) {
    public static final Flow NONE = new Flow(Duration.ZERO);

    private static final Duration PATIENCE_DEFAULT = Duration.ofMinutes(5);

    public Flow {
      requireNonNull(patience, "patience");
      requireNonNull(limit, "limit");
      tenants = List.copyOf(tenants);
    }

    /// Without limits.
    public Flow(Duration patience) {
      this(patience, FlowLimit.NONE, 0, List.of());
    }

    /// Returns the configured patience, or the default.
    public long patienceMicros() {
      return Micros.of(patience.isZero() ? PATIENCE_DEFAULT : patience);
    }
  }

  /// A mutable copy, so that a method names only the components that it changes.
  private static final class Builder {
    String deadQueue;
    String reference;
    Duration leaseTimeout;
    Duration expireTimeout;
    int maxAttempts;
    int partitions;
    RetryRule retries;
    Pause pause;
    @Nullable Redrive redrive;
    Flow flow;
    PauseHistory pauses;
    QueueOptions options;
    KeepRule keeping;
    @Nullable PushTarget push;
    DeadLetterRule deadLetters;

    Builder(QueueDefinition from) {
      deadQueue = from.deadQueue;
      reference = from.reference;
      leaseTimeout = from.leaseTimeout;
      expireTimeout = from.expireTimeout;
      maxAttempts = from.maxAttempts;
      partitions = from.partitions;
      retries = from.retries;
      pause = from.pause;
      redrive = from.redrive;
      flow = from.flow;
      pauses = from.pauses;
      options = from.options;
      keeping = from.keeping;
      push = from.push;
      deadLetters = from.deadLetters;
    }

    QueueDefinition build() {
      return new QueueDefinition(
          deadQueue,
          reference,
          leaseTimeout,
          expireTimeout,
          maxAttempts,
          partitions,
          retries,
          pause,
          redrive,
          flow,
          pauses,
          options,
          keeping,
          push,
          deadLetters);
    }
  }
}
