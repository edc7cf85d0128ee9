package io.querator.storage.catalog;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.querator.storage.Micros;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a user says of a queue.
///
/// @param deadQueue the name of the queue that takes dead items, or empty
/// @param maxAttempts 0: no limit
/// @param partitions how many are asked for
/// @param redrive of this queue as a dead queue, the latest one; null if there was none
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
    @Nullable PushTarget push) {
  /// As a user gives it, without a history.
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
        null);
  }

  /// Nothing was put back from it, and nothing is said of its flow.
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

  public QueueDefinition withPause(Pause changed) {
    return new QueueDefinition(
        deadQueue,
        reference,
        leaseTimeout,
        expireTimeout,
        maxAttempts,
        partitions,
        retries,
        changed,
        redrive,
        flow,
        pauses,
        options,
        keeping,
        push);
  }

  public QueueDefinition withPauses(PauseHistory changed) {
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
        changed,
        options,
        keeping,
        push);
  }

  public QueueDefinition withOptions(QueueOptions changed) {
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
        changed,
        keeping,
        push);
  }

  public QueueDefinition withKeeping(KeepRule changed) {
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
        changed,
        push);
  }

  public QueueDefinition withRedrive(@Nullable Redrive changed) {
    return new QueueDefinition(
        deadQueue,
        reference,
        leaseTimeout,
        expireTimeout,
        maxAttempts,
        partitions,
        retries,
        pause,
        changed,
        flow,
        pauses,
        options,
        keeping,
        push);
  }

  /// Push delivery comes with defaults for retries and flow control, so all three change together.
  public QueueDefinition withPush(
      @Nullable PushTarget changed, RetryRule newRetries, Flow newFlow) {
    return new QueueDefinition(
        deadQueue,
        reference,
        leaseTimeout,
        expireTimeout,
        maxAttempts,
        partitions,
        newRetries,
        pause,
        redrive,
        newFlow,
        pauses,
        options,
        keeping,
        changed);
  }

  /// What happens to an item that its consumer retries without naming a time. The n-th time it
  /// waits up to `delay × factor^(n-1)`, and never longer than `delayMax`.
  ///
  /// @param delay zero: it is ready again at once
  /// @param delayMax zero: no limit but `expireTimeout`
  /// @param factor 0 if none was given: 2
  /// @param counted whether it is dead after `maxAttempts` leases, as if the last one had run out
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

  /// What a queue refuses for a while.
  ///
  /// @param lease nothing is leased: calls wait
  /// @param produce nothing is taken
  /// @param note for people
  public record Pause(
      @JsonProperty("lease_paused") boolean lease,
      @JsonProperty("produce_paused") boolean produce,
      @JsonProperty("pause_note") String note) {
    public static final Pause NONE = new Pause(false, false, "");

    public Pause {
      requireNonNull(note, "note");
    }
  }

  /// What decides which item is next.
  ///
  /// @param patience after which items get a share although others have a higher priority; zero if
  ///   none was given
  /// @param limit of the queue as a whole
  /// @param groupBatch how many items of one group a lease call may get; 0 if none was given: 1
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

    /// The patience that holds.
    public long patienceMicros() {
      return Micros.of(patience.isZero() ? PATIENCE_DEFAULT : patience);
    }
  }
}
