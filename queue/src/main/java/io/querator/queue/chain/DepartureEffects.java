package io.querator.queue.chain;

import static java.util.Objects.requireNonNull;

import io.querator.queue.ItemId;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.turn.ItemMoves;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.PartTargets;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.FinishedJoinRecord;
import io.querator.storage.state.JoinRecord;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.LocationRecord;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes what follows from the [Departure]s of a turn: the history and location of each item, its
/// kept row, its follow-ups or parts, and the report to its parent. Owned by the partition loop.
final class DepartureEffects {
  private static final int FAILURE_CHARACTERS_MAX = 500;

  /// Dead items are read in pages of this size.
  private static final long PAGE_BYTES = 4 << 20;

  private final ItemMoves moves;
  private final PartitionMemory memory;
  private final ChainReader reader;
  private final ChainWriter writer;
  private final Joins joins;

  /// By their old positions, the dead-lettered items that also get a kept row.
  private final TreeMap<Long, KeptCopy> deadLettered = new TreeMap<>();

  private record KeptCopy(ItemHead head, ItemExtra extra) {}

  DepartureEffects(ItemMoves moves, ChainReader reader, Joins joins) {
    this.moves = moves;
    this.reader = reader;
    this.joins = joins;
    memory = moves.memory;
    writer = new ChainWriter(moves);
  }

  /// Blocks if an item with a join has ended, or an item was dead-lettered.
  void write(Collection<Departure> departures) {
    joins.prefetch(
        departures.stream()
            .filter(Departure::leavesJoin)
            .flatMap(one -> Stream.ofNullable(Joins.of(one.extra()))));
    departures.forEach(this::write);
    keepDeadLettered();
  }

  private void write(Departure departure) {
    ItemExtra before = departure.extra();
    memory.chains.suspended.remove(departure.head, before.chain());
    String origin = before.origin();
    if (origin.isEmpty()) {
      origin = ItemId.of(memory.key(), departure.head).toString();
    } else {
      moves.changes.removeKey(LocationRecord.hash(origin, departure.head.position()));
    }
    ItemChain chain = departure.leavesJoin() ? leaveJoin(before) : before.chain();
    if (departure.failure != null) {
      chain =
          chain.plus(
              new ItemChain.Failure(
                  departure.head.attempts(), moves.now, shortened(departure.failure)));
    }
    if (departure.ending == null) {
      stay(departure, origin, chain);
    } else {
      end(departure, origin, chain, departure.ending);
    }
  }

  private static String shortened(String error) {
    return error.codePointCount(0, error.length()) <= FAILURE_CHARACTERS_MAX
        ? error
        : error.substring(0, error.offsetByCodePoints(0, FAILURE_CHARACTERS_MAX));
  }

  /// Deletes the item's join, and returns its chain with the final counts.
  private ItemChain leaveJoin(ItemExtra item) {
    KeyHash hash = Joins.of(item);
    JoinRecord join = hash == null ? null : joins.remove(hash);
    if (join == null) {
      return item.chain();
    }
    if (join.ended() > 0) {
      moves.changes.addKey(new FinishedJoinRecord(join.number()).encode());
      memory.chains.finishedJoins++;
    }
    return Joins.counted(item.chain(), join);
  }

  private void stay(Departure departure, String origin, ItemChain before) {
    Move move = requireNonNull(departure.move);
    ItemChain chain =
        departure.split == null ? before : split(origin, before, move.to(), departure.split);
    memory.chains.suspended.add(departure.head.after(move), chain);
    if (!chain.equals(departure.extra().chain())) {
      amend(move, move.dueAt(), chain);
    }
    if (moves.settings.keeping().keeps() || chain.split() != null) {
      moves.changes.addKey(new LocationRecord(move.to(), move.placedAt()).encode(origin));
    }
  }

  private ItemChain split(String origin, ItemChain chain, long position, SplitRequest request) {
    if (request.isWait()) {
      return chain.with(new ItemChain.Wait(position, request.until()));
    }
    List<FollowUp> parts = request.parts();
    if (!parts.isEmpty()) {
      joins.put(
          JoinRecord.hash(origin, position),
          new JoinRecord(++memory.chains.lastJoin, parts.size(), 0, 0));
    }
    for (int i = 0; i < parts.size(); i++) {
      send(
          parts.get(i),
          origin,
          new ItemChain.Part(memory.key().bits(), position, i, request.requireSuccess()));
    }
    int step = chain.step() + 1;
    List<String> earlier = chain.split() == null ? List.of() : chain.split().queues();
    List<String> queues =
        Stream.concat(earlier.stream(), parts.stream().map(part -> part.target().queue()))
            .distinct()
            .toList();
    return chain
        .with(
            new ItemChain.Split(
                step,
                request.memo(),
                position,
                parts.size(),
                0,
                0,
                queues,
                request.requireSuccess(),
                request.gather(),
                PartTargets.of(
                    position, parts.stream().map(part -> part.anchor().bits()).toList())))
        .plus(new ItemChain.Event(ItemChain.Event.SPLIT, moves.now, step, "", parts.size()));
  }

  private void send(FollowUp item, String origin, ItemChain.@Nullable Part part) {
    ItemChain.Parent parent = new ItemChain.Parent(moves.settings.queue(), origin);
    long from = Math.max(moves.now, item.item().enqueueAt());
    writer.send(
        item.anchor().bits(),
        item.outgoing(parent, part),
        Math.min(from + moves.settings.expireMicros(), ChainWriter.NO_EXPIRY));
  }

  private void end(Departure departure, String origin, ItemChain chain, ItemChain.Ending ending) {
    ItemExtra extra = departure.extra();
    String error = departure.error.isEmpty() ? extra.error() : departure.error;
    // A dead letter has reported its end in the queue in which it died.
    boolean isDeadLetter =
        !extra.death().equals(ItemExtra.Death.NONE) || !extra.redrivenTo().isEmpty();
    if (chain.parent() != null && chain.part() != null && !isDeadLetter) {
      writer.report(chain, origin, ending, ending.isCompleted() ? "" : error);
    }
    departure.then.forEach(item -> send(item, origin, null));
    Move move = departure.move;
    if (move == null) {
      return;
    }
    if (ChainRows.isKept(move.dueAt())) {
      amend(move, keptAt(origin), chain.with(ending));
      writer.kept(move.to());
      return;
    }
    if (!chain.equals(extra.chain())) {
      amend(move, move.dueAt(), chain);
    }
    if (move.dueAt() == ItemHead.NEVER && moves.settings.keeping().keeps()) {
      ItemExtra kept = new ItemExtra(extra.headers(), origin, error, ItemExtra.Death.NONE);
      deadLettered.put(
          move.from(),
          new KeptCopy(
              departure.head,
              kept.with(extra.flow()).with(extra.alias()).with(chain.with(ending))));
    }
  }

  private static long keptAt(String origin) {
    return ChainRows.kept(ItemId.parse(origin).position());
  }

  private void amend(Move move, long dueAt, ItemChain chain) {
    ItemExtra noted = requireNonNull(move.noted()).with(chain);
    moves.changes.amend(
        new Move(
            move.from(),
            move.to(),
            move.placedAt(),
            dueAt,
            move.attempts(),
            move.sourceId(),
            move.expireAt(),
            noted));
  }

  /// The row of a dead-lettered item goes to the dead-letter queue, so a copy is kept. The copy has
  /// no payload, because one turn may dead-letter thousands of large items.
  private void keepDeadLettered() {
    List<ItemHead> heads = deadLettered.values().stream().map(KeptCopy::head).toList();
    for (List<ItemHead> page : Heads.pages(heads, PAGE_BYTES)) {
      moves.budget.reserve(MemoryPool.costOf(page));
      for (StoredItem row : reader.store().items(reader.opened(), Heads.positions(page))) {
        keep(requireNonNull(deadLettered.get(row.position())), row.content());
        moves.budget.release(MemoryPool.costOf(row.content().payload().length));
      }
    }
  }

  private void keep(KeptCopy copy, ItemContent content) {
    ItemContent empty =
        new ItemContent(content.kind(), content.reference(), content.encoding(), new byte[0]);
    ItemHead head = copy.head();
    long dueAt = keptAt(copy.extra().origin());
    writer.kept(
        writer
            .insert(
                dueAt, empty.with(copy.extra()), head.createdAt(), head.expireAt(), head.attempts())
            .position());
  }
}
