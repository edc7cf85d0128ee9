package io.querator.queue;

import static java.util.Objects.requireNonNull;

import io.querator.queue.AddCommand.Produce;
import io.querator.queue.AddCommand.RequestKey;
import io.querator.queue.turn.IdempotentPositions;
import io.querator.storage.PartitionKey;
import io.querator.storage.state.IdempotencyRecord;
import io.querator.storage.state.KeyEntry;
import java.util.List;

/// The result of a [AddCommand.Produce].
///
/// @param ids the ids of the items, in order. Empty if the command did not ask for them, or if they
///   can no longer be computed for a repeated request
/// @param duplicates the indexes of the [Unique] items that were skipped as duplicates. For each of
///   them, `ids` has the id of the existing item
public record Produced(Result result, List<ItemId> ids, List<Integer> duplicates) {
  public static final Produced ADDED = new Produced(Result.ADDED, List.of());
  public static final Produced REPEATED = new Produced(Result.REPEATED, List.of());
  public static final Produced KEY_REUSED = new Produced(Result.KEY_REUSED, List.of());

  public enum Result {
    /// The items were added.
    ADDED,
    /// An earlier request with the same idempotency key and the same items has already added them.
    REPEATED,
    /// The idempotency key was already used with different items. Nothing was added.
    KEY_REUSED
  }

  public Produced {
    requireNonNull(result, "result");
    ids = List.copyOf(ids);
    duplicates = List.copyOf(duplicates);
  }

  public Produced(Result result, List<ItemId> ids) {
    this(result, ids, List.of());
  }

  /// Returns the result of a `command` whose idempotency key is already stored in `partition` as
  /// `entry`.
  public static Produced seen(
      KeyEntry entry, PartitionKey partition, Produce command, RequestKey key) {
    IdempotencyRecord stored = IdempotencyRecord.decode(entry);
    if (!stored.request().equals(key.request())) {
      return KEY_REUSED;
    }
    return command.wantsIds()
        ? new Produced(
            Result.REPEATED, IdempotentPositions.ids(stored, partition, command.newItems()))
        : REPEATED;
  }
}
