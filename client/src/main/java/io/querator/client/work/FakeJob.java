package io.querator.client.work;

import io.querator.client.QueratorException;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueuePart;
import io.querator.client.message.StorageItem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One job of a fake, with its checkpoints and parts. Guarded by the lock of its [FakeJobs].
final class FakeJob implements JobStore {
  private static final int CHECKPOINTS_MAX = 10_000;
  private static final int CHECKPOINT_BYTES_MAX = 16 << 20;

  enum State {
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

  final String queue;

  /// The item as it is leased next.
  QueueLeaseItem item;

  State state = State.WAITING;

  /// When the job's delay or wait ends. [Instant#MAX] stands for a wait without a timeout.
  Instant dueAt = Instant.MIN;

  /// The result of a completed job, and the error or cancel message of any other.
  String outcome = "";

  String deadReason = "";
  List<String> until = List.of();
  @Nullable Item<?> running;
  @Nullable FakeJob parent;

  /// Whether the parent keeps waiting while this part is dead.
  boolean required;

  /// The parts of all splits.
  final List<FakeJob> children = new ArrayList<>();

  /// The parts of the last split that have not ended.
  final Set<FakeJob> openParts = new LinkedHashSet<>();

  final TreeMap<Integer, QueuePart> endedParts = new TreeMap<>();

  private final FakeJobs jobs;
  private final Map<Steps.Key, Checkpoint> checkpoints = new LinkedHashMap<>();
  private final Set<QueueCheckpointRequest> crashedAfter = new HashSet<>();
  private int checkpointBytes;

  FakeJob(FakeJobs jobs, String queue, QueueLeaseItem item) {
    this.jobs = jobs;
    this.queue = queue;
    this.item = item;
  }

  boolean hasEnded() {
    return state.compareTo(State.COMPLETED) >= 0;
  }

  boolean isSuspended() {
    return state == State.WAITING_FOR_PARTS
        || state == State.WAITING_FOR_SIGNAL
        || state == State.SLEEPING;
  }

  boolean hasSignal(String name) {
    return checkpoints.containsKey(Steps.Key.ofSignal(name));
  }

  boolean hasCheckpoints() {
    return !checkpoints.isEmpty();
  }

  /// Discards all progress, as a redrive without `resume` does.
  void restart() {
    checkpoints.clear();
    checkpointBytes = 0;
    endedParts.clear();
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
      return List.copyOf(checkpoints.values());
    }
  }

  @Override
  public Checkpoint write(QueueCheckpointRequest request) {
    synchronized (jobs) {
      Checkpoint.Builder checkpoint =
          Checkpoint.newBuilder()
              .setName(request.getName())
              .setValue(request.getValue())
              .setRejected(request.getRejected())
              .setSignal(request.getTimedOut())
              .setTimedOut(request.getTimedOut());
      Checkpoint stored;
      try {
        stored = store(checkpoint, request.getReplace());
      } catch (QueratorException e) {
        throw new Reject(e.getMessage());
      }
      if (jobs.crashes && crashedAfter.add(request)) {
        throw new GiveBack();
      }
      return stored;
    }
  }

  Checkpoint store(Checkpoint.Builder checkpoint, boolean replace) {
    Steps.Key key = Steps.Key.of(checkpoint.build());
    Checkpoint before = checkpoints.get(key);
    if (before != null && !replace) {
      return before;
    }
    int bytes = checkpoint.getValueBytes().size();
    int total = checkpointBytes + bytes - (before == null ? 0 : before.getValueBytes().size());
    ProduceChecks.require(
        bytes <= Steps.VALUE_BYTES_MAX, "value is invalid; it can have at most 64 KiB");
    ProduceChecks.require(
        total <= CHECKPOINT_BYTES_MAX && (before != null || checkpoints.size() < CHECKPOINTS_MAX),
        "a job can have at most 10,000 checkpoints and 16 MiB");
    checkpointBytes = total;
    checkpoints.put(key, checkpoint.setAt(Timestamps.of(now())).build());
    return checkpoint.setCreated(true).build();
  }

  @Override
  public Instant now() {
    synchronized (jobs) {
      return jobs.now;
    }
  }

  String status() {
    return state == State.WAITING && dueAt.isAfter(now())
        ? "scheduled"
        : state.name().toLowerCase(Locale.ROOT);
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
            .setAttempts(item.getAttempts() - (state == State.WAITING || isSuspended() ? 1 : 0))
            .setProgress(running == null ? "" : running.outputs().progress());
    String coarse =
        switch (state) {
          case CANCELLED -> "dead";
          case CANCELLING -> "leased";
          default -> isSuspended() ? "split" : status();
        };
    return QueueItem.newBuilder()
        .setState(coarse)
        .setStatus(status())
        .setItem(state == State.COMPLETED ? fields.setResult(outcome) : fields.setError(outcome))
        .build();
  }

  QueuePart.Builder describePart() {
    StorageItem fields = describe().getItem();
    return QueuePart.newBuilder()
        .setPart(item.getPart())
        .setOrigin(item.getOrigin())
        .setQueueName(queue)
        .setState(status())
        .setResult(fields.getResult())
        .setReason(deadReason)
        .setError(fields.getError())
        .setAttempts(fields.getAttempts())
        .setProgress(fields.getProgress());
  }
}
