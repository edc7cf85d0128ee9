package io.querator.service.produce;

import io.querator.queue.AddCommand;
import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Produced;
import io.querator.queue.ProducedParts;
import io.querator.queue.TransferCommand.LegacyTakeDead;
import io.querator.queue.model.Admission;
import io.querator.queue.model.Layout;
import io.querator.queue.model.Presence;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferItem;
import io.querator.queue.transfer.TransferTargets.Route;
import io.querator.queue.transfer.TransferTargets.Routing;
import io.querator.service.produce.AffinityDelivery.Cargo;
import io.querator.service.produce.AffinityDelivery.Part;
import io.querator.service.produce.AffinityResolver.Found;
import io.querator.service.produce.AffinityResolver.Sought;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Placed;
import io.querator.service.routing.QueueView;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Subqueue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Produces, redrives and imports the items of one queue that have an [AffinityKey], which is an
/// item's tenant or else its group. Thread-safe.
///
/// All items with the same affinity key must be in one partition, because only then can a partition
/// loop enforce their order and limits. A request with items for tenants A and B may therefore be
/// split between two partitions, and such a request is not atomic. [AffinityResolver] finds the
/// partitions, and [AffinityDelivery] sends the parts.
public final class AffinityCalls {
  private final Supplier<QueueView> view;
  private final ProduceCalls plain;
  private final PartitionRouter router;
  private final AffinityResolver resolver;

  public AffinityCalls(Supplier<QueueView> view, ProduceCalls plain, PartitionRouter router) {
    this.view = view;
    this.plain = plain;
    this.router = router;
    resolver = new AffinityResolver(router);
  }

  /// Returns whether any item of the command has an affinity key.
  public static boolean concern(Produce command) {
    byte[] last = null;
    for (NewItem item : command.newItems()) {
      byte[] extra = item.content().extra();
      if (!Arrays.equals(extra, last) && Subqueue.isKeyed(ItemExtra.subqueue(extra))) {
        return true;
      }
      last = extra;
    }
    return false;
  }

  /// Splits a produce command among the partitions of its items. The result names the partition of
  /// the first item.
  public Placed<Produced> produce(Produce command, long deadline) {
    List<AffinityKey> affinityKeys =
        command.newItems().stream().map(item -> AffinityKey.of(item.content())).toList();
    Cargo<Produced> cargo = new Cargo<>(command, affinityKeys, command::only);
    QueueView first = view.get();
    if (first.slots().size() > 1) {
      return split(command, cargo, deadline);
    }
    // With a single partition the request is atomic, unless the number of partitions changes
    // meanwhile.
    BooleanSupplier unchanged =
        () -> view.get().record().repartitionedAt().equals(first.record().repartitionedAt());
    AffinityDelivery<Produced> delivery =
        new AffinityDelivery<>(() -> first, resolver, router, cargo);
    Placed<Produced> failure =
        deliver(
            delivery,
            IntStream.range(0, affinityKeys.size()).boxed().toList(),
            unchanged,
            deadline);
    if (failure == null) {
      return joined(command, delivery.taken());
    }
    return failure.outcome() instanceof NotExecuted<Produced> && !unchanged.getAsBoolean()
        ? split(command, cargo, deadline)
        : failure;
  }

  private Placed<Produced> split(Produce command, Cargo<Produced> cargo, long deadline) {
    List<AffinityKey> affinityKeys = cargo.affinityKeys();
    AffinityDelivery<Produced> delivery = new AffinityDelivery<>(view, resolver, router, cargo);
    Map<Boolean, List<Integer>> withoutKey =
        IntStream.range(0, affinityKeys.size())
            .boxed()
            .collect(Collectors.partitioningBy(item -> affinityKeys.get(item).isNone()));
    List<Integer> others = withoutKey.getOrDefault(true, List.of());
    List<Part<Produced>> parts = new ArrayList<>();
    // Items without an affinity key go first. The idempotency key is sent even if there are no such
    // items, so that a request which reuses a key is rejected before it adds anything.
    if (!others.isEmpty() || command.key() != null) {
      Placed<Produced> placed = producePlain(command.only(others), deadline);
      if (!(placed.outcome() instanceof Outcome.Done<Produced>(var answer))
          || answer.result() == Produced.Result.KEY_REUSED) {
        return placed;
      }
      if (!others.isEmpty()) {
        parts.add(new Part<>(others, placed.partition(), answer));
      }
    }
    Placed<Produced> failure =
        deliver(delivery, withoutKey.getOrDefault(false, List.of()), () -> true, deadline);
    if (failure != null) {
      return parts.isEmpty() ? failure : failure.uncertain();
    }
    parts.addAll(delivery.taken());
    return joined(command, parts);
  }

  private Placed<Produced> producePlain(Produce command, long deadline) {
    return plain.produce(
        command, (_, slot) -> router.tryOnOwner(slot, command, deadline), deadline);
  }

  private static Placed<Produced> joined(Produce command, List<Part<Produced>> parts) {
    ProducedParts answers = new ProducedParts(command);
    parts.forEach(part -> answers.add(part.items(), part.answer()));
    Part<Produced> first =
        Collections.min(parts, Comparator.comparing(part -> part.items().getFirst()));
    return new Placed<>(first.partition(), new Outcome.Done<>(answers.whole()));
  }

  /// Chooses the partition for each item of a transfer, blocking. An item without an affinity key
  /// goes to the partition that it names, or to the first one if that partition is not active. Only
  /// a job that is resumed goes to a draining partition, which has its progress.
  public Routing route(List<Transfer> transfers, long deadline) {
    return route(transfers, askingUntil(deadline));
  }

  /// Like [#route(List, long)], but returns [Routing.Unavailable] instead of asking a partition.
  public Routing routeAtOnce(List<Transfer> transfers) {
    return route(transfers, items -> resolver.findWithoutAsking(view.get(), items));
  }

  private Function<List<Sought>, Optional<Found>> askingUntil(long deadline) {
    return items ->
        resolver.find(view.get(), items, deadline).outcome()
                instanceof Outcome.Done<Found>(var found)
            ? Optional.of(found)
            : Optional.empty();
  }

  private static Routing route(
      List<Transfer> transfers, Function<List<Sought>, Optional<Found>> search) {
    return route(
        transfers.stream().map(transfer -> transfer.item().content()).toList(),
        item -> transfers.get(item).target().partition(),
        item -> transfers.get(item).target().resumes(),
        search);
  }

  /// Like [#route(List, long)], for any items.
  ///
  /// @param partitions gives the partition that an item names, by the item's index
  public Routing route(List<ItemContent> contents, IntUnaryOperator partitions, long deadline) {
    return route(contents, partitions, _ -> false, askingUntil(deadline));
  }

  private static Routing route(
      List<ItemContent> contents,
      IntUnaryOperator partitions,
      IntPredicate resumes,
      Function<List<Sought>, Optional<Found>> search) {
    List<Sought> items =
        IntStream.range(0, contents.size())
            .mapToObj(i -> new Sought(i, AffinityKey.of(contents.get(i)), List.of()))
            .toList();
    Found found = search.apply(items).orElse(null);
    if (found == null) {
      return new Routing.Unavailable();
    }
    Map<PartitionSlot, List<Sought>> bySlot = new LinkedHashMap<>();
    for (Sought item : items) {
      int named = partitions.applyAsInt(item.item());
      PartitionSlot slot =
          item.affinityKey().isNone()
              ? namedSlot(found.view(), named, resumes.test(item.item()))
              : found.slot(item);
      bySlot.computeIfAbsent(slot, _ -> new ArrayList<>()).add(item);
    }
    List<Route> routes = new ArrayList<>();
    bySlot.forEach((slot, some) -> {
      boolean isPlain = some.stream().allMatch(item -> item.affinityKey().isNone());
      Admission admission = isPlain ? null : found.admission(slot, some, true);
      routes.add(new Route(slot.key(), some.stream().map(Sought::item).toList(), admission));
    });
    return new Routing.Found(routes);
  }

  private static PartitionSlot namedSlot(QueueView view, int index, boolean mayBeDraining) {
    if (index < view.record().definition().partitions()) {
      return view.slots().get(index);
    }
    return view.slots().stream()
        .filter(slot -> mayBeDraining && slot.index() == index)
        .findFirst()
        .orElse(view.slots().getFirst());
  }

  /// Delivers redriven items, all of which have an affinity key, using the per-item protocol. Each
  /// item is added only once, even if it is sent repeatedly.
  ///
  /// @param taken is called for each item that has arrived, with the index of its partition
  public Outcome<Boolean> legacyRedrive(
      List<TransferItem> items, BiConsumer<TransferItem, Integer> taken, long deadline) {
    List<AffinityKey> affinityKeys =
        items.stream().map(item -> AffinityKey.of(item.content())).toList();
    Cargo<Boolean> cargo =
        new Cargo<>(
            new LegacyTakeDead(items),
            affinityKeys,
            some -> new LegacyTakeDead(some.stream().map(items::get).toList()));
    AffinityDelivery<Boolean> delivery = new AffinityDelivery<>(view, resolver, router, cargo);
    Placed<Boolean> failure =
        deliver(delivery, IntStream.range(0, items.size()).boxed().toList(), () -> true, deadline);
    for (Part<Boolean> part : delivery.taken()) {
      part.items().forEach(item -> taken.accept(items.get(item), part.partition()));
    }
    if (failure == null) {
      return new Outcome.Done<>(true);
    }
    Outcome<Boolean> refusal = delivery.refusal();
    return refusal == null ? failure.outcome() : refusal;
  }

  /// @param mayRepeat returns whether another attempt is useful
  private <R> @Nullable Placed<R> deliver(
      AffinityDelivery<R> delivery, List<Integer> items, BooleanSupplier mayRepeat, long deadline) {
    Reason closed = plain.closed();
    return closed != null
        ? new Placed<>(0, new NotExecuted<>(closed))
        : delivery.deliver(
            items, () -> plain.closed() == null && mayRepeat.getAsBoolean(), deadline);
  }

  /// The result of an import.
  public sealed interface Imported {
    /// The import was sent to the partition, or it failed while the items' partitions were being
    /// looked up.
    record Tried(Placed<List<Optional<ItemHead>>> placed) implements Imported {}

    /// Nothing was imported, because the item with the zero-based index `item` belongs in
    /// `partition`.
    record Misplaced(int item, int partition) implements Imported {}
  }

  /// Imports either all items or none into `slot`, which must be open on this node.
  public Imported importInto(PartitionSlot slot, AddCommand.Import command, long deadline) {
    List<Sought> items =
        IntStream.range(0, command.items())
            .mapToObj(item ->
                new Sought(item, AffinityKey.of(command.imports().get(item).content()), List.of()))
            .toList();
    Placed<Found> search = resolver.find(view.get(), items, deadline);
    if (!(search.outcome() instanceof Outcome.Done<Found>(var found))) {
      return new Imported.Tried(search.failed());
    }
    for (Sought item : items) {
      if (!item.affinityKey().isNone() && found.slot(item) != slot) {
        return new Imported.Misplaced(item.item(), found.slot(item).index());
      }
    }
    var outcome =
        slot.call(
            new AddCommand.AtAffinityKey<>(found.admission(slot, items, true), command), deadline);
    if (!(outcome instanceof Outcome.Done<Optional<List<Optional<ItemHead>>>>(var heads))) {
      return new Imported.Tried(new Placed<>(slot.index(), outcome).failed());
    }
    return new Imported.Tried(
        new Placed<>(
            slot.index(),
            heads.isPresent() ? new Outcome.Done<>(heads.get()) : new NotExecuted<>(Reason.MOVED)));
  }

  /// Returns the partitions that may contain the items of a tenant, or of a group without a tenant.
  /// The partition that the affinity key currently maps to comes first.
  public List<PartitionSlot> candidates(String tenant, String group) {
    QueueView now = view.get();
    AffinityKey affinityKey =
        AffinityKey.of(new ItemFlow(Subqueue.PRIORITY_NORMAL, tenant, group).subqueue());
    return affinityKey.isNone()
        ? now.slots()
        : Stream.concat(
                Stream.of(AffinityResolver.present(now, affinityKey)),
                resolver.earlier(now, affinityKey).stream())
            .toList();
  }

  /// Returns whether partition 0 may add items with `affinityKey` directly, without asking other
  /// partitions. The partition must still check that it does not know a newer [Layout].
  public boolean mayBeginInFirst(AffinityKey affinityKey) {
    QueueView now = view.get();
    Layout layout = AffinityResolver.layout(now.record(), now.slots().getFirst());
    return affinityKey.isNone()
        || (layout.version() == Layout.FIRST && !layout.isDisplacedKey(affinityKey));
  }

  /// Returns whether `slot`, which must be open on this node, has nothing left of any displaced
  /// key.
  public boolean isVacated(PartitionSlot slot, long deadline) {
    AddCommand.FindAffinityKeys question =
        new AddCommand.FindAffinityKeys(
            AffinityResolver.layout(view.get().record(), slot), Set.of(), Set.of());
    return slot.call(question, deadline) instanceof Outcome.Done<Optional<Presence>>(var presence)
        && presence.filter(Presence::vacated).isPresent();
  }
}
