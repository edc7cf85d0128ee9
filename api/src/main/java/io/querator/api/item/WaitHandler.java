package io.querator.api.item;

import static java.util.Objects.requireNonNull;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.field.AliasFields;
import io.querator.api.field.Deadlines;
import io.querator.api.field.Durations;
import io.querator.api.field.KeepFields;
import io.querator.api.job.ItemSearches;
import io.querator.api.job.JobRoutes;
import io.querator.api.outbox.AfterOutbox;
import io.querator.api.quota.NamespaceQuota;
import io.querator.api.quota.QuotaKind;
import io.querator.api.quota.Quotas;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.ReplyCode;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueuePartCounts;
import io.querator.client.message.QueueWaitRequest;
import io.querator.client.message.StorageItem;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ItemReader;
import io.querator.service.browse.ListedItem;
import io.querator.service.job.Job;
import io.querator.service.job.PartitionJobs;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.StorageException;
import io.querator.storage.alarm.LimitedWait;
import io.querator.storage.alarm.Sleep;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Handles `queue.wait`.
///
/// The node that receives the call asks the owner of the item's partition for up to [#SLICE] at a
/// time, so that the call follows a failover. The owner reads the item once, and again only when
/// the partition loop reports a change. A call holds no large item while it waits, and reads such
/// an item again when its time is over. An alias that no job has yet is polled for.
final class WaitHandler implements CallHandler<QueueWaitRequest, QueueItem> {
  private static final Duration SLICE = Duration.ofSeconds(20);

  /// How long reading the item may take after the time to wait is over.
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

  /// How often a waiting call checks whether its node is stopping.
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  /// The pause between two lookups of an unknown alias is a quarter of the time waited so far,
  /// within these bounds.
  private static final Duration ALIAS_PAUSE_MIN = Duration.ofMillis(25);

  private static final Duration ALIAS_PAUSE_MAX = Duration.ofSeconds(1);

  /// The largest response that a waiting call keeps without a reservation.
  private static final int KEPT_BYTES_MAX = 2 << 10;

  private static final int WAITING_MAX = 4_000;
  private static final Set<String> FINAL_STATES = Set.of("completed", "dead", "gone");

  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final JobRoutes jobs;
  private final Quotas quotas;
  private final AfterOutbox afterOutbox;

  private final PartitionCall<QueueWaitRequest, QueueItem> partition;
  private final Semaphore places = new Semaphore(WAITING_MAX);

  WaitHandler(
      QueueLookup queues,
      Deadlines deadlines,
      Routes routes,
      JobRoutes jobs,
      Quotas quotas,
      AfterOutbox afterOutbox) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.jobs = jobs;
    this.quotas = quotas;
    this.afterOutbox = afterOutbox;
    partition = routes.onPartitions(Call.QUEUE_WAIT, QueueWaitRequest::getQueueName, this::waitIn);
  }

  /// The part that the owner of the item's partition executes.
  CallHandler<QueueWaitRequest, QueueItem> part() {
    return partition;
  }

  @Override
  public QueueItem handle(QueueWaitRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    if (request.getAlias().isEmpty()) {
      var _ = ItemSearches.id(request.getId());
    } else {
      AliasFields.checkLookup(request.getId(), request.getAlias());
      AliasFields.check(request.getAlias(), queue);
    }
    Duration timeout =
        Durations.upTo("request timeout", request.getRequestTimeout(), Limits.REQUEST_TIMEOUT_MAX);
    KeepFields.checkKeeps(queue.name(), queue.settings().keeping());
    String namespace = queue.record().namespace();
    NamespaceQuota quota = timeout.isZero() ? null : quotas.of(namespace);
    if (!places.tryAcquire()) {
      throw Refusals.overloaded();
    }
    try {
      if (quota != null && !quota.waits()) {
        throw Quotas.exceeded(namespace, quota, QuotaKind.WAITING);
      }
      try {
        return await(queue, request, timeout, context);
      } finally {
        if (quota != null) {
          quota.waited();
        }
      }
    } finally {
      places.release();
    }
  }

  private QueueItem await(
      ServedQueue queue, QueueWaitRequest request, Duration timeout, RequestContext context) {
    context.releaseBody();
    Duration outboxTimeout = timeout.compareTo(READ_TIMEOUT) < 0 ? READ_TIMEOUT : timeout;
    boolean hasSeenOutbox = request.getAfterOutbox();
    if (hasSeenOutbox) {
      afterOutbox.await(queue, request.getAlias(), context, outboxTimeout);
    }
    AtomicBoolean left = watchClient(timeout, context);
    while (true) {
      try {
        QueueItem item = waitOnce(queue, request, timeout, context);
        context
            .access()
            .recheck(queue.record().namespace(), queue.name(), deadlines.calendar().instant());
        boolean mayArrive = isGone(item) && !request.getAlias().isEmpty();
        if (mayArrive && !hasSeenOutbox) {
          afterOutbox.await(queue, request.getAlias(), context, outboxTimeout);
          hasSeenOutbox = true;
          continue;
        }
        if ((isAnswer(item, request) && !mayArrive)
            || left.get()
            || context.time().left(timeout).isZero()) {
          return item;
        }
        context.memory().shrinkTo(MemoryPool.costOf(request.getSerializedSize()));
        if (mayArrive) {
          long pause =
              Math.clamp(
                  spent(context).toNanos() / 4,
                  ALIAS_PAUSE_MIN.toNanos(),
                  ALIAS_PAUSE_MAX.toNanos());
          Sleep.forNanos(Math.min(pause, context.time().left(timeout).toNanos()));
        }
      } catch (ReplyException e) {
        if (e.code() != ReplyCode.RETRY_REQUEST
            || Refusals.isSearchTooLong(e)
            || left.get()
            || queue.isClosed()
            || context.time().left(timeout).isZero()) {
          throw e;
        }
        Sleep.forNanos(Math.min(RETRY_PAUSE.toNanos(), context.time().left(timeout).toNanos()));
      }
    }
  }

  /// Waits for up to one slice in the partition that has the job. The partition in the id is tried
  /// without a lookup, because the job is nearly always there.
  private QueueItem waitOnce(
      ServedQueue queue, QueueWaitRequest request, Duration timeout, RequestContext context) {
    boolean byId = request.getAlias().isEmpty();
    PartitionSlot slot =
        byId ? queue.partition(ItemSearches.id(request.getId()).partition()) : null;
    QueueItem item =
        slot == null ? gone(0, request.getId()) : waitOn(queue, slot, request, timeout, context);
    boolean mayBeElsewhere = slot == null || jobs.needsLookup(queue);
    if (!mayBeElsewhere || !(isGone(item) || item.getState().equals("dead"))) {
      return item;
    }
    Job job = locate(queue, request, context).orElse(null);
    if (job == null || (!isGone(item) && job.id().toString().equals(item.getItem().getId()))) {
      return item;
    }
    QueueWaitRequest byOrigin =
        request.toBuilder().clearAlias().setId(job.origin().toString()).build();
    return waitOn(queue, job.slot(), byOrigin, timeout, context);
  }

  private Optional<Job> locate(
      ServedQueue queue, QueueWaitRequest request, RequestContext context) {
    Duration timeout = spent(context).plus(READ_TIMEOUT);
    return request.getAlias().isEmpty()
        ? jobs
            .locateUnlessDamaged(queue, List.of(ItemSearches.id(request.getId())), context, timeout)
            .values()
            .stream()
            .findAny()
        : jobs.locate(queue, "", request.getAlias(), context, timeout);
  }

  private QueueItem waitOn(
      ServedQueue queue,
      PartitionSlot slot,
      QueueWaitRequest request,
      Duration timeout,
      RequestContext context) {
    Duration rest = context.time().left(timeout);
    Duration slice = rest.compareTo(SLICE) < 0 ? rest : SLICE;
    QueueWaitRequest part = request.toBuilder().setRequestTimeout(GoDuration.format(slice)).build();
    return partition.on(queue, slot, part, context, spent(context).plus(slice).plus(READ_TIMEOUT));
  }

  /// A timeout counts from the start of the whole call, so this time must be added to it.
  private static Duration spent(RequestContext context) {
    return Duration.ofNanos(System.nanoTime() - context.time().begunNanos());
  }

  private static boolean isGone(QueueItem item) {
    return item.getState().equals("gone");
  }

  private static AtomicBoolean watchClient(Duration timeout, RequestContext context) {
    AtomicBoolean left = new AtomicBoolean();
    if (!timeout.isZero()) {
      context.disconnect().onDisconnect(() -> left.set(true));
    }
    return left;
  }

  private static boolean isAnswer(QueueItem item, QueueWaitRequest request) {
    return FINAL_STATES.contains(item.getState())
        || (!request.getSeen().isEmpty() && !request.getSeen().equals(item.getSeen()));
  }

  private QueueItem waitIn(
      ServedQueue queue, PartitionSlot slot, QueueWaitRequest request, RequestContext context) {
    ItemId id = ItemSearches.id(request.getId());
    long until =
        now() + Micros.of(Durations.upTo("request timeout", request.getRequestTimeout(), SLICE));
    Reservation memory = queues.memory(queue, context);
    ItemReader items = queues.reader(queue, context);
    while (true) {
      Look look =
          look(
              queue,
              slot,
              id,
              watch(items, queue, slot, id),
              item -> isAnswer(item, request) || now() >= until);
      try {
        if (look.isFinal()) {
          return requireNonNull(look.item());
        }
        memory.shrinkTo(0);
        if (!hasChanged(look.changed(), queue, until) && look.item() != null) {
          return look.item();
        }
      } finally {
        look.changed().complete(false);
      }
    }
  }

  /// What remains of one read of the item.
  ///
  /// @param item null if the call is going to wait, and the item is too large to be kept
  private record Look(
      @Nullable QueueItem item, boolean isFinal, CompletableFuture<Boolean> changed) {}

  private static Look look(
      ServedQueue queue,
      PartitionSlot slot,
      ItemId id,
      Outcome<Optional<PartitionJobs.Watched>> read,
      Predicate<QueueItem> endsWait) {
    PartitionJobs.Watched found = JobRoutes.value(slot.index(), read).orElse(null);
    if (found == null) {
      return new Look(gone(slot.index(), id.toString()), true, new CompletableFuture<>());
    }
    QueueItem item = message(queue, slot, found.item());
    boolean isFinal = endsWait.test(item);
    boolean isKept = isFinal || item.getSerializedSize() <= KEPT_BYTES_MAX;
    return new Look(isKept ? item : null, isFinal, found.changed());
  }

  private Outcome<Optional<PartitionJobs.Watched>> watch(
      ItemReader items, ServedQueue queue, PartitionSlot slot, ItemId id) {
    try {
      return jobs.in(queue, slot, now() + Micros.of(READ_TIMEOUT)).watch(id, items);
    } catch (StorageException.Unavailable | StorageException.Fenced e) {
      return new Outcome.NotExecuted<>(Outcome.Reason.FAILING);
    }
  }

  /// Waits until the item has changed or the queue is closed, in which case it returns true.
  private boolean hasChanged(CompletableFuture<Boolean> changed, ServedQueue queue, long until) {
    LimitedWait<Boolean> waiting = new LimitedWait<>(changed);
    for (long left = until - now(); left > 0; left = until - now()) {
      if (waiting.await(Math.min(left, Micros.of(CHECK_INTERVAL))) != null || queue.isClosed()) {
        return true;
      }
    }
    return false;
  }

  private long now() {
    return Micros.of(deadlines.clock().instant());
  }

  private static QueueItem message(ServedQueue queue, PartitionSlot slot, ListedItem listed) {
    QueueItem.Builder item = JobMessages.of(queue, slot, listed).toBuilder();
    StorageItem.Builder fields = item.getItemBuilder().clearPayload();
    QueuePartCounts parts = fields.getParts();
    String facts =
        "%s %d %d %d %s"
            .formatted(
                item.getStatus(),
                fields.getStep(),
                parts.getCompleted(),
                parts.getFailed(),
                fields.getProgress());
    return item.setSeen(UUID.nameUUIDFromBytes(facts.getBytes(StandardCharsets.UTF_8)).toString())
        .build();
  }

  private static QueueItem gone(int partition, String id) {
    return QueueItem.newBuilder()
        .setPartition(partition)
        .setState("gone")
        .setStatus("gone")
        .setItem(StorageItem.newBuilder().setId(id))
        .build();
  }
}
