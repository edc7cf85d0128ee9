package io.querator.service.transfer;

import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.PartitionKey;
import java.time.Duration;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Looks up the queues and partitions that take part in transfers. Thread-safe.
///
/// This node may not have heard of a queue that another node has just created. Acting on such a
/// false "gone" would deliver items twice, so the `isGone` methods read the catalogue again first.
///
/// @param catchUp see [io.querator.service.catalog.CatalogueFollower#catchUp(Duration)]
/// @param mayReturn see [io.querator.service.catalog.MissingDefinitions#mayReturn]
public record TransferDirectory(
    Queues queues, Predicate<Duration> catchUp, BiPredicate<String, PartitionKey> mayReturn) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @Nullable ServedQueue find(String queue) {
    return queues.find(queue);
  }

  @Nullable PartitionSlot find(String queue, PartitionKey partition) {
    ServedQueue served = queues.find(queue);
    return served == null ? null : served.partition(partition);
  }

  /// Returns true only if the queue certainly does not exist. May block.
  boolean isGone(String queue) {
    return find(queue) == null
        && catchUp.test(TIMEOUT)
        && isAbsent(queue, () -> find(queue) == null);
  }

  /// Returns true only if the partition certainly does not exist, and cannot be restored. May
  /// block.
  boolean isGone(String queue, PartitionKey partition) {
    return find(queue, partition) == null
        && catchUp.test(TIMEOUT)
        && isAbsent(queue, () -> find(queue, partition) == null)
        && !mayReturn.test(queue, partition);
  }

  /// A queue whose definition is damaged is not found, but still exists. That is checked on both
  /// sides of the lookup, because the damage may be found or corrected at this moment.
  boolean isAbsent(String queue, BooleanSupplier isNotFound) {
    return !queues.isDamaged(queue) && isNotFound.getAsBoolean() && !queues.isDamaged(queue);
  }
}
