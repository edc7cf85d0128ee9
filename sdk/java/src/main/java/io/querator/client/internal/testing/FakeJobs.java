package io.querator.client.internal.testing;

import static io.querator.client.work.Internals.attemptOf;

import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.Nearest;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.internal.base.Endings;
import io.querator.client.internal.base.Outputs;
import io.querator.client.internal.base.Throwables;
import io.querator.client.internal.client.ProduceChecks;
import io.querator.client.internal.steps.Attempt;
import io.querator.client.internal.testing.FakeJob.State;
import io.querator.client.internal.worker.Handlers;
import io.querator.client.internal.worker.Release;
import io.querator.client.internal.worker.WorkerSettings;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueuePartCounts;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueSignalRequest;
import io.querator.client.message.QueueSplitRequest;
import io.querator.client.work.Cancellation;
import io.querator.client.work.Ending;
import io.querator.client.work.FakeNode;
import io.querator.client.work.Handler;
import io.querator.client.work.Internals;
import io.querator.client.work.Item;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The life cycle of the jobs in fake queues that belong together. This object's lock guards all
/// their state, and is not held while a handler runs.
public final class FakeJobs {
  public final Map<String, FakeQueueState> queues = new LinkedHashMap<>();
  public Instant now = Instant.now();

  /// Whether queues must be declared before they are used.
  public boolean strict;

  /// Whether an attempt ends after each checkpoint.
  public boolean crashes;

  /// Whether handlers run as a [StraightRun].
  public volatile boolean comparesReplays;

  /// Null until a [FakeNode] sets it or a job handle needs it.
  public @Nullable QueratorClient client;

  synchronized QueratorClient client() {
    if (client == null) {
      client = new FakeCalls(this).newClient();
    }
    return client;
  }

  /// @throws QueratorException if the queue has to be declared first
  public synchronized FakeQueueState queue(String name) {
    if (strict && !queues.containsKey(name)) {
      String advice =
          Nearest.to(name, queues.keySet())
              .map(near -> "did you mean '" + near + "'?")
              .orElse("declare it with putQueue");
      throw new QueratorException(
          "queue does not exist; no such queue named '" + name + "'",
          Map.of(RefusalCode.DETAIL, RefusalCode.NO_QUEUE.text(), "advice", advice));
    }
    return create(name);
  }

  synchronized FakeQueueState create(String name) {
    return queues.computeIfAbsent(
        name, absent -> new FakeQueueState(this, name, Internals.fakeQueue(this, name)));
  }

  /// @param delay a duration of the API, or empty for none
  public synchronized Instant after(String delay) {
    return delay.isEmpty() ? now : now.plus(GoDuration.parse(delay));
  }

  /// Runs one attempt of each waiting job of a queue that `selected` accepts.
  ///
  /// @param seenAs the name of the queue that handlers see
  public List<Ending> drain(
      String queue, String seenAs, WorkerSettings worker, Predicate<FakeJob> selected) {
    if (worker.batching().isOn()) {
      return FakeBatches.drain(waiting(queue), worker, seenAs, job -> lease(job, seenAs, selected));
    }
    List<Ending> endings = new ArrayList<>();
    for (FakeJob job : waiting(queue)) {
      lease(job, seenAs, selected)
          .ifPresent(item -> endings.add(run(job, worker.handlers(), item)));
    }
    return endings;
  }

  private Ending run(FakeJob job, Handlers handlers, Item<byte[]> item) {
    Ending ending =
        comparesReplays
            ? StraightRun.attempt(handlers, job, item)
            : settle(job, item, attemptOf(item).outputs, attempt(handlers, item));
    job.noteDeclined(handlers, item);
    return ending;
  }

  public static <T> Ending attempt(Handler<T> handler, Item<T> item) {
    try {
      attemptOf(item).supervise(() -> handler.handle(item));
      ProduceChecks.check(attemptOf(item).outputs);
      return Endings.COMPLETED;
    } catch (Exception | Attempt.Unwind e) {
      Throwable thrown = Throwables.normalize(e);
      attemptOf(item).noteHold(thrown);
      return attemptOf(item).endingOf(thrown);
    }
  }

  private synchronized List<FakeJob> waiting(String name) {
    FakeQueueState queue = queue(name);
    return queue.open.inOrder(queue.isStrict()).stream()
        .map(item -> queue.job(item.getId()))
        .toList();
  }

  private synchronized Optional<Item<byte[]>> lease(
      FakeJob job, String seenAs, Predicate<FakeJob> selected) {
    FakeQueueState queue = queue(job.queue);
    if (queue.heldUntil.isAfter(now)
        || !selected.test(job)
        || !queue.open.lease(job.item, queue.isStrict())) {
      return Optional.empty();
    }
    Item<byte[]> item = job.leaseAs(seenAs);
    job.state = State.LEASED;
    job.started = true;
    job.running = item;
    return Optional.of(item);
  }

  synchronized Ending settle(FakeJob job, Item<?> item, Outputs outputs, Ending ending) {
    job.running = null;
    queue(job.queue).hold(Release.of(ending, item).hold());
    if (job.hasEnded()) {
      return Endings.LOST;
    }
    if (job.state == State.CANCELLING) {
      end(job, State.CANCELLED, "cancelled");
      return Endings.RELEASED;
    }
    if (ending.kind() == Ending.Kind.COMPLETED) {
      return complete(job, item, outputs);
    }
    job.outcome = ending.error();
    if (ending.kind() == Ending.Kind.RELEASED) {
      requeue(
          job, job.item.toBuilder().setReleases(item.releases() + 1), Endings.delayText(ending));
    } else {
      fail(job, item, ending);
    }
    return ending;
  }

  private void fail(FakeJob job, Item<?> item, Ending ending) {
    FakeQueueState queue = queue(job.queue);
    boolean rejected = ending.kind() == Ending.Kind.REJECTED;
    QueueLeaseItem.Builder next =
        job.item.toBuilder().setAttempts(item.attempts() + 1).setError(ending.error());
    if (!rejected && !queue.isLastAttempt(item.attempts())) {
      requeue(job, next, Endings.delayText(ending));
    } else if (queue.spares(job)) {
      job.blocksGroup = true;
      requeue(job, next, queue.sparedDelay());
    } else {
      end(job, State.DEAD, rejected ? "rejected" : "attempts");
    }
  }

  private Ending complete(FakeJob job, Item<?> item, Outputs outputs) {
    try {
      outputs.added().forEach(added -> target(job, item, added).checkAlias(added));
    } catch (QueratorException e) {
      job.abandonRun();
      return settle(job, item, outputs, Endings.retried(e.getLocalizedMessage()));
    }
    if (outputs.isSplit()) {
      split(job, item, outputs.splitRequest(item.id()).build());
    } else {
      outputs.added().forEach(followUp -> send(job, item, followUp, QueueLeaseItem.newBuilder()));
      job.outcome = outputs.done(item.id()).getResult();
      end(job, State.COMPLETED, "");
    }
    return Endings.COMPLETED;
  }

  private void split(FakeJob job, Item<?> item, QueueSplitRequest request) {
    boolean unlimited =
        request.getTimeout().isEmpty()
            || (request.getUntilCount() > 0
                && GoDuration.parse(request.getTimeout()).equals(Limits.DELAY_MAX));
    job.moveTo(unlimited ? Instant.MAX : after(request.getTimeout()));
    job.until = request.getUntilList();
    job.lastWait = request.getPartsCount() > 0 ? FakeJob.Wait.PARTS : FakeJob.Wait.OTHER;
    if (request.getSleep()) {
      job.state = State.SLEEPING;
    } else if (!job.until.isEmpty()) {
      job.state = State.WAITING_FOR_SIGNAL;
    } else {
      job.state = State.WAITING_FOR_PARTS;
      sendParts(job, item, request);
    }
    wakeIfReady(job);
  }

  private void sendParts(FakeJob job, Item<?> item, QueueSplitRequest request) {
    job.item =
        job.item.toBuilder()
            .setStep(item.step() + 1)
            .setMemo(request.getMemo())
            .setGather(request.getGather())
            .setParts(QueuePartCounts.newBuilder().setTotal(request.getPartsCount()))
            .build();
    job.endedParts.clear();
    for (int i = 0; i < request.getPartsCount(); i++) {
      FakeJob part = send(job, item, request.getParts(i), QueueLeaseItem.newBuilder().setPart(i));
      part.parent = job;
      part.required = request.getRequireSuccess();
      job.children.add(part);
      job.openParts.add(part);
    }
  }

  private FakeQueueState target(FakeJob job, Item<?> item, QueueProduceItem added) {
    String to = added.getQueueName();
    return queue(to.isEmpty() || to.equals(item.queue()) ? job.queue : to);
  }

  private FakeJob send(
      FakeJob job, Item<?> item, QueueProduceItem added, QueueLeaseItem.Builder relation) {
    FakeQueueState target = target(job, item, added);
    relation.setParentQueue(item.queue()).setParent(item.origin());
    return target.job(target.add(Internals.newItem(added).queue(""), relation.build()).id());
  }

  private void requeue(FakeJob job, QueueLeaseItem.Builder item, String delay) {
    job.item = item.build();
    job.state = State.WAITING;
    job.dueAt = after(delay);
    // In a group, only a delay that outlasts the whole timeout renews it.
    if (queue(job.queue).expiresBetween(job.hasGroup() ? now : job.expiryStart, job.dueAt)) {
      job.expiryStart = job.dueAt;
    }
    queue(job.queue).open.resume(job.item);
  }

  private void wakeIfReady(FakeJob job) {
    if ((job.state == State.WAITING_FOR_PARTS && job.openParts.isEmpty())
        || (job.state == State.WAITING_FOR_SIGNAL && job.until.stream().anyMatch(job::hasSignal))) {
      wake(job);
    }
  }

  /// Ends the wait of a suspended job.
  public synchronized void wake(FakeJob job) {
    int completed =
        (int) job.endedParts.values().stream().filter(part -> part.getReason().isEmpty()).count();
    QueueLeaseItem.Builder item = job.item.toBuilder().setAttempts(1);
    item.getPartsBuilder().setCompleted(completed).setFailed(job.endedParts.size() - completed);
    job.openParts.clear();
    // A job in a group keeps the expiry that it got for the end of its wait, as on a node.
    if (!job.hasGroup()) {
      job.expiryStart = now;
    }
    requeue(job, item, "");
  }

  /// Moves the clock, and ends the jobs that expire.
  public synchronized void advanceTo(Instant time) {
    now = time;
    List<FakeJob> expired =
        queues.values().stream()
            .flatMap(queue -> queue.byId.values().stream())
            .filter(job -> job.state == State.WAITING && !job.dueAt.isAfter(time))
            .filter(job -> queue(job.queue).expiresBetween(job.expiryStart, time))
            .filter(job -> !queue(job.queue).spares(job))
            .toList();
    expired.forEach(job -> end(job, State.DEAD, "expired"));
  }

  private synchronized void end(FakeJob job, State state, String reason) {
    // A dead part that is cancelled with its parent has already had its handler.
    boolean fails = !job.hasEnded() && (state == State.DEAD || state == State.CANCELLED);
    job.abandonRun();
    job.state = state;
    job.deadReason = reason;
    if (state == State.CANCELLED && job.outcome.isEmpty()) {
      job.outcome = reason;
    }
    queue(job.queue).open.remove(job.item);
    if (state == State.DEAD) {
      queue(job.queue).provideDeadQueue();
    }
    if (fails) {
      queue(job.queue).addHandlerJob(job);
    }
    boolean awaitsRedrive = job.required && queue(job.queue).isInDeadQueue(job);
    FakeJob parent = job.parent;
    if (parent != null && !awaitsRedrive && parent.openParts.remove(job)) {
      parent.endedParts.put(
          job.item.getPart(),
          job.describePart().setState(reason.isEmpty() ? "completed" : "failed").build());
      wakeIfReady(parent);
    }
    notifyAll();
  }

  void remove(FakeJob job) {
    end(job, State.GONE, "removed");
  }

  /// Returns the `state` that `queue.cancel` reports.
  public synchronized String cancel(FakeJob job, String reason) {
    if (!job.hasEnded()) {
      cancelWithParts(job, reason);
    }
    return job.phase();
  }

  synchronized void cancelPartsIfDead(FakeJob job, String reason) {
    if (job.state == State.DEAD) {
      job.children.forEach(part -> cancelWithParts(part, reason));
    }
  }

  synchronized boolean hasCancellingPart(FakeJob job) {
    return job.children.stream()
        .anyMatch(part -> part.state == State.CANCELLING || hasCancellingPart(part));
  }

  private void cancelWithParts(FakeJob job, String reason) {
    Item<?> running = job.running;
    if (running != null && job.state == State.LEASED) {
      job.outcome = reason;
      job.state = State.CANCELLING;
      attemptOf(running).cancelMessage = reason;
      attemptOf(running).cancel(Cancellation.LEASE_LOST);
    } else if (running == null && (!job.hasEnded() || (job.state == State.DEAD && job.required))) {
      job.outcome = reason;
      end(job, State.CANCELLED, "cancelled");
    }
    job.children.forEach(part -> cancelWithParts(part, reason));
  }

  public synchronized Checkpoint signal(QueueSignalRequest request) {
    FakeQueueState queue = queue(request.getQueueName());
    queue.checkKeeps("signals");
    FakeJob job =
        queue
            .find(request.getId(), request.getAlias())
            .filter(found ->
                !found.hasEnded() || found.canResume() || found.hasSignal(request.getName()))
            .orElseThrow(() -> new QueratorException("the job has ended or is unknown", Map.of()));
    Checkpoint stored = job.signal(request.getName(), request.getValue());
    wakeIfReady(job);
    return stored.toBuilder().setJobDead(job.state == State.DEAD).build();
  }

  synchronized void redrive(FakeJob job, boolean resume) {
    if (!resume) {
      job.restart();
    }
    int undoneRuns = job.item.getUndoneRuns() + (job.undone ? 1 : 0);
    job.item = job.item.toBuilder().setAttempts(1).setUndoneRuns(undoneRuns).build();
    job.state = State.WAITING;
    job.deadReason = "";
    job.handlerJob = null;
    job.undone = false;
    job.moveTo(now);
    queue(job.queue).open.append(job.item);
  }
}
