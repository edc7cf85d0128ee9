package io.querator.queue.turn;

import io.querator.queue.AddCommand;
import io.querator.queue.AddCommand.ImportItem;
import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.Produced;
import io.querator.queue.flow.dedup.ItemIdentity;
import io.querator.queue.flow.dedup.UniqueAnswers;
import io.querator.queue.flow.dedup.UniqueKeys;
import io.querator.queue.flow.dedup.UniqueProduce;
import io.querator.queue.loop.TurnPrefetch;
import io.querator.queue.memory.Lease;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.memory.PriorityBacklog;
import io.querator.queue.model.TransferItem;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.LocationRecord;
import io.querator.storage.state.UniqueRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds produced, imported and transferred items to the partition. It recognizes repeated requests
/// by their rows in the `key` table. Owned by the partition loop; lives for one turn.
public final class IncomingItems {
  private final TurnContext turn;
  private final PartitionMemory memory;
  private final TurnPrefetch prefetch;
  private final Map<KeyHash, KeyEntry> keysReadLater = new HashMap<>();

  /// Caches the decoded `extra` of the last item, because the items of a request usually have the
  /// same.
  private byte @Nullable [] lastExtra;

  private long lastSubqueue = ItemHead.READY;
  private ItemFlow lastFlow = ItemFlow.PLAIN;

  IncomingItems(TurnContext turn, TurnPrefetch prefetch) {
    this.turn = turn;
    this.memory = turn.memory();
    this.prefetch = prefetch;
  }

  /// Returns the key with this hash, including this turn's changes, or null. A stored key is found
  /// only if it was prefetched, or read by [#readUniqueKey].
  public @Nullable KeyEntry known(KeyHash hash) {
    KeyEntry added = turn.changes().added(hash);
    if (added != null) {
      return added;
    }
    if (turn.changes().removes(hash)) {
      return null;
    }
    KeyEntry prefetched = prefetch.keys().get(hash);
    return prefetched == null ? keysReadLater.get(hash) : prefetched;
  }

  /// Reads the stored unique key of an item that no command of this turn has brought. Blocks if
  /// `flow` has a unique key.
  public void readUniqueKey(ItemFlow flow) {
    if (!flow.uniqueKey().isEmpty()) {
      keysReadLater.putAll(
          turn.rows().keysFrom(KeyEntry.KEPT, Set.copyOf(UniqueRecord.hashes(flow))));
    }
  }

  boolean isImported(String sourceId) {
    return known(TurnContext.sourceKey(sourceId)) != null;
  }

  public ItemIdentity identity(NewItem item) {
    ItemIdentity known = prefetch.identities().get(item);
    return known == null ? ItemIdentity.of(item) : known;
  }

  public Produced produce(AddCommand.Produce produce) {
    AddCommand.RequestKey key = produce.key();
    KeyEntry seen = key == null ? null : known(key.key());
    if (key != null && seen != null) {
      return repeated(seen, produce, key);
    }
    List<NewItem> items = produce.newItems();
    prepare(items.stream().map(NewItem::content));
    List<ItemId> ids = produce.wantsIds() ? new ArrayList<>(items.size()) : List.of();
    long createdAt = Math.max(turn.now(), produce.arrivedAt());
    if (produce.hasUnique()) {
      UniqueProduce unique = new UniqueProduce(turn, this, items);
      Produced answer = unique.add(createdAt);
      if (key != null) {
        int scheduled = (int) items.stream().filter(this::isScheduled).count();
        new UniqueAnswers(turn, produce, key).write(answer, scheduled, unique.localIds());
      }
      return answer;
    }
    long placedAt = memory.placedAt(turn.now());
    long first = 0;
    int scheduled = 0;
    for (NewItem item : items) {
      long position = insert(item, createdAt).position();
      first = first == 0 ? position : first;
      scheduled += isScheduled(item) ? 1 : 0;
      if (produce.wantsIds()) {
        ids.add(ItemId.of(memory.key(), placedAt, position));
      }
    }
    turn.totals().produced += items.size();
    if (key != null) {
      turn.changes().addKey(IdempotentPositions.entry(key, items, first, scheduled, turn));
    }
    return produce.wantsIds() ? new Produced(Produced.Result.ADDED, ids) : Produced.ADDED;
  }

  /// Returns the result of a produce whose idempotency key is already stored as `entry`.
  public Produced repeated(KeyEntry entry, AddCommand.Produce produce, AddCommand.RequestKey key) {
    return produce.hasUnique()
        ? new UniqueAnswers(turn, produce, key).read(entry)
        : Produced.seen(entry, memory.key(), produce, key);
  }

  /// Schedules the delayed items of `produce` for 100 ms from now or later, if that is necessary to
  /// keep them in order.
  ///
  /// An item that is due, or almost due, normally skips the schedule. It would then overtake the
  /// scheduled items that are due before it but have not been woken yet. That matters for an
  /// outbox, whose rows can arrive at any point of their delay.
  public AddCommand.Produce behindDueItems(AddCommand.Produce produce) {
    long earliest = earliestScheduled();
    boolean isLoading = memory.delayed.size() == 0 && !memory.delayed.isComplete();
    if (memory.delayed.firstDue() > earliest && !isLoading) {
      return produce;
    }
    List<NewItem> items =
        produce.newItems().stream().map(item -> notBefore(earliest, item)).toList();
    return new AddCommand.Produce(items, produce.arrivedAt(), produce.key(), produce.wantsIds());
  }

  private static NewItem notBefore(long earliest, NewItem item) {
    return item.enqueueAt() == Command.AT_ONCE || item.enqueueAt() >= earliest
        ? item
        : new NewItem(item.content(), earliest, item.unique());
  }

  /// Returns the first time for which a new item is stored as delayed, and not as waiting.
  public long earliestScheduled() {
    return turn.now() + TurnContext.IMMEDIATE_MICROS + 1;
  }

  private boolean isScheduled(NewItem item) {
    return item.enqueueAt() >= earliestScheduled();
  }

  /// Returns the number of the subqueue in which an item waits in this partition.
  private long subqueue(ItemContent content) {
    long hashed = hashedSubqueue(content);
    String tenant = lastFlow.tenant();
    return tenant.isEmpty() ? hashed : turn.rows().tenants().subqueue(hashed, tenant);
  }

  /// Reads the tenant numbers for all `contents` at once, instead of one query per tenant.
  public void prepare(Stream<ItemContent> contents) {
    if (memory.hasFlow()) {
      turn.rows().tenants().prepare(contents.map(content -> ItemExtra.waitsWith(content.extra())));
    }
  }

  /// Returns the item's [ItemFlow#subqueue], and enables subqueues for the partition if necessary.
  public long hashedSubqueue(ItemContent content) {
    if (!Arrays.equals(content.extra(), lastExtra)) {
      lastExtra = content.extra();
      ItemFlow flow = ItemExtra.waitsWith(lastExtra);
      if (!flow.equals(lastFlow)) {
        lastFlow = flow;
        lastSubqueue = flow.subqueue();
        memory.expect(lastSubqueue);
      }
    }
    return lastSubqueue;
  }

  /// Inserts a waiting or delayed item.
  ///
  /// @param createdAt in the past if the item replaces an existing item
  public ItemHead insert(NewItem item, long createdAt) {
    return turn.chain()
        .aliases
        .insert(
            item.content(),
            createdAt,
            content -> insertRow(new NewItem(content, item.enqueueAt(), item.unique()), createdAt));
  }

  private ItemHead insertRow(NewItem item, long createdAt) {
    long expireMicros = turn.settings().expireMicros();
    return isScheduled(item)
        ? insertScheduled(
            new ImportItem(
                item.content(),
                "",
                ImportItem.NOT_GIVEN,
                ImportItem.NOT_GIVEN,
                0,
                0,
                item.enqueueAt()),
            item.content(),
            createdAt)
        : insertQueued(
            item.content(), createdAt, Math.max(createdAt, turn.now()) + expireMicros, "");
  }

  private ItemHead insertScheduled(ImportItem item, ItemContent content, long createdAt) {
    long expireAt = expireAt(item, item.enqueueAt());
    long subqueue = hashedSubqueue(content); // Enables subqueues, for when it is due.
    turn.pin(subqueue, item.enqueueAt(), 0);
    long position = memory.nextNotReady();
    long placedAt = memory.placedAt(turn.now());
    ItemHead head =
        new ItemHead(
                position,
                placedAt,
                createdAt,
                expireAt,
                item.enqueueAt(),
                item.attempts(),
                item.maxAttempts(),
                item.sourceId())
            .sizedFor(content);
    turn.changes().insert(new StoredItem(head, content));
    memory.delayed.add(head);
    memory.counts.addScheduled(head);
    rememberUniqueKey(head);
    return head;
  }

  /// Lets later duplicates find the item whose subqueue was looked up last.
  private void rememberUniqueKey(ItemHead head) {
    if (!lastFlow.uniqueKey().isEmpty()) {
      UniqueKeys.remember(UniqueRecord.hash(lastFlow), head, 0, turn, this);
    }
  }

  private ItemHead insertQueued(
      ItemContent content, long createdAt, long expireAt, String sourceId) {
    long dueAt = subqueue(content);
    long before = memory.backlogs.of(dueAt).tail();
    long position = memory.nextPosition(dueAt);
    long placedAt = memory.placedAt(turn.now());
    ItemHead head =
        new ItemHead(position, placedAt, createdAt, expireAt, dueAt, 0, 0, sourceId)
            .sizedFor(content);
    insertQueued(head, content, before);
    return head;
  }

  /// @param before the tail of the item's priority backlog before `head` got its position
  private void insertQueued(ItemHead head, ItemContent content, long before) {
    StoredItem item = new StoredItem(head, content);
    turn.changes().insert(item);
    memory.counts.add(head);
    if (!head.isKeyed()) {
      memory.backlogs.of(head.subqueue()).append(item, before);
      return;
    }
    turn.rows().written(head);
    rememberUniqueKey(head);
    if (memory.flow().add(head)) {
      memory.flow().contents.offer(item);
    }
  }

  /// Adds imported items, and skips those whose source id was already imported.
  ///
  /// @return for each item its new row, or empty if it was skipped
  List<Optional<ItemHead>> imported(AddCommand.Import command) {
    long createdAt = Math.max(turn.now(), command.arrivedAt());
    List<Optional<ItemHead>> answers = new ArrayList<>(command.imports().size());
    TreeMap<Long, List<ItemHead>> byDeadline = new TreeMap<>();
    prepare(command.imports().stream().map(ImportItem::content));
    for (ImportItem item : command.imports()) {
      boolean named = !item.sourceId().isEmpty();
      if (named && isImported(item.sourceId())) {
        answers.add(Optional.empty());
        continue;
      }
      ItemHead head =
          turn.chain()
              .aliases
              .insert(item.content(), createdAt, content -> imported(item, content, createdAt));
      answers.add(Optional.of(head));
      if (item.leaseDeadline() > turn.now()) {
        byDeadline.computeIfAbsent(item.leaseDeadline(), _ -> new ArrayList<>()).add(head);
      }
      if (named) {
        turn.rememberSource(item.sourceId(), head.position());
      }
    }
    byDeadline.forEach((deadline, heads) -> {
      memory.leases.budget().force(heads.size());
      turn.beginLease(new Lease(memory.nextLease(), "", turn.now(), deadline, false, heads));
      if (memory.hasFlow()) {
        heads.forEach(memory.flow()::leased);
      }
    });
    return answers;
  }

  private long expireAt(ImportItem item, long readyAt) {
    return item.expireAt() == ImportItem.NOT_GIVEN
        ? readyAt + turn.settings().expireMicros()
        : item.expireAt();
  }

  private ItemHead imported(ImportItem item, ItemContent content, long createdAt) {
    if (item.enqueueAt() >= earliestScheduled() && item.leaseDeadline() <= turn.now()) {
      return insertScheduled(item, content, createdAt);
    }
    long dueAt = subqueue(content);
    PriorityBacklog backlog = memory.backlogs.of(dueAt);
    long before = backlog.tail();
    ItemHead head =
        new ItemHead(
                memory.nextPosition(dueAt),
                memory.placedAt(turn.now()),
                createdAt,
                expireAt(item, createdAt),
                dueAt,
                item.attempts(),
                item.maxAttempts(),
                item.sourceId())
            .sizedFor(content);
    if (item.leaseDeadline() > turn.now()) {
      turn.changes().insert(new StoredItem(head, content));
      if (!Subqueue.isKeyed(dueAt)) {
        backlog.appendLeased(head.position(), before);
      } else {
        turn.rows().written(head);
      }
      memory.counts.add(head);
    } else {
      insertQueued(head, content, before);
    }
    return head;
  }

  /// Adds a dead or redriven item, unless an item with its source id has been imported.
  ///
  /// @return the new row, or null
  public @Nullable ItemHead addTransferred(TransferItem item) {
    if (isImported(item.sourceId())) {
      return null;
    }
    long expireAt = turn.now() + turn.settings().expireMicros();
    ItemHead head =
        turn.chain()
            .aliases
            .insert(
                item.content(),
                turn.now(),
                content -> insertQueued(content, turn.now(), expireAt, item.sourceId()));
    turn.rememberSource(item.sourceId(), head.position());
    String origin =
        turn.settings().keeping().keeps() ? ItemExtra.decode(item.content().extra()).origin() : "";
    if (!origin.isEmpty()) {
      turn.changes().addKey(new LocationRecord(head.position(), head.placedAt()).encode(origin));
    }
    return head;
  }
}
