package io.querator.client.internal.testing;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Timestamp;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.QueratorException;
import io.querator.client.QueueDeclaration;
import io.querator.client.RefusalCode;
import io.querator.client.internal.base.Timestamps;
import io.querator.client.internal.client.ProduceChecks;
import io.querator.client.message.FailureHandler;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.work.FakeNode;
import io.querator.client.work.FakeQueue;
import io.querator.client.work.Internals;
import io.querator.client.work.NewItem;
import io.querator.client.work.Produced;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The settings and contents of one queue of a fake. Guarded by the lock of its [FakeJobs].
public final class FakeQueueState {
  private static final Duration EXPIRE_TIMEOUT_DEFAULT = Duration.ofDays(30);
  private static final String DEAD_SUFFIX = "-dead";
  private static final Duration SPARED_DELAY_MAX = Duration.ofMinutes(1);

  final String name;
  public final FakeQueue view;

  /// Every item that was added, in order.
  public final List<NewItem> added = new ArrayList<>();

  final FakeItems open = new FakeItems();
  public final Map<String, FakeJob> byId = new LinkedHashMap<>();
  final Map<String, FakeJob> byAlias = new HashMap<>();

  /// Null for a queue that was not declared, which keeps everything and retries without a limit.
  @Nullable QueueInfo settings;

  boolean isPushed;

  /// The queue delivers nothing before this time.
  public Instant heldUntil = Instant.MIN;

  private final FakeJobs jobs;
  private final Map<String, Request> byKey = new HashMap<>();

  /// By group and key, the job that has begun the latest deduplication period.
  private final Map<List<Object>, Period> periods = new HashMap<>();

  private record Period(FakeJob job, Instant start) {}

  private record Request(List<NewItem> items, List<Produced> produced) {}

  public FakeQueueState(FakeJobs jobs, String name, FakeQueue view) {
    this.jobs = jobs;
    this.name = name;
    this.view = view;
  }

  boolean keeps() {
    return settings == null
        || (!settings.getKeep().isEmpty() && !GoDuration.parse(settings.getKeep()).isZero());
  }

  void checkKeeps(String feature) {
    if (!keeps()) {
      throw new QueratorException(
          feature + " need a queue with 'keep'; set it for the queue '" + name + "'",
          Map.of(RefusalCode.DETAIL, RefusalCode.NO_KEEP.text()));
    }
  }

  void checkAlias(QueueProduceItem item) {
    if (!item.getAlias().isEmpty()) {
      checkKeeps("aliases");
    }
  }

  boolean isLastAttempt(int attempt) {
    return settings != null
        && settings.getCountRetries()
        && settings.getMaxAttempts() > 0
        && attempt >= settings.getMaxAttempts();
  }

  boolean isStrict() {
    return settings != null && settings.getStrictOrder();
  }

  /// Whether `strict_order` keeps a job from dying.
  boolean spares(FakeJob job) {
    return isStrict() && job.hasGroup();
  }

  /// Returns how long a job waits instead of dying.
  String sparedDelay() {
    String text = requireNonNull(settings).getRetryDelayMax();
    Duration max = text.isEmpty() ? Duration.ZERO : GoDuration.parse(text);
    return GoDuration.format(
        max.isZero() || max.compareTo(SPARED_DELAY_MAX) > 0 ? SPARED_DELAY_MAX : max);
  }

  /// @param time a duration of the API, or empty for no hold
  void hold(String time) {
    if (!time.isEmpty()) {
      heldUntil = Collections.max(List.of(heldUntil, jobs.after(time)));
    }
  }

  /// As a node does for the first item that dies in a queue without a `dead_queue`.
  void provideDeadQueue() {
    if (settings == null || settings.hasDeadQueue() || name.endsWith(DEAD_SUFFIX)) {
      return;
    }
    String dead = name + DEAD_SUFFIX;
    settings = settings.toBuilder().setDeadQueue(dead).build();
    if (!jobs.queues.containsKey(dead)) {
      jobs.create(dead).settings = QueueDeclaration.newDeadQueue(dead, settings.getNamespace());
    }
  }

  boolean isInDeadQueue(FakeJob job) {
    return job.state == FakeJob.State.DEAD
        && (settings == null
            || (!settings.getDeadQueue().isEmpty()
                && !(settings.getDropExpired() && job.deadReason.equals("expired"))));
  }

  /// Finds a job by its alias, or by its id if the alias is empty.
  public Optional<FakeJob> find(String id, String alias) {
    return Optional.ofNullable(alias.isEmpty() ? byId.get(id) : byAlias.get(alias))
        .filter(job -> job.state != FakeJob.State.GONE && (keeps() || !job.hasEnded()));
  }

  Optional<FakeJob> deadLetter(String id) {
    return Optional.ofNullable(byId.get(id)).filter(this::isInDeadQueue);
  }

  FakeJob job(String id) {
    return requireNonNull(byId.get(id));
  }

  public List<Produced> produce(List<NewItem> items, String key) {
    ProduceChecks.check(items, key);
    items.forEach(item -> checkAlias(item.message()));
    ProduceChecks.require(
        items.stream().noneMatch(item -> item.message().getUniqueScope().equals("partition")),
        "a fake does not support the unique_scope 'partition'; use a LocalNode");
    Request before = byKey.get(key);
    if (before != null) {
      ProduceChecks.require(
          items.equals(before.items()),
          "idempotency key is invalid; it has been used for a request with other items");
      return before.produced().stream()
          .map(first -> new Produced(0, first.id(), true, first.duplicate()))
          .toList();
    }
    List<Produced> produced =
        items.stream().map(item -> add(item, QueueLeaseItem.getDefaultInstance())).toList();
    if (!key.isEmpty()) {
      byKey.put(key, new Request(List.copyOf(items), produced));
    }
    return produced;
  }

  /// @param relation has the fields about the item's parent
  Produced add(NewItem item, QueueLeaseItem relation) {
    QueueProduceItem given = item.message();
    QueueLeaseItem leased = leased(given, added.size() + 1).toBuilder().mergeFrom(relation).build();
    FakeJob job = new FakeJob(jobs, name, leased);
    Optional<FakeJob> replaced =
        given.getReplace()
            ? duplicate(job, other -> other.countsAsWaitingFor(given))
            : Optional.empty();
    if (replaced.isPresent()) {
      open.replace(replaced.get().item, leased);
      jobs.remove(replaced.get());
    } else {
      Optional<FakeJob> existing = preventing(job, given);
      if (existing.isPresent()) {
        giveAlias(existing.get(), given.getAlias());
        return new Produced(0, existing.get().item.getId(), false, true);
      }
      open.append(leased);
    }
    job.moveTo(
        given.hasEnqueueAt()
            ? Timestamps.instant(given.getEnqueueAt())
            : jobs.after(given.getDelay()));
    added.add(item);
    byId.put(leased.getId(), job);
    giveAlias(job, given.getAlias());
    return new Produced(0, leased.getId(), false, false);
  }

  private void giveAlias(FakeJob job, String alias) {
    if (job.aliases.add(alias)) {
      byAlias.put(alias, job);
    }
  }

  /// Adds the job for the failure handler of a job that has just died or was cancelled.
  void addHandlerJob(FakeJob job) {
    QueueLeaseItem item = job.item;
    if (settings == null || item.hasFailedJob()) {
      return;
    }
    for (FailureHandler entry : settings.getFailureHandlersList()) {
      if (entry.getKind().equals(item.getKind())) {
        QueueProduceItem copy =
            QueueProduceItem.newBuilder()
                .setKind(entry.getHandler())
                .setBytes(item.getBytes())
                .setEncoding(item.getEncoding())
                .setReference(item.getReference())
                .putAllHeaders(item.getHeadersMap())
                .setPriority(item.getPriority())
                .setTenant(item.getTenant())
                .build();
        QueueLeaseItem.Builder relation =
            QueueLeaseItem.newBuilder().setParentQueue(name).setParent(item.getOrigin());
        relation
            .getFailedJobBuilder()
            .setId(item.getOrigin())
            .setKind(item.getKind())
            .setReason(job.deadReason)
            .setError(job.outcome)
            .setHasCheckpoints(job.hasCheckpoints())
            .setUndoneRuns(item.getUndoneRuns());
        FakeJob handlerJob = job(add(Internals.newItem(copy), relation.build()).id());
        handlerJob.failed = job;
        job.handlerJob = handlerJob;
        job.undone = entry.getFinal();
      }
    }
  }

  /// Returns the job because of which a new job is skipped.
  private Optional<FakeJob> preventing(FakeJob job, QueueProduceItem given) {
    Predicate<FakeJob> waits = other -> other.countsAsWaitingFor(given);
    return switch (given.getUnique()) {
      case "" -> given.getUniqueKey().isEmpty() ? Optional.empty() : duplicate(job, waits);
      case ProduceChecks.WHILE_WAITING -> duplicate(job, waits);
      case ProduceChecks.UNTIL_DONE ->
          duplicate(job, other -> other.state != FakeJob.State.CANCELLING);
      default -> inPeriod(job, GoDuration.parse(given.getUnique()));
    };
  }

  private Optional<FakeJob> duplicate(FakeJob job, Predicate<FakeJob> counts) {
    String key = job.item.getUniqueKey();
    return byId.values().stream()
        .filter(other -> !other.hasEnded())
        .filter(other -> FakeItems.group(other.item).equals(FakeItems.group(job.item)))
        .filter(other -> key.equals(other.item.getUniqueKey()))
        .filter(counts)
        .findFirst();
  }

  /// A period ends only in a [FakeNode], because a [FakeQueue] has no clock.
  private Optional<FakeJob> inPeriod(FakeJob job, Duration length) {
    List<Object> key = List.of(FakeItems.group(job.item), job.item.getUniqueKey());
    Period period = periods.get(key);
    if (period != null && (!jobs.strict || period.start().plus(length).isAfter(jobs.now))) {
      return Optional.of(period.job());
    }
    periods.put(key, new Period(job, jobs.now));
    return Optional.empty();
  }

  /// Whether the `expire_timeout` passes between two times. The default timeout does not apply,
  /// because a run skips months while some queues have no worker.
  boolean expiresBetween(Instant start, Instant end) {
    if (settings == null || settings.getExpireTimeout().isEmpty()) {
      return false;
    }
    Duration timeout = GoDuration.parse(settings.getExpireTimeout());
    return !timeout.equals(EXPIRE_TIMEOUT_DEFAULT) && !end.minus(timeout).isBefore(start);
  }

  /// A unique item without a key gets the key of its kind, as on a node.
  private static String uniqueKey(QueueProduceItem item) {
    boolean isUnique = item.getReplace() || !item.getUnique().isEmpty();
    return isUnique && item.getUniqueKey().isEmpty()
        ? "querator:kind:" + item.getKind()
        : item.getUniqueKey();
  }

  public static QueueLeaseItem leased(QueueProduceItem item, int number) {
    return QueueLeaseItem.newBuilder()
        .setId("item-" + number)
        .setOrigin("item-" + number)
        .setAttempts(1)
        .setCreatedAt(Timestamp.newBuilder().setSeconds(Instant.now().getEpochSecond()))
        .setKind(item.getKind())
        .setReference(item.getReference())
        .setEncoding(item.getEncoding())
        .putAllHeaders(item.getHeadersMap())
        .addAllAttributes(item.getAttributesList())
        .setPriority(item.hasPriority() ? item.getPriority() : Limits.PRIORITY_DEFAULT)
        .setTenant(item.getTenant())
        .setGroup(item.getGroup().isEmpty() ? item.getUniqueKey() : item.getGroup())
        .setUniqueKey(uniqueKey(item))
        .setAlias(item.getAlias())
        .setBytes(item.getUtf8().isEmpty() ? item.getBytes() : item.getUtf8Bytes())
        .build();
  }
}
