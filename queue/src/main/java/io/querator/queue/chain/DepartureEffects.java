package io.querator.queue.chain;

import static java.util.Objects.requireNonNull;

import io.querator.queue.FollowUp;
import io.querator.queue.ItemId;
import io.querator.queue.SplitRequest;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.Micros;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.JobRuns;
import io.querator.storage.item.Move;
import io.querator.storage.item.PartQueues;
import io.querator.storage.item.PartTargets;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.JoinRecord;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.LocationRecord;
import io.querator.storage.state.redrive.JobHistory;
import io.querator.storage.state.redrive.KeptJoinRecord;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes what follows from the [Departure]s of a turn: the history and location of each item, its
/// kept row, its follow-ups or parts, the report to its parent, and the job of its failure handler.
/// Owned by the partition loop.
final class DepartureEffects {
  private static final int FAILURE_CHARACTERS_MAX = 500;

  /// Failed items are read in pages of this size.
  private static final long PAGE_BYTES = 4 << 20;

  private final TurnContext turn;
  private final PartitionMemory memory;
  private final ChainWriter writer;
  private final Joins joins;

  private final HandlerJobs handlers;
  private final LocalParts local;

  /// By their old positions, the failed items whose endings depend on their stored rows.
  private final TreeMap<Long, Ended> unread = new TreeMap<>();

  /// @param error the item's last error
  private record Ended(Departure departure, String origin, ItemChain chain, String error) {
    ItemChain.Ending ending() {
      return requireNonNull(departure.ending);
    }
  }

  DepartureEffects(TurnContext turn, Joins joins, HandlerJobs handlers, LocalParts local) {
    this.local = local;
    this.handlers = handlers;
    this.turn = turn;
    this.joins = joins;
    memory = turn.memory();
    writer = new ChainWriter(turn);
  }

  /// Blocks if an item with a join has ended, or an item was dead-lettered or may have a handler.
  void write(Collection<Departure> departures) {
    if (departures.isEmpty()) {
      return;
    }
    joins.prefetch(
        departures.stream()
            .filter(Departure::leavesJoin)
            .map(one -> Joins.of(one.extra()))
            .filter(Objects::nonNull));
    departures.forEach(this::write);
    endUnread();
  }

  private void write(Departure departure) {
    ItemExtra before = departure.extra();
    memory.chains.suspended.remove(departure.head, before.chain());
    String origin = departure.origin(memory.key());
    if (!before.origin().isEmpty()) {
      turn.changes().removeKey(LocationRecord.hash(origin, departure.head.position()));
    }
    ItemChain chain = departure.leavesJoin() ? leaveJoin(departure) : before.chain();
    // A handler's job depends on its failed job's checkpoints, so it is resumed like a job that has
    // its own.
    if (departure.endsWithCheckpoints
        || (chain.readsFailedJob() && departure.leavesKeptCopy(turn.settings()))) {
      chain = chain.withCheckpoints();
    }
    if (departure.failure != null) {
      chain =
          chain.plus(
              new ItemChain.Failure(
                  departure.head.attempts(),
                  new JobHistory(chain).next(turn.now()),
                  shortened(departure.failure)));
    }
    if (departure.ending == null) {
      stay(departure, origin, chain);
    } else {
      if (!departure.ending.isCompleted() && !departure.isLastRow(turn.settings())) {
        chain = new JobHistory(chain).died(turn.now(), departure.ending.reason(), memory.key());
      }
      end(departure, origin, chain, departure.ending);
    }
  }

  private static String shortened(String error) {
    return error.codePointCount(0, error.length()) <= FAILURE_CHARACTERS_MAX
        ? error
        : error.substring(0, error.offsetByCodePoints(0, FAILURE_CHARACTERS_MAX));
  }

  /// Deletes the item's join unless the item is kept, and returns its chain with the final counts.
  private ItemChain leaveJoin(Departure departure) {
    ItemExtra item = departure.extra();
    KeyHash hash = Joins.of(item);
    JoinRecord join = hash == null ? null : joins.get(hash);
    if (hash == null || join == null) {
      return item.chain();
    }
    if (departure.ending == null || departure.isLastRow(turn.settings())) {
      joins.finish(hash, turn);
    } else {
      memory.chains.recentJoins.forget(hash);
    }
    return Joins.counted(item.chain(), join);
  }

  private void stay(Departure departure, String origin, ItemChain before) {
    Move move = requireNonNull(departure.move);
    memory.cancels.tombstones.sweepAgainFor(departure.extra());
    ItemChain chain =
        departure.split == null ? before : split(origin, before, move.to(), departure);
    memory.chains.suspended.add(departure.head.after(move), chain);
    if (!chain.equals(departure.extra().chain())) {
      amend(move, move.dueAt(), chain);
    }
    if (turn.settings().keeping().keeps() || chain.split() != null || chain.lastWait() != null) {
      turn.changes().addKey(new LocationRecord(move.to(), move.placedAt()).encode(origin));
    }
  }

  private ItemChain split(String origin, ItemChain chain, long position, Departure departure) {
    SplitRequest request = requireNonNull(departure.split);
    if (request.isWait()) {
      return chain.with(new ItemChain.Wait(position, request.until()));
    }
    if (request.requireSuccess()) {
      turn.useJobFormat();
    }
    List<FollowUp> parts = request.parts();
    List<String> ancestors = departure.extra().partOf();
    List<String> laterRuns = JobRuns.forPartsOf(departure.extra());
    if (!ancestors.isEmpty()) {
      turn.cancels().addNestedQueues(parts.stream().map(part -> part.target().queue()).toList());
    }
    if (!parts.isEmpty()) {
      joins.put(
          JoinRecord.hash(origin, position),
          new JoinRecord(++memory.chains.lastJoin, parts.size(), 0, 0));
    }
    for (int i = 0; i < parts.size(); i++) {
      ItemChain.Part part =
          new ItemChain.Part(
              memory.key().bits(), position, i, request.requireSuccess(), ancestors, laterRuns);
      if (local.accepts(parts.get(i))) {
        local.add(parts.get(i).local(turn.settings().queue(), origin, departure.extra(), part));
      } else {
        send(parts.get(i), origin, departure.extra(), part);
      }
    }
    int step = chain.step() + 1;
    // The list starts again if it is incomplete or too long.
    boolean isListed = !chain.partQueues().contains(PartQueues.ANY);
    List<String> earlier = chain.split() == null || !isListed ? List.of() : chain.split().queues();
    List<String> queues =
        Stream.concat(earlier.stream(), parts.stream().map(part -> part.target().queue()))
            .distinct()
            .toList();
    ItemChain after =
        (isListed ? chain : chain.rememberingPartQueues())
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
                        position, parts.stream().map(part -> part.anchor().bits()).toList())));
    return new JobHistory(after).split(turn.now(), parts.size());
  }

  private void send(FollowUp item, String origin, ItemExtra job, ItemChain.@Nullable Part part) {
    long from = Math.max(turn.now(), item.item().enqueueAt());
    writer.send(
        item.anchor().bits(),
        item.outgoing(turn.settings().queue(), origin, job, part),
        Math.min(from + turn.settings().expireMicros(), ChainWriter.NO_EXPIRY));
  }

  private void end(Departure departure, String origin, ItemChain chain, ItemChain.Ending ending) {
    ItemExtra extra = departure.extra();
    String error = departure.error.isEmpty() ? lastError(extra, chain, ending) : departure.error;
    if (chain.parent() != null && chain.part() != null && reports(departure, chain.part())) {
      report(extra, chain, origin, ending, error);
    }
    departure.then.forEach(item -> send(item, origin, extra, null));
    Move move = departure.move;
    if (move == null) {
      return;
    }
    Ended ended = new Ended(departure, origin, chain, error);
    if (departure.leavesKeptCopy(turn.settings()) || handlers.mayHandle(chain, ending)) {
      unread.put(move.from(), ended);
    } else if (ChainRows.isKept(move.dueAt())) {
      keep(ended, chain);
    } else if (!chain.equals(extra.chain())) {
      amend(move, move.dueAt(), chain);
    }
  }

  /// If a job dies while it waits after an expired lease, its row has the error of an earlier
  /// attempt. The dead letter keeps that error, because redrives select by it.
  private static String lastError(ItemExtra job, ItemChain chain, ItemChain.Ending ending) {
    boolean isOutdated =
        !ending.isCompleted()
            && !job.error().isEmpty()
            && job.death().equals(ItemExtra.Death.NONE)
            && !chain.failures().isEmpty()
            && chain.failures().getLast().error().equals(ItemChain.Failure.LEASE_EXPIRED);
    return isOutdated ? ItemChain.Failure.LEASE_EXPIRED : job.error();
  }

  private void endUnread() {
    List<ItemHead> heads = unread.values().stream().map(one -> one.departure().head).toList();
    for (List<ItemHead> page : Heads.pages(heads, PAGE_BYTES)) {
      turn.budget().reserve(MemoryPool.costOf(page));
      for (StoredItem row :
          turn.rows().withContents(page.stream().map(StoredItem::withoutContent).toList())) {
        end(requireNonNull(unread.get(row.position())), row.content());
      }
    }
  }

  private void end(Ended job, ItemContent content) {
    ItemChain.FailedJob failure =
        new ItemChain.FailedJob(
            content.kind(),
            job.ending().reason(),
            job.error(),
            job.chain().hadCheckpoints(),
            job.chain().undoneRuns());
    Optional<ItemChain.Handler> handler =
        handlers.mayHandle(job.chain(), job.ending())
            ? handlers.add(content, job.origin(), failure)
            : Optional.empty();
    ItemChain chain = handler.map(job.chain()::with).orElse(job.chain());
    long kept =
        job.departure().leavesKeptCopy(turn.settings())
            ? keepCopy(job, chain, content)
            : keep(job, chain);
    if (handler.isPresent()) {
      new RetainedJobs(turn).retain(kept);
    } else {
      turn.budget().release(MemoryPool.costOf(content.payload().length));
    }
  }

  /// Finishes the move of a job among the kept rows, and returns its position there. This replaces
  /// [ChainTurn#KEPT_PLACEHOLDER]. A job without a stored origin has never moved, so its first id
  /// has the position that it leaves now.
  private long keep(Ended job, ItemChain chain) {
    Departure departure = job.departure();
    Move move = requireNonNull(departure.move);
    long dueAt =
        departure.extra().origin().isEmpty()
            ? ChainRows.kept(departure.head.position())
            : keptAt(job.origin());
    ItemExtra noted = requireNonNull(move.noted()).with(chain.with(job.ending()));
    boolean hasNewError = !job.error().equals(departure.extra().error());
    turn.changes()
        .amend(
            move.with(dueAt, hasNewError ? noted.withError(job.error()) : noted)
                .withStored(departure.storedExtra));
    kept(move.to(), job.origin(), chain);
    memory.chains.tenants.add(
        move.to(),
        move.placedAt(),
        departure.extra().with(chain.with(job.ending())),
        turn.changes());
    return move.to();
  }

  /// The row of a dead-lettered item goes to the dead-letter queue, so a copy is kept. The copy has
  /// no payload, because one turn may dead-letter thousands of large items.
  ///
  /// @return the position of the copy
  private long keepCopy(Ended job, ItemChain chain, ItemContent content) {
    ItemHead head = job.departure().head;
    ItemExtra extra = job.departure().extra();
    if (!chain.equals(extra.chain())) {
      amend(requireNonNull(job.departure().move), ItemHead.NEVER, chain);
    }
    if (chain.hasProgress() && extra.death().equals(ItemExtra.Death.NONE)) {
      pinForResume(extra.flow());
    }
    ItemExtra copy =
        new ItemExtra(extra.headers(), job.origin(), job.error(), ItemExtra.Death.NONE)
            .with(extra.flow())
            .with(extra.alias())
            .with(chain.with(job.ending()));
    ItemContent empty =
        new ItemContent(content.kind(), content.reference(), content.encoding(), new byte[0]);
    ItemHead row =
        writer.insert(
            keptAt(job.origin()),
            empty.with(copy),
            head.createdAt(),
            head.expireAt(),
            head.attempts());
    kept(row.position(), job.origin(), chain);
    memory.chains.tenants.add(row.position(), row.placedAt(), copy, turn.changes());
    return row.position();
  }

  /// A job can only be resumed in the partition that has its progress, and only a partition that
  /// has its tenant or group can run it. They therefore stay here for as long as the progress is
  /// kept, even if the partition count changes.
  private void pinForResume(ItemFlow flow) {
    long until = turn.now() + memory.clockOffset + Micros.of(turn.settings().keeping().keep());
    turn.pin(flow.subqueue(), 0, until);
  }

  /// Whether the end of a part is reported to its join. A part that is not required has reported
  /// before it became a dead letter.
  private static boolean reports(Departure departure, ItemChain.Part part) {
    ItemExtra extra = departure.extra();
    // A required part that moves to another queue can still run, and reports after that.
    return part.required()
        ? departure.move == null || ChainRows.isKept(departure.move.dueAt())
        : extra.death().equals(ItemExtra.Death.NONE) && extra.redrivenTo().isEmpty();
  }

  /// A dead letter that leaves its queue without a redrive has failed for the reason of its death,
  /// even if a consumer of that queue has completed it.
  private void report(
      ItemExtra part, ItemChain chain, String origin, ItemChain.Ending ending, String error) {
    if (part.death().equals(ItemExtra.Death.NONE) || ending.equals(ItemChain.Ending.CANCELLED)) {
      report(chain, origin, ending, ending.isCompleted() ? "" : error);
    } else {
      report(chain, origin, ItemChain.Ending.failed(part.death().reason()), part.error());
    }
  }

  private void report(ItemChain chain, String origin, ItemChain.Ending ending, String error) {
    if (local.acceptsReportOf(requireNonNull(chain.part()))) {
      local.add(writer.reportOf(chain, origin, ending, error));
    } else {
      writer.report(chain, origin, ending, error);
    }
  }

  /// Records that a job gets a kept row, with which the results of its parts stay.
  private void kept(long position, String origin, ItemChain chain) {
    writer.kept(position);
    KeyHash join = chain.split() == null ? null : JoinRecord.hash(origin, chain.split().join());
    if (join != null && joins.get(join) != null) {
      turn.changes().addKey(new KeptJoinRecord(position, join).encode());
    }
  }

  private static long keptAt(String origin) {
    return ChainRows.kept(ItemId.parse(origin).position());
  }

  private void amend(Move move, long dueAt, ItemChain chain) {
    ItemExtra noted = requireNonNull(move.noted()).with(chain);
    turn.changes().amend(move.with(dueAt, noted));
  }
}
