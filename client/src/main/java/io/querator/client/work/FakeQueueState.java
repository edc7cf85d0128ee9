package io.querator.client.work;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Timestamp;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueProduceItem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The settings and contents of one queue of a fake. Guarded by the lock of its [FakeJobs].
final class FakeQueueState {
  final String name;
  final FakeQueue view;

  /// Every item that was added, in order.
  final List<NewItem> added = new ArrayList<>();

  final FakeItems open = new FakeItems();
  final Map<String, FakeJob> byId = new LinkedHashMap<>();
  final Map<String, FakeJob> byAlias = new HashMap<>();

  /// Null for a queue that was not declared, which keeps everything and retries without a limit.
  @Nullable QueueInfo settings;

  private final FakeJobs jobs;
  private final Map<String, Request> byKey = new HashMap<>();

  private record Request(List<NewItem> items, List<Produced> produced) {}

  FakeQueueState(FakeJobs jobs, String name, FakeQueue view) {
    this.jobs = jobs;
    this.name = name;
    this.view = view;
  }

  boolean keeps() {
    return settings == null
        || (!settings.getKeep().isEmpty() && !GoDuration.parse(settings.getKeep()).isZero());
  }

  void checkKeeps(String feature) {
    ProduceChecks.require(
        keeps(), feature + " need a queue with 'keep'; set it for the queue '" + name + "'");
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

  boolean hasDeadQueue() {
    return settings == null || !settings.getDeadQueue().isEmpty();
  }

  /// Finds a job by its alias, or by its id if the alias is empty.
  Optional<FakeJob> find(String id, String alias) {
    return Optional.ofNullable(alias.isEmpty() ? byId.get(id) : byAlias.get(alias))
        .filter(job -> job.state != FakeJob.State.GONE && (keeps() || !job.hasEnded()));
  }

  FakeJob job(String id) {
    return requireNonNull(byId.get(id));
  }

  List<Produced> produce(List<NewItem> items, String key) {
    ProduceChecks.check(items, key);
    items.forEach(item -> checkAlias(item.message()));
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
    Produced produced = open.add(leased, given, id -> jobs.remove(job(id)));
    if (!produced.duplicate()) {
      FakeJob job = new FakeJob(jobs, name, leased);
      job.dueAt =
          given.hasEnqueueAt()
              ? Timestamps.instant(given.getEnqueueAt())
              : jobs.after(given.getDelay());
      added.add(item);
      byId.put(leased.getId(), job);
      byAlias.put(given.getAlias(), job);
    }
    return produced;
  }

  static QueueLeaseItem leased(QueueProduceItem item, int number) {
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
        .setUniqueKey(item.getUniqueKey())
        .setAlias(item.getAlias())
        .setBytes(item.getUtf8().isEmpty() ? item.getBytes() : item.getUtf8Bytes())
        .build();
  }
}
