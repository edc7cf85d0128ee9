package io.querator.client.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Timestamp;
import io.querator.client.GoDuration;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.internal.base.TaskRules;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueCancelResponse;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueuePartsRequest;
import io.querator.client.message.QueuePartsResponse;
import io.querator.client.message.QueueSignalRequest;
import io.querator.client.message.QueueWaitRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsFindRequest;
import io.querator.client.message.StorageItemsRunRequest;
import io.querator.client.message.StorageItemsRunResponse;
import io.querator.client.work.JobHandle;
import io.querator.client.work.Results;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A handle for one job, which stays valid through retries, splits and redrives. Thread-safe. Each
/// method blocks, and throws [QueratorException] if its call fails.
///
/// @param <R> the type of the job's result
public final class Job<R> implements JobHandle {
  private final QueratorClient client;
  private final String queue;
  private final Name name;
  private final String expectedKind;
  private final TaskRules rules;

  /// Null if a step has stored the handle, and the class could not be restored.
  private final @Nullable Class<R> type;

  /// Exactly one of the two is empty.
  private record Name(String id, String alias) {
    String text() {
      return id + alias;
    }
  }

  /// @param item has the attempts, progress, last error and history of the job
  public record Status(JobState state, StorageItem item) {
    public JobPhase phase() {
      return JobPhase.of(state, item);
    }
  }

  /// @param stored whether the job has this value. False if another value or the wait's timeout
  ///   came first
  /// @param jobDead the job is dead. It gets the signal if you resume it, but not if you restart it
  public record SignalOutcome(boolean stored, boolean jobDead) {}

  /// @param state `CANCELLED` or `CANCELLING`; `COMPLETED` or `DEAD` if it was too late; or `GONE`
  /// @param skippedQueues the queues in which parts keep running, because the key may not cancel
  public record CancelOutcome(JobState state, List<String> skippedQueues) {
    public CancelOutcome {
      skippedQueues = List.copyOf(skippedQueues);
    }
  }

  /// Also restores a handle that a step has stored. See [JobHandle].
  private Job(
      QueratorClient client,
      Address address,
      @Nullable Class<R> type,
      String expectedKind,
      TaskRules rules) {
    this.client = client;
    this.queue = address.queue();
    this.name = new Name(address.id(), address.alias());
    this.type = type;
    this.expectedKind = expectedKind;
    this.rules = rules;
  }

  Job<R> with(String kind, TaskRules taskRules) {
    return new Job<>(client, address(), type, kind, taskRules);
  }

  /// Returns a handle for any item, by the id that its produce has returned.
  public static <R> Job<R> withId(QueratorClient client, String queue, String id, Class<R> result) {
    return new Job<>(client, new Address(queue, id, "", ""), result, "", TaskRules.NONE);
  }

  /// Returns a handle for the latest item with an [alias][io.querator.client.work.NewItem#alias].
  public static <R> Job<R> withAlias(
      QueratorClient client, String queue, String alias, Class<R> result) {
    return new Job<>(client, new Address(queue, "", alias, ""), result, "", TaskRules.NONE);
  }

  @Override
  public Address address() {
    return new Address(queue, name.id(), name.alias(), type == null ? "" : type.getName());
  }

  @Override
  public String expectedKind() {
    return expectedKind;
  }

  public String queue() {
    return queue;
  }

  /// Returns the job's id. Only a handle with an alias has to ask a node for it.
  ///
  /// @throws Results.GoneException if no job has the alias
  public String id() {
    if (name.alias().isEmpty()) {
      return name.id();
    }
    Status status = status();
    if (status.state() == JobState.GONE) {
      throw new Results.GoneException(name.text());
    }
    return status.item().getOrigin();
  }

  /// Waits for the result, which is null if the job has none. The queue must have `keep`.
  ///
  /// @throws Results.JobCancelledException if the job was cancelled
  /// @throws Results.DeadException if the job has failed permanently
  /// @throws Results.GoneException if the queue does not know the job
  public R result(Duration timeout) throws TimeoutException {
    return result(timeout, progress -> {});
  }

  /// Like [#result(Duration)], and passes each new progress of the job to `onProgress`.
  public R result(Duration timeout, Consumer<String> onProgress) throws TimeoutException {
    if (type == null) {
      throw new IllegalStateException(
          "the result type of "
              + this
              + " is unknown, because a step has declared it as Job.class; use tasks.job(TASK, job.id())");
    }
    if (waitsForOutbox(name)) {
      lookUp(); // Until the job has left the outbox, its alias may name an earlier job.
    }
    Results results = new Results(client, queue);
    return decode(
        rules,
        (name.alias().isEmpty() ? results : results.byAlias(this::checkKind))
            .awaitText(name.text(), timeout, onProgress),
        type);
  }

  private static boolean waitsForOutbox(Name job) {
    return !job.alias().isEmpty();
  }

  private void checkKind(QueueItem found) {
    String kind = found.getItem().getKind();
    if (!expectedKind.isEmpty() && !found.getState().equals("gone") && !kind.equals(expectedKind)) {
      throw new IllegalStateException(
          "the alias belongs to a job of the kind '%s', not '%s'; give each task its own aliases"
              .formatted(kind, expectedKind));
    }
  }

  /// Names the job for a call that changes it. Once its kind is checked, that is its id, because
  /// another job can take the alias at any time.
  private Name target() {
    if (expectedKind.isEmpty()) {
      return name;
    }
    Status status = status();
    return status.state() == JobState.GONE ? name : new Name(status.item().getOrigin(), "");
  }

  static <R> R decode(TaskRules rules, String result, Class<R> type) {
    try {
      return rules
          .codec(type)
          .decode((result.isEmpty() || type == Void.class ? "null" : result).getBytes(UTF_8));
    } catch (Exception e) {
      throw new IllegalStateException("cannot read the result as " + type.getName(), e);
    }
  }

  /// Returns the job's current state without waiting.
  public Status status() {
    QueueItem found = lookUp();
    return new Status(
        JobState.of(found.getStatus().isEmpty() ? found.getState() : found.getStatus()),
        found.getItem());
  }

  /// Returns the names of the signals for which the job is waiting right now.
  public List<String> awaitedSignals() {
    return List.copyOf(lookUp().getItem().getUntilList());
  }

  private QueueItem lookUp() {
    try {
      QueueItem found =
          client.waitFor(
              QueueWaitRequest.newBuilder()
                  .setQueueName(queue)
                  .setId(name.id())
                  .setAlias(name.alias())
                  .setAfterOutbox(waitsForOutbox(name))
                  .build());
      checkKind(found);
      return found;
    } catch (QueratorException e) {
      if (!(e.is(RefusalCode.NO_KEEP) || e.is(RefusalCode.NO_ITEM)) || !name.alias().isEmpty()) {
        throw e;
      }
      return findWithoutKeep();
    }
  }

  private QueueItem findWithoutKeep() {
    try {
      return client.findItem(
          StorageItemsFindRequest.newBuilder().setQueueName(queue).setId(name.id()).build());
    } catch (QueratorException e) {
      if (!e.is(RefusalCode.NO_ITEM)) {
        throw e;
      }
      return QueueItem.newBuilder().setState("gone").build();
    }
  }

  /// Cancels the job and its parts. Repeating this is safe.
  public CancelOutcome cancel() {
    return cancel("");
  }

  /// @param reason is passed to a running handler, and to those who wait for the result
  public CancelOutcome cancel(String reason) {
    Name target = target();
    QueueCancelRequest.Builder request =
        QueueCancelRequest.newBuilder()
            .setQueueName(queue)
            .setAlias(target.alias())
            .setReason(reason);
    if (target.alias().isEmpty()) {
      request.addIds(target.id());
    }
    QueueCancelResponse response =
        client.cancel(request.setAfterOutbox(waitsForOutbox(target)).build());
    JobState state = JobState.of(response.getItems(0).getState());
    return new CancelOutcome(state, response.getSkippedQueuesList());
  }

  /// Sends a signal as JSON. The job need not be waiting for it yet. It must not have ended, unless
  /// it is dead and can be resumed, which [#sendSignal] reports.
  ///
  /// @return whether the job gets this value. False if another value or the wait's timeout came
  ///   first
  public boolean signal(String signal, Object value) {
    return sendSignal(signal, value).stored();
  }

  /// Like [#signal], and also reports whether the job is dead.
  public SignalOutcome sendSignal(String signal, Object value) {
    String json = rules.item("signal", value).message().getBytes().toStringUtf8();
    Name target = target();
    QueueSignalRequest.Builder request =
        QueueSignalRequest.newBuilder()
            .setQueueName(queue)
            .setId(target.id())
            .setAlias(target.alias())
            .setName(signal)
            .setValue(json);
    Checkpoint stored = client.signal(request.setAfterOutbox(waitsForOutbox(target)).build());
    // After a lost response, the client's retry finds the value that its first attempt has stored.
    return new SignalOutcome(
        !stored.getTimedOut() && stored.getValue().equals(json), stored.getJobDead());
  }

  /// Moves a waiting or delayed job to this long from now.
  ///
  /// @return false if nothing changed, for example because the job is running or has ended
  /// @throws Results.GoneException if the queue does not know the job
  public boolean reschedule(Duration delay) {
    return reschedule(StorageItemsRunRequest.newBuilder().setDelay(GoDuration.format(delay)));
  }

  /// Like [#reschedule(Duration)], with a time on the node's clock.
  public boolean reschedule(Instant at) {
    return reschedule(
        StorageItemsRunRequest.newBuilder()
            .setEnqueueAt(
                Timestamp.newBuilder().setSeconds(at.getEpochSecond()).setNanos(at.getNano())));
  }

  private boolean reschedule(StorageItemsRunRequest.Builder request) {
    StorageItemsRunResponse response =
        client.runItems(request.setQueueName(queue).addIds(id()).build());
    if (response.getNotFoundCount() > 0) {
      throw new Results.GoneException(name.text());
    }
    return response.getSkippedCount() == 0;
  }

  /// Returns all parts that have not ended, and the queues that the key may not read.
  public QueuePartsResponse openParts() {
    QueuePartsRequest.Builder request =
        QueuePartsRequest.newBuilder().setQueueName(queue).setId(id()).setOpen(true);
    QueuePartsResponse.Builder all = QueuePartsResponse.newBuilder();
    Set<String> skipped = new LinkedHashSet<>();
    while (true) {
      QueuePartsResponse page = client.parts(request.build());
      skipped.addAll(page.getSkippedQueuesList());
      if (page.getItemsCount() == 0) {
        return all.addAllSkippedQueues(skipped).build();
      }
      all.addAllItems(page.getItemsList());
      request.setPivot(page.getItems(page.getItemsCount() - 1).getPart() + 1);
    }
  }

  @Override
  public String toString() {
    return "job " + name.text() + " of queue '" + queue + "'";
  }
}
