package io.querator.client.internal.testing;

import static io.querator.client.work.Internals.attemptOf;
import static java.util.Objects.requireNonNullElse;

import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.internal.base.Outputs;
import io.querator.client.internal.steps.AcceptedSignals;
import io.querator.client.internal.steps.JobStore;
import io.querator.client.internal.steps.QueueTimes;
import io.querator.client.internal.steps.Records;
import io.querator.client.internal.worker.Handlers;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.StorageItem;
import io.querator.client.work.Ending;
import io.querator.client.work.FakeNode;
import io.querator.client.work.GiveBack;
import io.querator.client.work.Internals;
import io.querator.client.work.Item;
import io.querator.client.work.Reject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One job of a fake, with its checkpoints and parts. Guarded by the lock of its [FakeJobs].
public final class FakeJob implements JobStore {
  /// The name of a fake queue that belongs to no fake node.
  public static final String DEFAULT_QUEUE = "fake";

  public enum State {
    WAITING,
    LEASED,
    CANCELLING,
    WAITING_FOR_PARTS,
    WAITING_FOR_SIGNAL,
    SLEEPING,
    COMPLETED,
    DEAD,
    CANCELLED,
    GONE
  }

  /// A split without parts counts as [#OTHER].
  enum Wait {
    NONE,
    PARTS,
    OTHER
  }

  public final String queue;

  /// Its own alias and those of its duplicates.
  final Set<String> aliases = new HashSet<>();

  /// The item as it is leased next.
  public QueueLeaseItem item;

  public State state = State.WAITING;
  Wait lastWait = Wait.NONE;

  /// When the job's delay or wait ends. [Instant#MAX] stands for a wait without a timeout.
  public Instant dueAt = Instant.MIN;

  /// The time from which the queue's `expire_timeout` counts.
  Instant expiryStart = Instant.MIN;

  /// Whether the job has ever been leased.
  boolean started;

  /// Whether `strict_order` has kept the job from dying during the current run of a [FakeNode].
  public boolean blocksGroup;

  /// The result of a completed job, and the error or cancel message of any other.
  public String outcome = "";

  String deadReason = "";
  List<String> until = List.of();
  volatile @Nullable Item<?> running;

  /// The run whose handler is blocked in the job's current wait.
  volatile @Nullable StraightRun blocked;

  /// The handlers that cannot read the job, each with the time at which it would reject the job.
  public final Map<Handlers, Instant> declinedBy = new HashMap<>();

  @Nullable FakeJob parent;

  /// Whether the parent keeps waiting while this part is dead.
  boolean required;

  /// The parts of all splits.
  final List<FakeJob> children = new ArrayList<>();

  /// The parts of the last split that have not ended.
  final Set<FakeJob> openParts = new LinkedHashSet<>();

  final TreeMap<Integer, QueuePart> endedParts = new TreeMap<>();

  /// For a failure handler's job, the job that has failed.
  @Nullable FakeJob failed;

  /// The job that was added for this job's failure, until this job is redriven.
  @Nullable FakeJob handlerJob;

  /// Whether that failure handler is final.
  boolean undone;

  private final FakeJobs jobs;
  private final Set<QueueCheckpointRequest> crashedAfter = new HashSet<>();
  private FakeCheckpoints checkpoints = new FakeCheckpoints(List.of());

  public FakeJob(FakeJobs jobs, String queue, QueueLeaseItem item) {
    this.jobs = jobs;
    this.queue = queue;
    this.item = item;
  }

  public boolean hasEnded() {
    return state.compareTo(State.COMPLETED) >= 0;
  }

  public boolean isSuspended() {
    return state == State.WAITING_FOR_PARTS
        || state == State.WAITING_FOR_SIGNAL
        || state == State.SLEEPING;
  }

  /// Whether only a delay or a wait keeps the job from running.
  boolean isHeldBack() {
    return isSuspended() || (state == State.WAITING && dueAt.isAfter(now()));
  }

  boolean hasGroup() {
    return !item.getGroup().isEmpty();
  }

  /// Whether a new item that is unique while waiting, or that replaces, applies to this job. A job
  /// in the middle of its workflow counts as running.
  boolean countsAsWaitingFor(QueueProduceItem given) {
    boolean protectStarted = !given.hasProtectStarted() || given.getProtectStarted();
    return (state == State.WAITING || isSuspended())
        && switch (lastWait) {
          case NONE -> !(protectStarted && hasCheckpoints());
          case OTHER -> !protectStarted;
          case PARTS -> false;
        };
  }

  boolean canResume() {
    return hasCheckpoints() && !undone && jobs.queue(queue).isInDeadQueue(this);
  }

  /// A final handler that has died must still undo the steps after its own redrive.
  boolean awaitsHandler() {
    return handlerJob != null
        && (!handlerJob.hasEnded() || (undone && handlerJob.state == State.DEAD));
  }

  void moveTo(Instant time) {
    dueAt = time;
    expiryStart = time.isBefore(now()) ? now() : time;
  }

  boolean hasSignal(String name) {
    return checkpoints.has(Records.Key.ofSignal(name));
  }

  boolean hasCheckpoints() {
    return !checkpoints.isEmpty();
  }

  /// Discards all progress, as a redrive without `resume` does.
  void restart() {
    checkpoints = new FakeCheckpoints(List.of());
    endedParts.clear();
    lastWait = Wait.NONE;
    item = item.toBuilder().clearStep().clearMemo().clearParts().clearGather().build();
  }

  @Override
  public List<QueuePart> parts(int pivot) {
    synchronized (jobs) {
      return List.copyOf(endedParts.tailMap(pivot).values());
    }
  }

  @Override
  public List<Checkpoint> checkpoints() {
    synchronized (jobs) {
      jobs.queue(queue).checkKeeps("checkpoints");
      return checkpoints.list();
    }
  }

  @Override
  public List<Checkpoint> failedCheckpoints() throws GoneException {
    FakeJob owner = failed;
    // A snapshot has other jobs than the job that has failed.
    synchronized (owner == null ? jobs : owner.jobs) {
      if (owner == null
          || owner.state == State.GONE
          || !owner.handlerJobId().equals(item.getId())) {
        throw new GoneException("checkpoints are gone; the failed job was redriven or deleted");
      }
      return owner.checkpoints.list();
    }
  }

  private String handlerJobId() {
    return handlerJob == null ? "" : handlerJob.item.getId();
  }

  @Override
  public Checkpoint write(QueueCheckpointRequest request) {
    synchronized (jobs) {
      Checkpoint stored;
      try {
        stored = checkpoints.write(request, jobs.now);
      } catch (QueratorException e) {
        throw new Reject(e.getMessage());
      }
      if (jobs.crashes
          && !request.getName().equals(AcceptedSignals.NAME)
          && crashedAfter.add(request)) {
        throw new GiveBack();
      }
      return stored;
    }
  }

  Checkpoint signal(String name, String value) {
    return checkpoints.signal(name, value, now());
  }

  /// Returns the item for the job's next attempt.
  ///
  /// @param seenAs the name of the queue that handlers see
  public Item<byte[]> leaseAs(String seenAs) {
    synchronized (jobs) {
      QueueLeaseItem.Builder leased = item.toBuilder();
      if (jobs.queue(queue).keeps()) {
        leased
            .setHasCheckpoints(hasCheckpoints())
            .setLastAttempt(jobs.queue(queue).isLastAttempt(item.getAttempts()));
      }
      return Internals.item(seenAs, 0, leased.build(), this);
    }
  }

  Ending settle(Item<?> leased, Outputs outputs, Ending ending) {
    return jobs.settle(this, leased, outputs, ending);
  }

  /// Remembers it if the handlers have given the job back because they cannot read it.
  void noteDeclined(Handlers handlers, Item<?> leased) {
    Instant until = attemptOf(leased).declinedUntil;
    if (until != null) {
      synchronized (jobs) {
        declinedBy.put(handlers, until);
        if (until.isBefore(Instant.MAX)) {
          // On a node, the releases that the fake skips would keep renewing the expiry.
          expiryStart = Instant.MAX;
        }
      }
    }
  }

  /// Returns a copy whose clock stands still, and whose writes do not affect this job.
  FakeJob snapshot(List<Checkpoint> stored) {
    synchronized (jobs) {
      FakeJobs separate = new FakeJobs();
      separate.now = jobs.now;
      separate.client = jobs.client();
      FakeJob copy = new FakeJob(separate, queue, item);
      copy.checkpoints = new FakeCheckpoints(stored);
      copy.failed = failed;
      copy.endedParts.putAll(endedParts);
      return copy;
    }
  }

  public void abandonRun() {
    Optional.ofNullable(blocked).ifPresent(StraightRun::abandon);
    blocked = null;
  }

  @Override
  public QueratorClient client() {
    return jobs.client();
  }

  @Override
  public Instant now() {
    synchronized (jobs) {
      return jobs.now;
    }
  }

  @Override
  public QueueTimes times() {
    synchronized (jobs) {
      return new QueueTimes(
          requireNonNullElse(jobs.queue(queue).settings, QueueTimes.ASSUMED), true);
    }
  }

  String phase() {
    if (state == State.WAITING && dueAt.isAfter(now())) {
      return item.getAttempts() > 1 ? "retrying" : "delayed";
    }
    return state.name().toLowerCase(Locale.ROOT);
  }

  /// Returns the response of `queue.wait`.
  QueueItem describe() {
    StorageItem.Builder fields =
        StorageItem.newBuilder()
            .setId(item.getId())
            .setOrigin(item.getOrigin())
            .setKind(item.getKind())
            .setAlias(item.getAlias())
            .setDeadReason(deadReason)
            .setPhase(phase())
            .setHandlerJob(handlerJobId())
            .setUndone(undone)
            .setHasCheckpoints(hasCheckpoints())
            .addAllUntil(state == State.WAITING_FOR_SIGNAL ? until : List.of())
            .setAttempts(item.getAttempts() - (state == State.WAITING || isSuspended() ? 1 : 0))
            .setProgress(running == null ? "" : attemptOf(running).outputs.progress());
    String notDue = started && hasGroup() ? "waiting" : "scheduled";
    String coarse =
        switch (state) {
          case WAITING -> dueAt.isAfter(now()) ? notDue : "waiting";
          case WAITING_FOR_SIGNAL, SLEEPING -> notDue;
          case WAITING_FOR_PARTS -> "split";
          case CANCELLED -> "dead";
          case CANCELLING -> "leased";
          case LEASED, COMPLETED, DEAD, GONE -> phase();
        };
    return QueueItem.newBuilder()
        .setState(coarse)
        .setStatus(state == State.WAITING ? coarse : phase())
        .setItem(state == State.COMPLETED ? fields.setResult(outcome) : fields.setError(outcome))
        .build();
  }

  QueuePart.Builder describePart() {
    StorageItem fields = describe().getItem();
    return QueuePart.newBuilder()
        .setPart(item.getPart())
        .setOrigin(item.getOrigin())
        .setQueueName(queue)
        .setState(phase())
        .setResult(fields.getResult())
        .setReason(deadReason)
        .setError(fields.getError())
        .setAttempts(fields.getAttempts())
        .setProgress(fields.getProgress());
  }

  public static Item<byte[]> newItem(int number) {
    FakeJob job =
        new FakeJob(
            new FakeJobs(),
            DEFAULT_QUEUE,
            FakeQueueState.leased(QueueProduceItem.getDefaultInstance(), number));
    return job.leaseAs(DEFAULT_QUEUE);
  }

  /// Creates an item that belongs to no node, and keeps its checkpoints in memory.
  public static Item<byte[]> newItem(String queue, QueueLeaseItem leased) {
    return Internals.item(queue, 0, leased, new FakeJob(new FakeJobs(), queue, leased));
  }
}
