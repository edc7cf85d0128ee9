package io.querator.service.join;

import static java.util.Objects.requireNonNull;

import io.querator.queue.budget.Reservation;
import io.querator.queue.chain.ChainReader;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the open parts of joins, wherever they are in the cluster. It runs on the owner of the
/// joins' partition. An instance is used by one thread, for one search.
///
/// Each pass follows the way of a part: the outgoing rows, the target queues with their unsent
/// reports, the results, and the dead-letter queues. A part can still be missed while it moves
/// backwards, for example in a redrive, so it counts as missing only after several passes. The
/// first pass reads only about as many rows as there are parts, which is usually enough.
public final class JoinSurvey {
  private static final int PASSES = 3;
  private static final int SPARE_ROWS = 2_000;

  /// How far the clock of another database may be behind, in the first pass and in later ones.
  private static final long USUAL_SKEW_MICROS = 2_000_000;

  private static final long SKEW_MICROS_MAX = 600_000_000;

  private final Queues queues;
  private final JoinWatch watch;
  private final PartitionSlot slot;
  private final ChainReader reader;
  private final Reservation memory;
  private final long deadline;
  private final Map<JoinAddress, Search> searches = new LinkedHashMap<>();

  /// Whether the current pass has examined everything.
  private boolean complete;

  /// @param open the parts without a result, in the order of their numbers
  public record Result(OpenJoin join, ChainReader.Progress progress, List<SeenPart> open) {}

  private static final class Search {
    private final OpenJoin join;
    private final BitSet ended = new BitSet();
    private final Map<Integer, SeenPart> seen = new HashMap<>();

    /// Null if the join no longer exists.
    private ChainReader.@Nullable Progress progress;

    private Search(OpenJoin join) {
      this.join = join;
    }

    private IntStream open() {
      return IntStream.range(0, join.split().total()).filter(part -> !ended.get(part));
    }

    private boolean lacksParts() {
      return progress != null && !open().allMatch(seen::containsKey);
    }
  }

  JoinSurvey(
      Queues queues,
      JoinWatch watch,
      PartitionSlot slot,
      ChainReader reader,
      Reservation memory,
      long deadline) {
    this.queues = queues;
    this.watch = watch;
    this.slot = slot;
    this.reader = reader;
    this.memory = memory;
    this.deadline = deadline;
  }

  /// Returns the results for the joins that still exist. Blocks until about the deadline at most.
  ///
  /// @throws StorageException if the storage of the joins is unavailable
  public List<Result> of(List<OpenJoin> joins) {
    joins.forEach(join -> searches.put(join.address(), new Search(join)));
    searches.values().forEach(this::readProgress);
    for (int pass = 0; pass < PASSES && !lacking().isEmpty(); pass++) {
      pass(pass == 0);
    }
    return searches.values().stream()
        .filter(one -> one.progress != null)
        .map(this::result)
        .toList();
  }

  private List<Search> lacking() {
    return searches.values().stream().filter(Search::lacksParts).toList();
  }

  private void readProgress(Search search) {
    search.progress =
        reader.progress(search.join.item().origin(), search.join.split()).orElse(null);
    if (search.progress != null) {
      search.progress.ended().forEach(search.ended::set);
    }
  }

  private void pass(boolean quick) {
    complete = true;
    Set<ServedQueue> targets = targets();
    ask(slot, PartSearch.Scope.OUTGOING, quick);
    targets.forEach(
        queue -> queue.partitions().forEach(one -> ask(one, PartSearch.Scope.ITEMS, quick)));
    lacking().forEach(this::readProgress);
    if (lacking().stream().anyMatch(one -> one.join.split().requireSuccess())) {
      deadQueues(targets)
          .forEach(queue ->
              queue.partitions().forEach(one -> ask(one, PartSearch.Scope.DEAD_LETTERS, quick)));
    }
    // The join of a cancelled item records no more results, so only the kept parts have them.
    if (lacking().stream().anyMatch(one -> one.join.cancelled())) {
      targets.stream()
          .filter(queue -> queue.settings().keeping().keeps())
          .forEach(
              queue -> queue.partitions().forEach(one -> ask(one, PartSearch.Scope.KEPT, quick)));
    }
  }

  private Set<ServedQueue> targets() {
    Set<ServedQueue> targets = new LinkedHashSet<>();
    for (Search search : lacking()) {
      targets.addAll(search.join.targets(queues).values());
      if (search.join.split().targets().anchors().isEmpty()) {
        // The split was stored without its queues. The search may end before it has seen all.
        Stream.ofNullable(queues.find(slot.queue())).forEach(targets::add);
        targets.addAll(queues.all());
      }
    }
    return targets;
  }

  /// A part that dies before it is sent goes to its parent's dead-letter queue.
  private Set<ServedQueue> deadQueues(Set<ServedQueue> targets) {
    Set<ServedQueue> found = new LinkedHashSet<>();
    for (ServedQueue source :
        Stream.concat(targets.stream(), Stream.ofNullable(queues.find(slot.queue()))).toList()) {
      ServedQueue next = queues.find(source.settings().deadQueue());
      while (next != null && found.add(next)) {
        next = queues.find(next.settings().deadQueue());
      }
    }
    return found;
  }

  /// Partitions are asked one after the other, because they share one reservation of memory.
  private void ask(PartitionSlot where, PartSearch.Scope scope, boolean quick) {
    List<OpenJoin> joins = lacking().stream().map(one -> one.join).toList();
    if (joins.isEmpty()) {
      return;
    }
    long since = joins.stream().mapToLong(OpenJoin::since).min().orElseThrow();
    int parts = joins.stream().mapToInt(join -> join.split().total()).sum();
    PartSearch search =
        new PartSearch(
            scope,
            joins.stream().map(OpenJoin::address).toList(),
            since - (quick ? USUAL_SKEW_MICROS : SKEW_MICROS_MAX),
            quick ? parts + SPARE_ROWS : Integer.MAX_VALUE);
    PartSearch.Found found = watch.search(where, search, memory, deadline);
    complete &= found.complete();
    found
        .parts()
        .forEach(part -> requireNonNull(searches.get(part.parent())).seen.put(part.number(), part));
  }

  private Result result(Search search) {
    OpenJoin join = search.join;
    List<Long> anchors = join.split().targets().ofParts(join.split().total());
    Map<Long, String> names = new HashMap<>();
    PartState notFound =
        join.waits() ? PartState.MISSING : join.cancelled() ? PartState.CANCELLED : PartState.GONE;
    search
        .open()
        .filter(part -> !search.seen.containsKey(part))
        .forEach(part -> {
          String queue =
              anchors.isEmpty()
                  ? ""
                  : names.computeIfAbsent(
                      anchors.get(part), anchor -> join.queueName(anchor, queues));
          search.seen.put(
              part,
              SeenPart.absent(
                  join.address(), part, queue, complete ? notFound : PartState.UNKNOWN));
        });
    return new Result(
        join, requireNonNull(search.progress), search.open().mapToObj(search.seen::get).toList());
  }
}
