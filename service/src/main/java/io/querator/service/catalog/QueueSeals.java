package io.querator.service.catalog;

import io.querator.queue.Partition;
import io.querator.service.QueuePartition;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.PartitionSeals.Sealed;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.Parallel;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The owner's part in deleting a queue without `force`; [DeletionGuard] is the other part. It
/// seals the queue's empty partitions on this node, and keeps them sealed until the queue is
/// deleted, its version has changed, or a timeout has passed. Thread-safe.
///
/// A request names the version that its node will delete. [PartitionSeals] raises the version
/// before it serves a sealed partition again, so an answer stays true for as long as that version
/// can be deleted. Concurrent deletions of one version therefore share an answer.
public final class QueueSeals {
  /// Other nodes retry a call to a partition that is not served for 5 seconds. With 50 partitions
  /// or more, [#timeout] is no shorter than that, so a deletion that hangs can make such calls fail
  /// with an error that may be retried.
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private static final Duration TIMEOUT_PER_PARTITION = Duration.ofMillis(20);
  private static final Duration WATCH_INTERVAL = Duration.ofMillis(10);
  private static final Logger log = LoggerFactory.getLogger(QueueSeals.class);

  private final ServiceThread thread;
  private final Queues queues;
  private final PartitionSeals seals;
  private final InstantSource clock;
  private final Map<Deletion, CompletableFuture<Answer>> answers = new ConcurrentHashMap<>();

  private record Deletion(ServedQueue queue, long version) {}

  /// @param sealed the locations of the partitions that are empty and sealed
  /// @param foundItems whether a partition is known to have items
  public record Answer(Set<PartitionKey> sealed, boolean foundItems) {
    public static final Answer NOTHING_SEALED = new Answer(Set.of(), false);
    static final Answer FOUND_ITEMS = new Answer(Set.of(), true);

    public Answer {
      sealed = Set.copyOf(sealed);
    }

    static Answer sum(List<Answer> parts) {
      return new Answer(
          parts.stream().flatMap(part -> part.sealed.stream()).collect(Collectors.toSet()),
          parts.stream().anyMatch(Answer::foundItems));
    }
  }

  public QueueSeals(
      ServiceThread thread, Queues queues, PartitionSeals seals, InstantSource clock) {
    this.thread = thread;
    this.queues = queues;
    this.seals = seals;
    this.clock = clock;
  }

  /// Returns how long an owner waits for the deletion of a queue with this many partitions.
  static Duration timeout(int partitions) {
    return TIMEOUT.plus(TIMEOUT_PER_PARTITION.multipliedBy(partitions));
  }

  /// Seals the partitions of a queue that are open on this node and empty. Blocks.
  ///
  /// @param version the version of the queue that the caller has read from the catalogue
  public Answer seal(String name, long version) {
    ServedQueue queue = queues.find(name);
    if (queue == null || queue.record().version() > version) {
      return Answer.NOTHING_SEALED;
    }
    Deletion deletion = new Deletion(queue, version);
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    CompletableFuture<Answer> earlier = answers.putIfAbsent(deletion, answer);
    if (earlier != null) {
      return earlier.join();
    }
    Duration timeout = timeout(queue.partitions().size());
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    ended.thenRun(() -> answers.remove(deletion));
    watch(deletion, clock.instant().plus(timeout), ended);
    thread.runInBackground(() ->
        answer.complete(
            Answer.sum(
                Parallel.map(
                    queue.partitions().stream().filter(PartitionSlot::isServedHere).toList(),
                    slot -> seal(new QueuePartition(queue, slot), ended)))));
    return answer
        .completeOnTimeout(Answer.NOTHING_SEALED, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private void watch(Deletion deletion, Instant deadline, CompletableFuture<Boolean> ended) {
    ServedQueue queue = deletion.queue();
    if (ended.isDone()
        || queue.isClosed()
        || queue.record().version() > deletion.version()
        || !clock.instant().isBefore(deadline)) {
      ended.complete(true);
    } else {
      thread.runAfter(WATCH_INTERVAL, () -> watch(deletion, deadline, ended));
    }
  }

  /// @param ended completes when the deletion has succeeded or is given up
  private Answer seal(QueuePartition one, CompletableFuture<Boolean> ended) {
    Answer answer = ended.isDone() ? Answer.NOTHING_SEALED : sealIfEmpty(one, ended);
    if (answer.sealed().isEmpty()) {
      ended.complete(true);
    }
    return answer;
  }

  private Answer sealIfEmpty(QueuePartition one, CompletableFuture<Boolean> ended) {
    Partition partition = one.slot().partitionNow();
    if (partition == null || one.slot().health() != PartitionSlot.Health.SERVING) {
      return Answer.NOTHING_SEALED;
    }
    try {
      Optional<Sealed> sealed =
          partition.isCertainlyEmpty()
              ? seals.seal(one, partition, "deleting the queue", partition::isCertainlyEmpty)
              : Optional.empty();
      if (sealed.isEmpty()) {
        return partition.certainlyHasItems() ? Answer.FOUND_ITEMS : Answer.NOTHING_SEALED;
      }
      ended.thenRun(() -> seals.unseal(sealed.get()));
      return new Answer(Set.of(sealed.get().opened().key()), false);
    } catch (StorageException e) {
      log.atWarn()
          .addKeyValue("queue", one.queue().name())
          .addKeyValue("index", one.slot().index())
          .setCause(e)
          .log("a partition could not be sealed, so its queue is not deleted");
      return Answer.NOTHING_SEALED;
    }
  }
}
