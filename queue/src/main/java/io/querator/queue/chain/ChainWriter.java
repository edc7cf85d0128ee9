package io.querator.queue.chain;

import static java.util.Objects.requireNonNull;

import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.Micros;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.PartReport;
import io.querator.storage.state.PartResults;
import java.time.Instant;
import java.util.List;

/// Inserts and deletes [ChainRows], and keeps their counts. Owned by the partition loop; lives for
/// one turn.

record ChainWriter(TurnContext turn) {
  /// The expiry time of rows that do not expire: the start of the year 9999.
  static final long NO_EXPIRY = Micros.of(Instant.parse("9999-01-01T00:00:00Z"));

  /// Adds a follow-up, part or copy that is to be sent to another queue.
  ///
  /// @param anchor see [ItemChain.Send#anchor]
  ItemHead send(long anchor, ItemContent content, long expireAt) {
    return addToLane(ChainRows.lane(ChainRows.OUTGOING, anchor), content, expireAt);
  }

  /// Sends the report about the end of a part to its parent.
  void report(ItemChain chain, String origin, ItemChain.Ending ending, String error) {
    report(
        requireNonNull(chain.parent(), "parent").queue(),
        requireNonNull(chain.part(), "part").partition(),
        reportOf(chain, origin, ending, error).encode());
  }

  /// @param origin the first id of the part, or empty if it never reached its queue
  PartReport reportOf(ItemChain chain, String origin, ItemChain.Ending ending, String error) {
    ItemChain.Parent parent = requireNonNull(chain.parent(), "parent");
    ItemChain.Part part = requireNonNull(chain.part(), "part");
    String queue = chain.send() == null ? turn.settings().queue() : chain.send().queue();
    int parts = chain.split() == null ? 0 : chain.split().total();
    return new PartReport(
        parent.origin(), part.join(), part.number(), origin, ending, error, queue, parts);
  }

  /// Sends a report to the partition of `queue` that has the key `partition`.
  void report(String queue, long partition, ItemContent report) {
    ItemChain.Send send = new ItemChain.Send(queue, partition, 0, 0, null, false);
    ItemExtra extra = ItemExtra.NONE.with(ItemChain.sent(null, null, send));
    addToLane(ChainRows.lane(ChainRows.REPORTS, send.anchor()), report.with(extra), NO_EXPIRY);
  }

  /// Stores reports about different parts of the join with the number `join`.
  void results(long join, List<PartReport> reports) {
    if (turn.tryUseCompactChains()) {
      for (PartResults row : PartResults.pack(reports)) {
        insert(row.dueAt(join), row.encode(), turn.now(), NO_EXPIRY, 0, row.label());
      }
      return;
    }
    // Previous release: it reads only rows with a single report.
    for (PartReport report : reports) {
      insert(ChainRows.partResult(join, report.part()), report.encode(), turn.now(), NO_EXPIRY, 0);
    }
  }

  private ItemHead addToLane(long lane, ItemContent content, long expireAt) {
    ItemHead head = insert(lane, content, turn.now(), expireAt, 0);
    turn.memory().lanes.add(head);
    if (turn.memory().lanes.isSending(lane)) {
      turn.memory().flow().contents.offer(new StoredItem(head, content));
    }
    turn.memory().chains.outgoing++;
    return head;
  }

  /// Records that an outgoing row has been deleted or dead-lettered.
  void left(ItemHead outgoing) {
    turn.memory().chains.outgoing--;
    turn.memory().flow().contents.remove(outgoing.position());
    turn.memory().chains.subscriptions.delivered(outgoing.position());
  }

  /// Records that this turn writes a kept row at `position`.
  void kept(long position) {
    ChainMemory chains = turn.memory().chains;
    long number = Position.number(position);
    if (chains.kept++ == 0) {
      chains.keptFrom = number;
      chains.keptSweep.oldestEndedAt(turn.now());
    }
    chains.keptFrom = Math.min(chains.keptFrom, number);
    chains.lastKept = Math.max(chains.lastKept, number);
  }

  void removeKept(ItemHead head) {
    turn.changes().remove(head);
    turn.memory().chains.kept--;
    turn.memory().chains.keptCache.remove(head.position());
    turn.memory().chains.keptJoins.deleted(head, turn.memory().chains);
  }

  ItemHead insert(long dueAt, ItemContent content, long createdAt, long expireAt, int attempts) {
    return insert(dueAt, content, createdAt, expireAt, attempts, "");
  }

  private ItemHead insert(
      long dueAt, ItemContent content, long createdAt, long expireAt, int attempts, String label) {
    PartitionMemory memory = turn.memory();
    ItemHead head =
        new ItemHead(
                memory.nextNotReady(),
                memory.placedAt(turn.now()),
                createdAt,
                expireAt,
                dueAt,
                attempts,
                0,
                label)
            .sizedFor(content);
    turn.changes().insert(new StoredItem(head, content));
    return head;
  }
}
