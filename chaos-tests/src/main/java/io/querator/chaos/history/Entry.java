package io.querator.chaos.history;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A line of a history: what clients called and were answered, what was broken, who was seen to own
/// what, and what was there in the end.
///
/// A payload is a text that no other item has; repeats under an idempotency key send it again,
/// repeats without one send another. So a payload is at most one item of a queue, and one of its
/// dead queue at another time.
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Entry.Setup.class, name = "setup"),
  @JsonSubTypes.Type(value = Entry.Queue.class, name = "queue"),
  @JsonSubTypes.Type(value = Entry.Produce.class, name = "produce"),
  @JsonSubTypes.Type(value = Entry.Lease.class, name = "lease"),
  @JsonSubTypes.Type(value = Entry.Complete.class, name = "complete"),
  @JsonSubTypes.Type(value = Entry.Retry.class, name = "retry"),
  @JsonSubTypes.Type(value = Entry.Extend.class, name = "extend"),
  @JsonSubTypes.Type(value = Entry.Release.class, name = "release"),
  @JsonSubTypes.Type(value = Entry.Next.class, name = "next"),
  @JsonSubTypes.Type(value = Entry.Overrun.class, name = "overrun"),
  @JsonSubTypes.Type(value = Entry.Standstill.class, name = "standstill"),
  @JsonSubTypes.Type(value = Entry.Fault.class, name = "fault"),
  @JsonSubTypes.Type(value = Entry.Owner.class, name = "owner"),
  @JsonSubTypes.Type(value = Entry.Fenced.class, name = "fenced"),
  @JsonSubTypes.Type(value = Entry.CutOff.class, name = "cut-off"),
  @JsonSubTypes.Type(value = Entry.Failover.class, name = "failover"),
  @JsonSubTypes.Type(value = Entry.Rest.class, name = "rest"),
  @JsonSubTypes.Type(value = Entry.Scheduled.class, name = "scheduled"),
  @JsonSubTypes.Type(value = Entry.Lag.class, name = "lag"),
  @JsonSubTypes.Type(value = Entry.LossReport.class, name = "loss-report"),
  @JsonSubTypes.Type(value = Entry.Pause.class, name = "pause"),
  @JsonSubTypes.Type(value = Entry.Drained.class, name = "drained"),
  @JsonSubTypes.Type(value = Entry.Transaction.class, name = "transaction"),
  @JsonSubTypes.Type(value = Entry.Jobs.class, name = "jobs"),
  @JsonSubTypes.Type(value = Entry.Orders.class, name = "orders"),
  @JsonSubTypes.Type(value = Entry.SqsCall.class, name = "sqs"),
  @JsonSubTypes.Type(value = Entry.Webhook.class, name = "webhook"),
  @JsonSubTypes.Type(value = Entry.Subscriber.class, name = "subscriber"),
  @JsonSubTypes.Type(value = Entry.Backlog.class, name = "backlog"),
  @JsonSubTypes.Type(value = Entry.Change.class, name = "change"),
  @JsonSubTypes.Type(value = Diagnosis.class, name = "diagnosis"),
  @JsonSubTypes.Type(value = ServiceCheck.class, name = "service-check"),
  @JsonSubTypes.Type(value = MachineLoad.class, name = "machine-load"),
  @JsonSubTypes.Type(value = SeedUptime.class, name = "seed-uptime"),
  @JsonSubTypes.Type(value = WorkflowStart.class, name = "workflow"),
  @JsonSubTypes.Type(value = Attempt.class, name = "attempt"),
  @JsonSubTypes.Type(value = WaitAnswer.class, name = "wait"),
  @JsonSubTypes.Type(value = WorkerKill.class, name = "worker-kill"),
  @JsonSubTypes.Type(value = WorkflowRest.class, name = "workflow-rest"),
  @JsonSubTypes.Type(value = Entry.NothingOutgoing.class, name = "nothing-outgoing"),
  @JsonSubTypes.Type(value = JobEntry.Delivery.class, name = "job-delivery"),
  @JsonSubTypes.Type(value = JobEntry.Settlement.class, name = "job-settlement"),
  @JsonSubTypes.Type(value = JobEntry.Cancel.class, name = "job-cancel"),
  @JsonSubTypes.Type(value = JobEntry.Answer.class, name = "job-answer"),
  @JsonSubTypes.Type(value = JobEntry.DeadLetter.class, name = "job-dead-letter"),
  @JsonSubTypes.Type(value = JobEntry.Redrive.class, name = "job-redrive"),
  @JsonSubTypes.Type(value = JobEntry.Deletion.class, name = "job-deletion"),
  @JsonSubTypes.Type(value = SagaEntry.Order.class, name = "saga-order"),
  @JsonSubTypes.Type(value = SagaEntry.Run.class, name = "saga-run"),
  @JsonSubTypes.Type(value = SagaEntry.Read.class, name = "saga-read"),
  @JsonSubTypes.Type(value = SagaEntry.Signal.class, name = "saga-signal"),
  @JsonSubTypes.Type(value = SagaEntry.LateWrite.class, name = "saga-late-write"),
  @JsonSubTypes.Type(value = SagaEntry.Stored.class, name = "saga-stored"),
  @JsonSubTypes.Type(value = OperatorEntry.Request.class, name = "operator-request"),
  @JsonSubTypes.Type(value = OperatorEntry.Addition.class, name = "operator-addition"),
  @JsonSubTypes.Type(value = OperatorEntry.Delivery.class, name = "operator-delivery"),
  @JsonSubTypes.Type(value = OperatorEntry.Completion.class, name = "operator-completion"),
  @JsonSubTypes.Type(value = OperatorEntry.Deletion.class, name = "operator-deletion"),
  @JsonSubTypes.Type(value = OperatorEntry.Recreation.class, name = "operator-recreation"),
})
public sealed interface Entry {
  /// What the names of queues begin with that are only written to, to see when they do not serve.
  String PROBE = "probe-";

  /// What the names of queues begin with whose calls are few enough to find an order for them.
  String BURST = "burst-";

  /// How the run was made; the first line.
  ///
  /// @param storage which database; null in histories of runs that had no choice
  /// @param startedAt in milliseconds since 1970
  record Setup(long seed, int nodes, @Nullable String storage, long startedAt, String faults)
      implements Entry {}

  /// A queue of the run.
  ///
  /// @param deadQueue empty: it has none
  /// @param maxAttempts 0: as many as it takes
  record Queue(String name, int partitions, long leaseMillis, String deadQueue, int maxAttempts)
      implements Entry {}

  /// @param key of idempotency; null: none
  /// @param dueAt in nanoseconds since the run began; 0: at once
  /// @param answer what refused it: `CODE REASON: MESSAGE`, or `CODE MESSAGE` without a reason
  record Produce(
      Span span,
      int client,
      String queue,
      @Nullable String key,
      List<String> payloads,
      long dueAt,
      Result result,
      @Nullable String answer)
      implements Entry {}

  /// @param items what was leased; empty unless the result is OK
  record Lease(
      Span span,
      int client,
      String queue,
      int batch,
      int partition,
      List<Leased> items,
      Result result,
      @Nullable String answer)
      implements Entry {
    /// How long a node gives a partition's owner to lease items for it.
    private static final Duration OWNER_TIME = Duration.ofSeconds(2);

    /// How long the node waits for the owner's answer, which gets another second to arrive.
    private static final Duration OWNER_TIMEOUT = OWNER_TIME.plusSeconds(1);

    /// Whether the owner's time can have run out during the call.
    public boolean outlastedTheOwner() {
      return span.nanos() >= OWNER_TIME.toNanos();
    }

    /// Whether the call took so long that its node can have given up on a lease of the owner. The
    /// call can then still succeed, with other items or with none.
    public boolean tookLong() {
      return span.nanos() >= OWNER_TIMEOUT.toNanos();
    }

    /// Whether the client got no response at all, so that a node may take its items for delivered.
    /// A node that responds with an unknown outcome knows that it has delivered nothing.
    public boolean gotNoResponse() {
      return result == Result.UNKNOWN && (answer == null || answer.startsWith("0 "));
    }
  }

  /// @param deadline in milliseconds since 1970, as the client was given it
  /// @param leftNanos the response's `lease_left`, or null if it may come from the previous release
  record Leased(String payload, String id, int attempts, long deadline, @Nullable Long leftNanos) {}

  /// Payload and id of an item, by the lease that the client has or had.
  record Held(String payload, String id) {}

  record Complete(
      Span span,
      int client,
      String queue,
      int partition,
      List<Held> items,
      Result result,
      @Nullable String answer)
      implements Entry {}

  /// @param dueAt in nanoseconds since the run began; 0: at once
  record Retry(
      Span span,
      int client,
      String queue,
      int partition,
      List<Held> items,
      long dueAt,
      boolean dead,
      Result result,
      @Nullable String answer)
      implements Entry {}

  /// @param leaseMillis how long the leases are to last from then on
  /// @param lost ids of the items that were not leased any more
  record Extend(
      Span span,
      int client,
      String queue,
      int partition,
      List<Held> items,
      long leaseMillis,
      List<String> lost,
      Result result,
      @Nullable String answer)
      implements Entry {}

  /// @param dueAt as that of a retry
  /// @param lost as those of an extend
  record Release(
      Span span,
      int client,
      String queue,
      int partition,
      List<Held> items,
      long dueAt,
      List<String> lost,
      Result result,
      @Nullable String answer)
      implements Entry {}

  /// Completes items, retries others, and leases the next ones.
  ///
  /// @param partition of the first two
  /// @param lost as those of an extend
  /// @param lease what it has leased
  record Next(
      int partition, List<Held> completed, List<Held> retried, List<String> lost, Lease lease)
      implements Entry {
    /// How long these calls wait for items.
    public static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// The calls that would have done the same.
    public List<Entry> parts() {
      return List.of(
          new Complete(
              lease.span,
              lease.client,
              lease.queue,
              partition,
              done(completed),
              lease.result,
              lease.answer),
          new Retry(
              lease.span,
              lease.client,
              lease.queue,
              partition,
              done(retried),
              0,
              false,
              lease.result,
              lease.answer),
          lease);
    }

    private List<Held> done(List<Held> items) {
      return items.stream().filter(held -> !lost.contains(held.id())).toList();
    }
  }

  /// A call took longer than its request timeout.
  ///
  /// @param span of the call, which has an entry of its own
  /// @param call such as `produce`
  record Overrun(
      Span span,
      int client,
      String queue,
      String call,
      long timeoutMillis,
      Result result,
      @Nullable String answer)
      implements Entry {}

  /// The process that records did not get to run, or a node did not.
  ///
  /// @param ofRecorder whether it was the process that records, for which no node is to blame
  record Standstill(Span span, boolean ofRecorder) implements Entry {}

  /// Something was broken from the start to the end of the span.
  ///
  /// @param target what it was done to, such as a node
  /// @param planned what operators do: nobody is to suffer from it
  record Fault(Span span, String kind, String target, boolean planned) implements Entry {
    /// The target of faults of the database's servers.
    public static final String DATABASE = "database";

    /// The target may name several nodes.
    public List<String> targets() {
      return List.of(target.split(" ", -1));
    }
  }

  /// A standby was promoted that had not received the primary's last commits.
  ///
  /// @param span from the last moment at which the standby is known to have had everything, until
  ///   it was promoted
  /// @param held the part of `span` in which the primary ran and certainly replicated nothing
  record Lag(Span span, Span held) implements Entry {}

  /// A node logged that the database has lost commits.
  ///
  /// @param at when the line was collected, which is shortly after it was logged
  record LossReport(long at, String node, String line) implements Entry {}

  /// A call that paused produces to a queue, or resumed them.
  record Pause(Span span, String queue, boolean paused, Result result) implements Entry {}

  /// After all other clients had ended, one client tried to lease and complete all items of a
  /// queue.
  record Drained(String queue) implements Entry {}

  /// A node told how many of its commits the database has refused since it started, because the
  /// partition had another owner by then.
  record Fenced(long at, String node, long total) implements Entry {}

  /// The cluster reported that a node could not reach the database while another node could. It
  /// then moves that node's partitions without waiting for their release.
  record CutOff(long at, String node) implements Entry {}

  /// A report that the cluster has reassigned the partitions of `node`. One failover can have
  /// several reports.
  ///
  /// @param span from when the node was last heard of, until others served all its partitions. If
  ///   the failover had not ended, the span ends at the time of the report.
  /// @param cause as `GET /cluster` has it
  record Failover(Span span, String node, String cause) implements Entry {
    /// The cause of a node that had said that it leaves.
    public static final String LEFT = "left";
  }

  /// A node told that a partition is served by an owner.
  record Owner(long at, String seenBy, String key, String owner, long epoch) implements Entry {}

  /// An item that a schedule had added by the end.
  ///
  /// @param dueTime as its header tells
  record Scheduled(String schedule, String dueTime, int partition, String id) implements Entry {}

  /// A transaction in which the application wrote orders, and an outbox row for each of them.
  ///
  /// @param groups the group of each order that has one
  /// @param result of its commit; `FAILED` if it was rolled back
  record Transaction(Span span, List<Long> orders, Map<Long, String> groups, Result result)
      implements Entry {}

  /// A worker leased jobs that came through the outbox.
  record Jobs(Span span, String queue, List<Job> jobs) implements Entry {}

  /// @param origin the id that the item had when it was added
  record Job(long order, String origin) {}

  /// What the application's database contained after the workers had stopped.
  ///
  /// @param workedQueues the queues whose workers must each get a job for every committed order
  record Orders(List<Long> committed, long outboxRows, List<String> workedQueues)
      implements Entry {}

  /// A call of an SQS client, with all retries of its SDK.
  ///
  /// @param messages those that it sent, received or deleted
  /// @param visibilitySeconds what a receive asked for
  /// @param error null if the call and all entries of its batch succeeded. Otherwise, the outcome
  ///   is unknown
  record SqsCall(
      Span span,
      Action action,
      String queue,
      List<Message> messages,
      int visibilitySeconds,
      @Nullable String error)
      implements Entry {
    public enum Action {
      SEND,
      RECEIVE,
      DELETE
    }

    /// @param group its message group in a FIFO queue, and otherwise only a part of its body
    /// @param number counts the messages of the group, from 1
    /// @param id its `MessageId`, or empty in a send
    public record Message(String group, long number, String id) {}

    public static boolean isFifo(String queue) {
      return queue.endsWith(".fifo");
    }
  }

  /// An item of the pushed queue, and the requests that had arrived for it by the end.
  ///
  /// @param acknowledged whether its produce call succeeded
  record Webhook(int number, boolean acknowledged, List<WebhookRequest> requests)
      implements Entry {}

  /// @param id the header `webhook-id`
  /// @param accepted whether the receiver responded with a 2xx status
  record WebhookRequest(long at, String id, boolean accepted) {}

  /// A pushed queue that subscribed to the topic of orders, and what its receiver had got by the
  /// end.
  ///
  /// @param since the queue must get each committed order whose transaction began at or after this
  ///   time. It is null if the subscription was also deleted, so that any order may be missing
  /// @param ordered whether groups must keep their order. A replay across a change of partitions
  ///   and a deleted subscription do not promise that
  /// @param requests by the number of the order
  record Subscriber(
      String queue, @Nullable Long since, boolean ordered, Map<Long, List<WebhookRequest>> requests)
      implements Entry {}

  /// The run gave up waiting for the last items of a queue, or for their copies.
  record Backlog(String queue) implements Entry {}

  /// A call that changed a setting of a queue, or tried to.
  ///
  /// @param queue for a subscription, the queue that gets the copies
  record Change(Span span, String queue, Setting setting, Result result, @Nullable String answer)
      implements Entry {
    public enum Setting {
      PUSH,
      SUBSCRIPTION,
      PARTITIONS
    }
  }

  /// The entries about what an operator sees of the cluster and its machine.
  sealed interface Operations extends Entry
      permits Diagnosis, MachineLoad, SeedUptime, ServiceCheck {
    Span span();
  }

  /// The entries about workflows, which have rules of their own.
  sealed interface Workflow extends Entry
      permits WorkflowStart, Attempt, WaitAnswer, WorkerKill, WorkflowRest {}

  /// The entries about cancels, redrives and sagas, which have rules of their own.
  sealed interface JobControl extends Entry permits JobEntry, NothingOutgoing {
    Span span();
  }

  /// The entries about the operator's queues, which have rules of their own.
  sealed interface Administration extends Entry permits OperatorEntry {
    Span span();
  }

  /// All partitions of a queue have reported that they have no parts or cancellations left to send.
  record NothingOutgoing(Span span, String queue) implements JobControl {}

  /// What was in a partition after the last call.
  ///
  /// @param counted whether `queue.stats` could tell how many there are
  /// @param total items as `queue.stats` counts them, scheduled ones not among them
  /// @param scheduled as `queue.stats` counts them
  /// @param waiting payloads of the items that are listed
  /// @param due payloads of the scheduled items that are listed
  record Rest(
      String queue,
      int partition,
      boolean counted,
      int total,
      int scheduled,
      List<String> waiting,
      List<String> due)
      implements Entry {}
}
