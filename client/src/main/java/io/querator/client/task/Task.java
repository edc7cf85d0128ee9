package io.querator.client.task;

import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.Schedule;
import io.querator.client.work.NewItem;
import io.querator.client.work.OutboxRow;
import io.querator.client.work.Parts;
import io.querator.client.work.TaskRules;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// One definition of a kind of job, for its producers, its handler and its result. It contains no
/// handler, so a producer does not depend on the worker's code. Immutable: each method that sets an
/// option returns a changed copy.
///
/// ```java
/// static final TaskQueue SHOP = TaskQueue.named("shop").keep(Duration.ofDays(1));
/// static final Task<Order, Invoice> INVOICE = SHOP.task("invoice", Order.class, Invoice.class);
///
/// Invoice invoice = tasks.enqueue(INVOICE, new Order(17)).result(Duration.ofSeconds(30));
/// ```
///
/// @param <P> the payload, which is sent as a JSON object
/// @param <R> the result, which is stored as JSON
public final class Task<P extends Record, R> {
  final Signature<P, R> signature;
  final Retries retries;

  private final UnaryOperator<NewItem> options;
  private final @Nullable Scheduling<P> cron;

  record Signature<P, R>(
      TaskQueue queue, String kind, Class<P> payload, Class<R> result, TaskRules rules) {}

  sealed interface Scheduling<P> {}

  record Cron<P>(String expression, String zone, P payload) implements Scheduling<P> {}

  record Paused<P>() implements Scheduling<P> {}

  Task(
      Signature<P, R> signature,
      UnaryOperator<NewItem> options,
      Retries retries,
      @Nullable Scheduling<P> cron) {
    this.signature = signature;
    this.options = options;
    this.retries = retries;
    this.cron = cron;
  }

  public String queue() {
    return signature.queue().name();
  }

  public String kind() {
    return signature.kind();
  }

  /// Adds options for the task's jobs, as in `using(job -> job.tenant("acme").priority(1))`.
  /// Deduplication and `replace` apply only to jobs of this task.
  public Task<P, R> using(UnaryOperator<NewItem> more) {
    return new Task<>(signature, item -> more.apply(options.apply(item)), retries, cron);
  }

  /// Makes the worker reject a job after this many failed attempts. The queue must allow as many.
  public Task<P, R> maxAttempts(int value) {
    if (value < 1) {
      throw new IllegalArgumentException("maxAttempts must be at least 1, but is " + value);
    }
    return new Task<>(signature, options, new Retries(value, retries.types()), cron);
  }

  /// Makes the worker retry a job only after this exception or a subclass, and reject it after any
  /// other. Call it again to add another exception.
  public Task<P, R> retryOn(Class<? extends Throwable> type) {
    List<Class<? extends Throwable>> types = new ArrayList<>(retries.types());
    types.add(type);
    return new Task<>(
        signature, options, new Retries(retries.maxAttempts(), List.copyOf(types)), cron);
  }

  /// Stores the response's body in the [failure][io.querator.client.work.Reject#failure()] of a
  /// step. Anyone who may read the job's checkpoints can see it.
  public Task<P, R> failureBody() {
    return with(TaskRules.FAILURE_BODY);
  }

  /// Writes each `ZonedDateTime` of this task with the name of its zone, as in
  /// `2027-01-01T00:30:00+01:00[Europe/Berlin]`, which parsers of RFC 3339 cannot read.
  public Task<P, R> namedZones() {
    return with(TaskRules.NAMED_ZONES);
  }

  private Task<P, R> with(TaskRules more) {
    return new Task<>(
        new Signature<>(
            signature.queue(),
            kind(),
            signature.payload(),
            signature.result(),
            signature.rules().plus(more)),
        options,
        retries,
        cron);
  }

  /// Makes the worker declare a schedule in UTC, whose name is the task's kind.
  public Task<P, R> cron(String expression, P payload) {
    return new Task<>(signature, options, retries, new Cron<>(expression, "UTC", payload));
  }

  /// Like [#cron(String, Record)], in a time zone such as `Europe/Berlin`.
  public Task<P, R> cron(String expression, ZoneId zone, P payload) {
    return new Task<>(signature, options, retries, new Cron<>(expression, zone.getId(), payload));
  }

  /// Makes the worker pause the schedule that an earlier version of this task has declared. Only
  /// removing `cron` does not pause it, because an old worker may restart during a deploy.
  public Task<P, R> noCron() {
    return new Task<>(signature, options, retries, new Paused<>());
  }

  /// Returns a job of this task for use as a part or as a
  /// [follow-up][io.querator.client.work.Item#then].
  public NewItem item(P payload) {
    // The worker that sends the item may have any strictness.
    return item(payload, false, TaskRules.SINCE_06);
  }

  /// @param strict the default of [NewItem#protectStarted]
  private NewItem item(P payload, boolean strict, TaskRules rules) {
    NewItem given =
        options.apply(
            signature.rules().plus(rules).item("payload", payload).protectStarted(strict));
    QueueProduceItem fields = given.message();
    // Older nodes refuse the field, so it is sent only where it has an effect.
    boolean uniqueWhileWaiting =
        fields.getUnique().isEmpty()
            ? !fields.getUniqueKey().isEmpty()
            : fields.getUnique().equals("waiting");
    NewItem item =
        given
            .kind(kind())
            .queue(queue())
            .protectStarted(
                fields.getProtectStarted() && (fields.getReplace() || uniqueWhileWaiting));
    if (!fields.getUniqueKey().isEmpty()) {
      return item.uniqueKey(kind() + ":" + fields.getUniqueKey());
    }
    return fields.getReplace() || !fields.getUnique().isEmpty() ? item.uniqueKey(kind()) : item;
  }

  /// Returns a job of this task as a row for the outbox table. [Tasks#outboxRow] also applies the
  /// checks of its strictness.
  ///
  /// @throws IllegalArgumentException if a node with the default limits would refuse the row
  public OutboxRow outboxRow(P payload) {
    return outboxRow(payload, false, TaskRules.NONE);
  }

  OutboxRow outboxRow(P payload, boolean strict, TaskRules rules) {
    return OutboxRow.strict(queue(), rules.check(item(payload, strict, rules), queue()));
  }

  void checkScheduledPayload(TaskRules rules) {
    if (cron instanceof Cron<P> given) {
      rules.check(signature.rules().plus(rules).item("payload", given.payload()), queue());
    }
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
    return parts.stream().map(part -> Job.decode(part.resultText(), signature.result())).toList();
  }

  /// A produce or a schedule names the queue in its request, and not in its items.
  NewItem itemWithoutQueue(P payload, boolean strict, TaskRules rules) {
    return item(payload, strict, rules).queue("");
  }

  boolean pausesSchedule() {
    return cron instanceof Paused<P>;
  }

  Optional<Schedule> schedule() {
    if (!(cron instanceof Cron<P> given)) {
      return Optional.empty();
    }
    return Optional.of(
        Schedule.newBuilder()
            .setQueueName(queue())
            .setName(kind())
            .setCron(given.expression())
            .setTimeZone(given.zone())
            .setItem(scheduledItem(given.payload()))
            .build());
  }

  /// A schedule has its own times, and skips a run while the previous job is not done.
  private QueueProduceItem.Builder scheduledItem(P payload) {
    return itemWithoutQueue(payload, false, TaskRules.NONE).message().toBuilder()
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
