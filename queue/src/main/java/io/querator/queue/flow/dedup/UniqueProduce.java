package io.querator.queue.flow.dedup;

import static java.util.Objects.requireNonNull;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.Produced;
import io.querator.queue.chain.ExtraAliases;
import io.querator.queue.flow.FlowControl;
import io.querator.queue.flow.GroupSearch;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.model.Unique;
import io.querator.queue.turn.IncomingItems;
import io.querator.queue.turn.RemovalCommands;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ItemAlias;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.UniqueRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Executes a produce that has [Unique] items. Each item is added, skipped as a duplicate, or
/// replaces a waiting item. Owned by the partition loop; lives for one command.
///
/// For example, if an item with the key `reindex` is waiting, a new item with that key is skipped,
/// and the result has the id of the waiting item.
public final class UniqueProduce {
  private final TurnContext turn;
  private final PartitionMemory memory;
  private final IncomingItems incoming;
  private final List<NewItem> items;

  private final List<ItemIdentity> identities;

  private final Duplicates existing;

  private final List<ItemId> ids = new ArrayList<>();
  private final List<Integer> duplicates = new ArrayList<>();
  private final Map<ItemId, ItemId> localIds = new HashMap<>();

  /// Looks up the existing items that `items` could duplicate. Blocks.
  public UniqueProduce(TurnContext turn, IncomingItems incoming, List<NewItem> items) {
    this.turn = turn;
    this.incoming = incoming;
    this.items = items;
    memory = turn.memory();
    identities = items.stream().map(incoming::identity).toList();
    Set<ItemFlow> wanted = new HashSet<>();
    boolean protectsStarted = false;
    for (int i = 0; i < items.size(); i++) {
      Unique unique = items.get(i).unique();
      if (unique != null && unique.partitionKey().isEmpty()) {
        wanted.add(identities.get(i).flow());
        protectsStarted |= unique.protectsStarted();
      }
    }
    existing = new Duplicates(turn, incoming, wanted, protectsStarted);
  }

  public Produced add(long createdAt) {
    for (int i = 0; i < items.size(); i++) {
      NewItem item = items.get(i);
      ItemIdentity identity = identities.get(i);
      Unique unique = item.unique();
      ItemHead earlier = unique == null ? null : existing.replaced(identity.flow(), unique);
      ItemId original = unique == null ? null : original(identity, unique);
      if (earlier != null) {
        added(item, identity, replace(earlier, item));
      } else if (original == null) {
        added(item, identity, incoming.insert(bounded(item, createdAt), createdAt));
      } else {
        duplicates.add(i);
        ids.add(original);
      }
    }
    turn.totals().produced += items.size() - duplicates.size();
    if (turn.settings().keeping().keeps() && !duplicates.isEmpty()) {
      List<ItemId> current = List.copyOf(ids);
      useFirstIds();
      addAliases(current, createdAt);
    }
    turn.proveOwnership();
    return new Produced(Produced.Result.ADDED, ids, duplicates);
  }

  /// @param current the ids of the result before [#useFirstIds]
  private void addAliases(List<ItemId> current, long createdAt) {
    List<ExtraAliases.Duplicate> aliased = new ArrayList<>();
    for (int i : duplicates) {
      byte[] extra = items.get(i).content().extra();
      String alias = ItemAlias.mayBeIn(extra) ? ItemExtra.decode(extra).alias().name() : "";
      if (!alias.isEmpty()) {
        aliased.add(new ExtraAliases.Duplicate(alias, ids.get(i), current.get(i).position()));
      }
    }
    if (!aliased.isEmpty()) {
      new ExtraAliases(turn).add(aliased, createdAt);
    }
  }

  private void useFirstIds() {
    List<ItemId> inQueue = new ArrayList<>();
    List<ItemId> inPeriod = new ArrayList<>();
    for (int i : duplicates) {
      boolean within = requireNonNull(items.get(i).unique()).during() == Unique.While.WITHIN;
      (within ? inPeriod : inQueue).add(ids.get(i));
    }
    FirstIds finder = new FirstIds(turn);
    Map<ItemId, ItemId> first = new HashMap<>(finder.ofRows(inQueue));
    first.putAll(finder.ofKeys(inPeriod));
    ids.replaceAll(id -> first.getOrDefault(id, id));
    first.forEach((id, origin) -> {
      if (!origin.partition().equals(memory.key())) {
        localIds.put(origin, id);
      }
    });
  }

  /// Returns the current ids for those ids in the result that another partition has issued.
  public Map<ItemId, ItemId> localIds() {
    return localIds;
  }

  /// Returns the id of the existing item that a new item would duplicate, or null.
  private @Nullable ItemId original(ItemIdentity identity, Unique unique) {
    if (unique.during() == Unique.While.WITHIN) {
      for (KeyHash hash : identity.keysToRead()) {
        KeyEntry key = UniqueKeys.find(hash, incoming);
        UniqueRecord last = key == null ? null : UniqueRecord.decode(key);
        if (last != null && last.until() > turn.now() + memory.clockOffset) {
          return ItemId.of(memory.key(), last.placedAt(), last.position());
        }
      }
      return null;
    }
    ItemHead head = existing.original(identity.flow(), unique);
    return head == null ? null : ItemId.of(memory.key(), head);
  }

  private ItemHead replace(ItemHead old, NewItem item) {
    FlowControl flow = memory.flow();
    long place = flow.groups.place(old.position());
    existing.remove(old);
    new RemovalCommands(turn, Map.of()).deleteUnleased(old);
    // The new item inherits the old item's place only if no other item waits in the subqueue.
    // Otherwise it goes behind the others, so that the newest item is processed last.
    boolean alone = old.isQueued() && orderedWith(old).allMatch(flow.subqueues::isKnownEmpty);
    ItemHead head = incoming.insert(bounded(item, old.createdAt()), old.createdAt());
    if (alone
        && head.isQueued()
        && head.subqueue() == old.subqueue()
        && flow.groups.hasSpareMarkers()) {
      flow.subqueues.remove(head);
      flow.addMarker(head, place, Command.AT_ONCE, 0, turn.changes());
      flow.add(head);
    }
    return head;
  }

  /// Returns the subqueues whose items are leased in order with `item`.
  private LongStream orderedWith(ItemHead item) {
    return turn.settings().keepsInOrder(item)
        ? IntStream.rangeClosed(Subqueue.PRIORITY_FIRST, Subqueue.PRIORITY_LAST)
            .mapToLong(priority -> Subqueue.of(priority, Subqueue.key(item.subqueue())))
        : LongStream.of(item.subqueue());
  }

  /// Caps an item's delay at its [Unique#maxDelayMicros].
  ///
  /// @param firstAt when the first item of this chain of replacements was produced
  private static NewItem bounded(NewItem item, long firstAt) {
    Unique unique = item.unique();
    return unique == null || unique.maxDelayMicros() == 0
        ? item
        : new NewItem(
            item.content(), Math.min(item.enqueueAt(), firstAt + unique.maxDelayMicros()), unique);
  }

  private void added(NewItem item, ItemIdentity identity, ItemHead head) {
    ids.add(ItemId.of(memory.key(), head));
    Unique unique = item.unique();
    boolean byKey = !identity.flow().uniqueKey().isEmpty();
    if (byKey) {
      existing.addNewest(identity.flow(), head);
    }
    if (head.isQueued() || (unique != null && !byKey && unique.partitionKey().isEmpty())) {
      existing.addLast(GroupSearch.group(identity.flow()), head);
    }
    if (unique != null && (head.isScheduled() || unique.during() == Unique.While.WITHIN)) {
      for (KeyHash hash : identity.keys()) {
        long until = UniqueKeys.remember(hash, head, unique.windowMicros(), turn, incoming);
        turn.pin(incoming.hashedSubqueue(item.content()), 0, until);
      }
    }
  }
}
