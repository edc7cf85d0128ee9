package io.querator.service.join;

import io.querator.queue.InspectCommand;
import io.querator.queue.Partition;
import io.querator.queue.PartitionStats;
import io.querator.queue.budget.MemoryPool;
import io.querator.service.QueuePartition;
import io.querator.service.ServedQueue;
import io.querator.service.browse.HeadPages;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ErrorCause;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.RowState;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.PartReport;
import io.querator.storage.state.redrive.RedriveNotice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Executes one [PartSearch] in a partition that this node owns. Used by one thread.
///
/// No index leads from a join to its parts, because every part would have to pay for it. The scan
/// reads the metadata of the rows that were written since the split, and no payloads.
final class PartScan {
  /// Once the errors in a result have so many characters, the others are reduced to their causes.
  private static final int ERROR_CHARACTERS_MAX = 1 << 20;

  /// The approximate size of a [SeenPart] without its error.
  private static final int PART_BYTES = 600;

  /// Reading so many items is faster than searching for the first one since the split.
  private static final int FEW_ITEMS = 1_000;

  private static final int REPORTS_MAX = 10_000;
  private static final long REPORTS_BYTES_MAX = 2 << 20;

  private final JoinWatch watch;
  private final ServedQueue queue;
  private final ExtraPages rows;
  private final Partition partition;
  private final PartitionKey key;
  private final PartSearch search;
  private final long deadline;
  private final Set<JoinAddress> joins;
  private final List<SeenPart> found = new ArrayList<>();
  private int errorCharacters;
  private boolean complete = true;

  PartScan(
      JoinWatch watch, QueuePartition where, ExtraPages rows, PartSearch search, long deadline) {
    this.watch = watch;
    this.rows = rows;
    this.search = search;
    this.deadline = deadline;
    queue = where.queue();
    key = where.slot().key();
    partition = rows.partition();
    joins = Set.copyOf(search.joins());
  }

  /// @throws StorageException if the partition or its storage is unavailable
  PartSearch.Found run() {
    HeadPages heads = new HeadPages(partition.store(), partition.opened());
    switch (search.scope()) {
      case OUTGOING -> {
        scan(heads.byDue(HeadPages.range(ChainRows.OUTGOING, ChainRows.LANES_MAX)));
        scan(heads.byDue(HeadPages.range(ItemHead.NEVER, ItemHead.NEVER)));
      }
      case ITEMS -> {
        // A partition that is still loading does not know yet whether it has ever had parts.
        rows.ask(new InspectCommand.Describe(new long[0]), deadline);
        if (partition.usesChains()) {
          scanItems(heads);
          readReports();
        }
      }
      case DEAD_LETTERS -> scanItems(heads);
      case KEPT -> scan(heads.placedSince(key, PositionRange.NOT_READY, search.since()));
      case PARENTS -> {
        long[] positions = joins.stream().mapToLong(JoinAddress::position).sorted().toArray();
        rows.read(
            partition.store().heads(partition.opened(), positions),
            ItemChain::mayHaveSplit,
            this::add);
      }
    }
    return new PartSearch.Found(found, complete);
  }

  private void scanItems(HeadPages heads) {
    scan(heads.placedSince(key, PositionRange.READY, search.since()));
    PartitionStats stats = partition.stats();
    if (stats.total() + stats.scheduled() > Math.max(FEW_ITEMS, stats.chains().kept())) {
      scan(heads.placedSince(key, PositionRange.NOT_READY, search.since()));
    } else {
      // The index of due times cannot skip old items, but it skips all kept rows.
      scan(heads.byDue(new DueRange(Due.FIRST, Subqueue.LAST)));
      scan(heads.byDue(HeadPages.range(ItemHead.REDRIVEN, ItemHead.NEVER)));
    }
  }

  private void scan(HeadPages.Source source) {
    long examined = 0;
    for (List<ItemHead> page = source.next(); !page.isEmpty(); page = source.next()) {
      if (examined >= search.rowsMax() || watch.now() >= deadline) {
        complete = false;
        return;
      }
      examined += page.size();
      List<ItemHead> candidates =
          page.stream()
              .filter(head -> head.placedAt() >= search.since())
              .filter(this::isInScope)
              .toList();
      rows.read(
          candidates,
          ItemChain::mayHavePart,
          read -> add(read.stream().filter(this::isWanted).toList()));
    }
  }

  private boolean isInScope(ItemHead head) {
    return search.scope() == PartSearch.Scope.KEPT
        ? head.isKept()
        : head.isItem() || head.state() == RowState.OUTGOING;
  }

  private boolean isWanted(ExtraPages.Row row) {
    JoinAddress parent = JoinAddress.above(row.extra().chain());
    return parent != null && joins.contains(parent);
  }

  private void add(List<ExtraPages.Row> page) {
    if (page.isEmpty()) {
      return;
    }
    long[] positions = Heads.positions(page.stream().map(ExtraPages.Row::head).toList());
    InspectCommand.Description now = rows.ask(new InspectCommand.Describe(positions), deadline);
    Map<Long, InspectCommand.LeaseState> leases =
        now.leases().stream()
            .collect(Collectors.toMap(InspectCommand.LeaseState::position, lease -> lease));
    long bytes = 0;
    for (ExtraPages.Row row : page) {
      InspectCommand.LeaseState lease = leases.get(row.head().position());
      SeenPart part = seen(new PartRow(row.head(), row.extra(), lease, now));
      bytes += PART_BYTES + 2L * part.trouble().error().length();
      found.add(part);
    }
    ExtraPages.reserve(rows.memory(), bytes);
  }

  private SeenPart seen(PartRow row) {
    ItemExtra extra = row.extra();
    ItemChain chain = extra.chain();
    PartState state = row.state();
    errorCharacters += extra.error().length();
    String error =
        errorCharacters > ERROR_CHARACTERS_MAX ? ErrorCause.of(extra.error()) : extra.error();
    String deadQueue =
        row.head().state() == RowState.DEAD ? queue.settings().deadQueue() : queue.name();
    return new SeenPart(
        JoinAddress.above(chain),
        chain.part() == null ? 0 : chain.part().number(),
        row.origin(key),
        state,
        new SeenPart.Place(row.queue(queue.name()), extra.flow().tenant(), extra.flow().group()),
        row.head().placedAt(),
        row.until(),
        row.attempts(),
        new SeenPart.Trouble(
            error, extra.death().reason(), state == PartState.DEAD ? deadQueue : ""),
        chain.split() == null ? 0 : chain.split().total(),
        state == PartState.WAITING_FOR_PARTS && watch.isBlocked(key, row.head().position()));
  }

  /// Must run after the items have been read, so that a part which ends meanwhile is not missed.
  private void readReports() {
    JoinAddress any = search.joins().getFirst();
    long lane = ChainRows.lane(ChainRows.REPORTS, any.partition().bits());
    List<ItemHead> all =
        partition.store().due(partition.opened(), new Due(lane, Long.MIN_VALUE), lane, REPORTS_MAX);
    List<ItemHead> page = Heads.first(all, REPORTS_BYTES_MAX);
    complete &= page.size() == all.size() && all.size() < REPORTS_MAX;
    if (page.isEmpty()) {
      return;
    }
    ExtraPages.reserve(rows.memory(), MemoryPool.costOf(page));
    for (StoredItem row : partition.store().items(partition.opened(), Heads.positions(page))) {
      if (RedriveNotice.is(row.content())) {
        continue;
      }
      PartReport report = PartReport.decode(row.content());
      JoinAddress parent = new JoinAddress(any.queue(), any.partition(), report.join());
      if (joins.contains(parent)) {
        found.add(SeenPart.absent(parent, report.part(), queue.name(), PartState.REPORTING));
      }
    }
  }
}
