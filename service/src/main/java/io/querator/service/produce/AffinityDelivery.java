package io.querator.service.produce;

import static java.util.Objects.requireNonNull;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.flow.affinity.ArrivalKeys;
import io.querator.queue.model.Admission;
import io.querator.queue.model.Layout;
import io.querator.service.produce.AffinityResolver.Found;
import io.querator.service.produce.AffinityResolver.Sought;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Placed;
import io.querator.service.routing.QueueView;
import io.querator.storage.Parallel;
import io.querator.storage.item.AffinityKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Sends the items of one command to the partitions of their affinity keys, in parallel. Items with
/// the same affinity key are sent together and in order. An instance is used by one thread, for one
/// command.
final class AffinityDelivery<R> {
  private final Supplier<QueueView> view;
  private final AffinityResolver resolver;
  private final PartitionRouter router;
  private final Cargo<R> cargo;
  private final List<Part<R>> taken = new ArrayList<>();

  /// The partitions that have declined items, because the items no longer belonged there.
  private final Set<PartitionSlot> declined = new HashSet<>();

  /// The last failure of a part that will not be retried.
  private @Nullable Placed<R> failure;

  /// The last failure of a part that will be retried.
  private @Nullable Placed<R> retriedFailure;

  private boolean uncertain;

  /// The command to deliver.
  ///
  /// @param affinityKeys the affinity key of each item of `command`
  /// @param only creates a command that contains only the items with the given indexes
  record Cargo<R>(
      Command<R> command,
      List<AffinityKey> affinityKeys,
      Function<List<Integer>, Command<R>> only) {
    List<Sought> sought(QueueView view, List<Integer> items) {
      Layout layout = AffinityResolver.layout(view.record(), view.slots().getFirst());
      return items.stream()
          .map(item ->
              new Sought(
                  item,
                  affinityKeys.get(item),
                  ArrivalKeys.of(command, item, affinityKeys.get(item), layout)))
          .toList();
    }
  }

  /// The indexes of the items that one partition has accepted, and that partition's answer.
  record Part<R>(List<Integer> items, int partition, R answer) {}

  /// Identifies the items that are sent in one command.
  ///
  /// @param displacedKey the displaced key whose items are sent separately, or [AffinityKey#NONE]
  ///   for all other items of the partition
  private record Destination(PartitionSlot slot, AffinityKey displacedKey) {}

  private record Sent<R>(PartitionSlot slot, List<Sought> items, Outcome<Optional<R>> outcome) {}

  AffinityDelivery(
      Supplier<QueueView> view, AffinityResolver resolver, PartitionRouter router, Cargo<R> cargo) {
    this.router = router;
    this.view = view;
    this.resolver = resolver;
    this.cargo = cargo;
  }

  List<Part<R>> taken() {
    return taken;
  }

  /// Returns the refusal if a partition's database refused its part, even if other parts were
  /// accepted. Returns null if the last failure was of another kind.
  Outcome.@Nullable Refused<R> refusal() {
    return failure != null && failure.outcome() instanceof Outcome.Refused<R> refused
        ? refused
        : null;
  }

  /// Delivers the items with the given indexes, and blocks.
  ///
  /// @return null if all items were accepted. Otherwise the failure, which is [Outcome.Unknown] if
  ///   some items may have been added
  @Nullable Placed<R> deliver(List<Integer> items, BooleanSupplier again, long deadline) {
    AtomicReference<List<Integer>> undelivered = new AtomicReference<>(items);
    List<Integer> left =
        router.retry(
            deadline,
            _ -> {
              undelivered.set(tryOnce(requireNonNull(undelivered.get()), deadline));
              return undelivered.get();
            },
            rest -> !rest.isEmpty() && again.getAsBoolean());
    Placed<R> failed = failure != null || left.isEmpty() ? failure : retriedFailure;
    return failed != null && (uncertain || !taken.isEmpty()) ? failed.uncertain() : failed;
  }

  /// @return the indexes of the items to retry
  private List<Integer> tryOnce(List<Integer> items, long deadline) {
    QueueView now = view.get();
    List<Sought> sought = cargo.sought(now, items);
    Placed<Found> search = resolver.find(now, sought, deadline);
    if (!(search.outcome() instanceof Outcome.Done<Found>(var found))) {
      return shouldRetry(search.failed(), false) ? items : List.of();
    }
    Map<Destination, List<Sought>> parts =
        sought.stream().collect(Collectors.groupingBy(item -> destination(found, item)));
    List<Integer> left = new ArrayList<>();
    for (Sent<R> sent :
        Parallel.map(
            List.copyOf(parts.entrySet()),
            part -> send(found, part.getKey().slot(), part.getValue(), deadline))) {
      if (!settle(sent)) {
        left.addAll(numbers(sent.items()));
      }
    }
    return left.stream().sorted().toList();
  }

  /// Chooses the command that an item is sent in. If a command has many displaced keys, one of them
  /// may leave the partition between every lookup and the delivery, and the partition would decline
  /// the command each time. After the first such rejection, each displaced key is therefore sent
  /// separately.
  private Destination destination(Found found, Sought item) {
    PartitionSlot slot = found.slot(item);
    boolean alone =
        declined.contains(slot)
            && AffinityResolver.layout(found.view().record(), slot)
                .isDisplacedKey(item.affinityKey());
    return new Destination(slot, alone ? item.affinityKey() : AffinityKey.NONE);
  }

  private Sent<R> send(Found found, PartitionSlot slot, List<Sought> items, long deadline) {
    Admission admission = found.admission(slot, items, items.size() == cargo.affinityKeys().size());
    AddCommand.AtAffinityKey<R> command =
        new AddCommand.AtAffinityKey<>(admission, cargo.only().apply(numbers(items)));
    return new Sent<>(slot, items, router.tryOnOwner(slot, command, deadline));
  }

  /// Records the outcome of one part.
  ///
  /// @return false if the part has to be retried
  private boolean settle(Sent<R> sent) {
    int index = sent.slot().index();
    if (!(sent.outcome() instanceof Outcome.Done<Optional<R>>(var answer))) {
      uncertain |= sent.outcome() instanceof Outcome.Unknown<?>;
      return !shouldRetry(
          new Placed<>(index, sent.outcome()).failed(), !sent.items().getFirst().keys().isEmpty());
    }
    if (answer.isPresent()) {
      taken.add(new Part<>(numbers(sent.items()), index, answer.get()));
    } else {
      declined.add(sent.slot());
      retriedFailure = new Placed<>(index, new NotExecuted<>(Reason.MOVED));
    }
    return answer.isPresent();
  }

  /// Records a failure, and returns whether to retry.
  ///
  /// @param repeatable whether the items have idempotency keys, which make it safe to retry after
  ///   an unknown outcome
  private boolean shouldRetry(Placed<R> failed, boolean repeatable) {
    boolean again =
        switch (failed.outcome()) {
          case NotExecuted<R>(var reason) -> reason == Reason.MOVED || reason == Reason.DELETED;
          case Outcome.Unknown<R>(var late) -> repeatable && !late;
          case Outcome.Done<R> _, Outcome.Refused<R> _ -> false;
        };
    if (again) {
      retriedFailure = failed;
    } else {
      failure = failed;
    }
    return again;
  }

  private static List<Integer> numbers(List<Sought> items) {
    return items.stream().map(Sought::item).toList();
  }
}
