package io.querator.client.task;

import io.querator.client.internal.base.TaskRules;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.Schedule;
import io.querator.client.work.NewItem;
import io.querator.client.work.OutboxRow;
import io.querator.client.work.Parts;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// A task whose payload can be any class that Jackson reads and writes, such as a bean, a Lombok
/// class or a Kotlin data class. [Task] is the form for records. Immutable: each method that sets
/// an option returns a changed copy.
///
/// ```java
/// static final ObjectTask<Mail, Void> MAIL = SHOP.objectTask("mail", Mail.class);
/// ```
///
/// @param <P> the payload, which is sent as a JSON object
/// @param <R> the result, which is stored as JSON
public sealed class ObjectTask<P, R> permits Task {
  final Signature<P, R> signature;
  final Retries retries;

  private final UnaryOperator<NewItem> options;
  private final Timing<P> timing;

  record Signature<P, R>(
      TaskQueue queue, String kind, Class<P> payload, Class<R> result, TaskRules rules) {}

  ObjectTask(Signature<P, R> signature) {
    this(signature, item -> item, Retries.DEFAULT, Timing.none());
  }

  ObjectTask(ObjectTask<P, R> other) {
    this(other.signature, other.options, other.retries, other.timing);
  }

  private ObjectTask(
      Signature<P, R> signature,
      UnaryOperator<NewItem> options,
      Retries retries,
      Timing<P> timing) {
    this.signature = signature;
    this.options = options;
    this.retries = retries;
    this.timing = timing;
  }

  public String queue() {
    return signature.queue().name();
  }

  public String kind() {
    return signature.kind();
  }

  /// Adds options for the task's jobs, as in `using(job -> job.tenant("acme").priority(1))`.
  /// Deduplication and `replace` apply only to jobs of this task.
  public ObjectTask<P, R> using(UnaryOperator<NewItem> more) {
    return new ObjectTask<>(signature, item -> more.apply(options.apply(item)), retries, timing);
  }

  /// Makes the worker reject a job after this many failed attempts. The queue must allow as many.
  public ObjectTask<P, R> maxAttempts(int value) {
    if (value < 1) {
      throw new IllegalArgumentException("maxAttempts must be at least 1, but is " + value);
    }
    return new ObjectTask<>(signature, options, new Retries(value, retries.types()), timing);
  }

  /// Makes the worker retry a job only after this exception or a subclass, and reject it after any
  /// other. Call it again to add another exception.
  public ObjectTask<P, R> retryOn(Class<? extends Throwable> type) {
    List<Class<? extends Throwable>> types = new ArrayList<>(retries.types());
    types.add(type);
    return new ObjectTask<>(
        signature, options, new Retries(retries.maxAttempts(), List.copyOf(types)), timing);
  }

  /// Stores the response's body in the [failure][io.querator.client.work.Reject#failure()] of a
  /// step. Anyone who may read the job's checkpoints can see it.
  public ObjectTask<P, R> failureBody() {
    return with(TaskRules.FAILURE_BODY);
  }

  /// Writes each `ZonedDateTime` of this task with the name of its zone, as in
  /// `2027-01-01T00:30:00+01:00[Europe/Berlin]`, which parsers of RFC 3339 cannot read.
  public ObjectTask<P, R> namedZones() {
    return with(TaskRules.NAMED_ZONES);
  }

  private ObjectTask<P, R> with(Timing<P> changed) {
    return new ObjectTask<>(signature, options, retries, changed);
  }

  private ObjectTask<P, R> with(TaskRules more) {
    return new ObjectTask<>(
        new Signature<>(
            signature.queue(),
            kind(),
            signature.payload(),
            signature.result(),
            signature.rules().plus(more)),
        options,
        retries,
        timing);
  }

  /// Makes the worker declare a schedule in UTC, whose name is the task's kind.
  public ObjectTask<P, R> cron(String expression, P payload) {
    return with(timing.cron(expression, "UTC", payload));
  }

  /// Like [#cron(String, Object)], in a time zone such as `Europe/Berlin`.
  public ObjectTask<P, R> cron(String expression, ZoneId zone, P payload) {
    return with(timing.cron(expression, zone.getId(), payload));
  }

  /// Like [#cron(String, Object)], with an interval of at least one second. The runs are due at
  /// multiples of the interval since 1970.
  public ObjectTask<P, R> every(Duration interval, P payload) {
    return with(timing.every(interval, payload));
  }

  /// Sets what a scheduled run does while an earlier job is not done. Call this, [#catchUp] and
  /// [#jitter] after `cron` or `every`. For each that you leave out, the schedule keeps its value,
  /// which an operator may have set.
  public ObjectTask<P, R> overlap(Overlap value) {
    return with(timing.overlap(value));
  }

  /// Sets how late a scheduled run may still start, which is at least one second.
  public ObjectTask<P, R> catchUp(Duration value) {
    return with(timing.catchUp(value));
  }

  /// Delays each scheduled run by a random time up to this duration.
  public ObjectTask<P, R> jitter(Duration value) {
    return with(timing.jitter(value));
  }

  /// Makes the worker pause the schedule that an earlier version of this task has declared. Only
  /// removing `cron` does not pause it, because an old worker may restart during a deploy.
  public ObjectTask<P, R> noCron() {
    return with(timing.pause());
  }

  /// Returns a job of this task for use as a part or as a
  /// [follow-up][io.querator.client.work.Item#then]. If your tasks have their own mapper, use
  /// [Tasks#item] instead.
  public NewItem item(P payload) {
    return item(payload, TaskRules.NONE);
  }

  NewItem item(P payload, TaskRules rules) {
    NewItem item = options.apply(encode(payload, rules)).kind(kind()).queue(queue());
    QueueProduceItem fields = item.message();
    String key = fields.getUniqueKey();
    if (key.isEmpty() && fields.getUnique().isEmpty() && !fields.getReplace()) {
      return item;
    }
    NewItem unique = item.uniqueKey(key.isEmpty() ? kind() : kind() + ":" + key);
    // Previous release: its nodes take an absent field for false.
    return fields.hasProtectStarted() ? unique : unique.protectStarted(true);
  }

  private NewItem encode(P payload, TaskRules rules) {
    return signature.rules().plus(rules).item("payload", payload, signature.payload());
  }

  /// Returns a job of this task as a row for the outbox table. If your tasks have their own mapper,
  /// use [Tasks#outboxRow] instead.
  ///
  /// @throws IllegalArgumentException if a node with the default limits would refuse the row
  public OutboxRow outboxRow(P payload) {
    return outboxRow(payload, TaskRules.NONE);
  }

  OutboxRow outboxRow(P payload, TaskRules rules) {
    return OutboxRow.of(queue(), item(payload, rules));
  }

  /// Refuses a task that a worker with these options could not run.
  void checkDefinition(TaskRules rules) {
    rules.checkPayloadType(signature.payload());
    timing.payload().ifPresent(payload -> encode(payload, rules));
  }

  /// Reads the results of parts that are jobs of this task, in the order of the split.
  ///
  /// @throws IllegalStateException if a part has failed or timed out
  public List<R> results(Parts parts) {
    if (!parts.ok()) {
      throw new IllegalStateException(
          "only "
              + parts.completed()
              + " of "
              + parts.total()
              + " parts have completed; check ok() first");
    }
    return parts.stream()
        .map(part -> Job.decode(TaskRules.of(parts), part.resultText(), signature.result()))
        .toList();
  }

  /// A produce or a schedule names the queue in its request, and not in its items.
  NewItem itemWithoutQueue(P payload, TaskRules rules) {
    return item(payload, rules).queue("");
  }

  boolean pausesSchedule() {
    return timing.paused();
  }

  Optional<Schedule> schedule(TaskRules rules) {
    return timing
        .payload()
        .map(payload ->
            timing.fields().toBuilder()
                .setQueueName(queue())
                .setName(kind())
                .setItem(scheduledItem(payload, rules))
                .build());
  }

  /// A schedule has its own times, and skips a run while the previous job is not done.
  private QueueProduceItem.Builder scheduledItem(P payload, TaskRules rules) {
    return itemWithoutQueue(payload, rules).message().toBuilder()
        .clearDelay()
        .clearEnqueueAt()
        .clearUnique()
        .clearUniqueKey()
        .clearReplace()
        .clearProtectStarted()
        .clearMaxDelay();
  }

  @Override
  public String toString() {
    return "task '" + kind() + "' of queue '" + queue() + "'";
  }
}
