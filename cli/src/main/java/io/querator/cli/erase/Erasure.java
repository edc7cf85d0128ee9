package io.querator.cli.erase;

import io.querator.cli.shell.Words;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Deletes or counts the jobs of one tenant, in rounds until a round finds none. An instance is
/// used once.
///
/// A job can move behind a search, or be on its way between two queues. So the tenant's deliveries
/// are paused, outgoing items must leave before each further round, and neither the first round nor
/// one that ran before a pause can be the last.
///
/// A job without a tenant counts as the tenant's if its `ancestor_tenant` says so. Most jobs are
/// deleted as they are found. Jobs with parts, the *parents*, need an order:
///
/// - A part that is stored without `ancestor_tenant` is found only through its parent. So a parent
///   that has ended is deleted last, and an interrupted erasure can be repeated.
/// - Deleting the last open part of a waiting parent would let that parent run. So a parent that
///   has not ended is deleted before its open parts.
///
/// The job of such a part's failure handler and a subscription's copy of it have the part's payload
/// and no tenant either. So a part that may have such jobs is a parent too.
final class Erasure {
  private static final int ROUNDS_MAX = 5;

  /// The tenant's further parents are left to the next round.
  private static final int ROUND_PARENTS_MAX = 100_000;

  /// Includes the parts that are parents. Each takes about 500 bytes of memory.
  private static final int PARENTS_MAX = 200_000;

  private static final int ITEMS_PER_NOTE = 10_000;

  /// In [JobRow#partQueues], this means that there may be further queues.
  private static final String ANY_QUEUE = "~";

  /// Allows for clocks that differ.
  private static final Duration MARGIN = Duration.ofMinutes(10);

  private final NamespaceJobs jobs;
  private final QueueProgress progress;
  private final TenantPauses pauses;
  private final String tenant;
  private final boolean onlyCounts;
  private final ErasureReport report = new ErasureReport();

  /// The parents of the current round.
  private final Set<JobRow> parents = new LinkedHashSet<>();

  /// The origins of the parents that the current round leaves in place, with their open parts.
  private final Set<String> held = new HashSet<>();

  /// How many pages of jobs have been found, including those that were gone when they were deleted.
  private long finds;

  private int roundParentsMax = ROUND_PARENTS_MAX;
  private boolean hasMoreParents;

  /// Whether the current round has found more than [#PARENTS_MAX] parents.
  private boolean isFull;

  Erasure(
      NamespaceJobs jobs,
      QueueProgress progress,
      TenantPauses pauses,
      String tenant,
      boolean onlyCounts) {
    this.jobs = jobs;
    this.progress = progress;
    this.pauses = pauses;
    this.tenant = tenant;
    this.onlyCounts = onlyCounts;
  }

  ErasureReport run() {
    var _ = pauseFurther();
    round();
    if (onlyCounts && (hasMoreParents || isFull)) {
      report.markAsLowerBound();
    }
    // A count needs a further round only to confirm that there is nothing.
    for (int rounds = 1; !onlyCounts || finds == 0; rounds += hasMoreParents ? 0 : 1) {
      if (rounds == ROUNDS_MAX) {
        report.left("jobs of the tenant keep arriving; stop its producers, and run this again");
        break;
      }
      Set<String> sending = jobs.awaitOutgoing();
      long before = finds;
      round();
      if (!pauseFurther() && finds == before && !(isFull && hasMoreParents)) {
        sending.forEach(queue ->
            report.left(
                "the follow-ups, parts and copies that have not left %s, which may belong to the tenant; querator explain %s says why; run this again when they have left"
                    .formatted(queue, queue)));
        break;
      }
    }
    return report;
  }

  /// @return whether the tenant has been paused in a further queue
  private boolean pauseFurther() {
    if (onlyCounts) {
      return false;
    }
    jobs.refresh();
    return pauses.extend(jobs, report);
  }

  private void round() {
    parents.clear();
    held.clear();
    isFull = false;
    hasMoreParents = false;
    report.forgetFailures();
    Set<String> withOpenParts = new TreeSet<>();
    progress.forEach(
        "searched",
        jobs.names(),
        queue ->
            eraseFrom(
                queue,
                tenant,
                Duration.ZERO,
                row -> {
                  if (row.hasParts() && parents.size() < roundParentsMax) {
                    parents.add(row);
                    return false;
                  }
                  hasMoreParents |= row.hasParts();
                  if (row.isOpenPart()) {
                    withOpenParts.add(queue);
                  }
                  return onlyCounts || !(row.hasParts() || row.isOpenPart());
                }));
    if (!eraseFamilies()) {
      hasMoreParents =
          false; // Another round would not get further, so it counts towards the limit.
    } else if (!hasMoreParents && !onlyCounts) {
      withOpenParts.forEach(queue ->
          eraseFrom(
              queue,
              tenant,
              Duration.ZERO,
              row -> !row.hasParts() && !held.contains(row.parent())));
    }
  }

  /// Erases the parents, and those of their parts that have no tenant.
  ///
  /// @return false after a failure
  private boolean eraseFamilies() {
    if (parents.isEmpty()) {
      return true;
    }
    long began = System.nanoTime();
    int ofTenant = parents.size();
    boolean isWhole = eraseParts(Duration.ZERO, row -> onlyCounts || !row.isOpen());
    if (onlyCounts) {
      eraseInOrder(List.copyOf(parents));
      holdUnreachable();
      return true;
    }
    if (isFull && ofTenant > 1) {
      roundParentsMax = Math.ceilDiv(ofTenant, 4);
      hasMoreParents = true;
      return true;
    }
    if (isFull) {
      report.failed(
          "more than "
              + PARENTS_MAX
              + " parts of one job have parts or copies; delete some of them first");
    }
    // This must precede the last search, which then finds the parts that have just arrived.
    holdUnreachable();
    List<JobRow> open = new Families(parents).topDown().stream().filter(JobRow::isOpen).toList();
    if (!isWhole || !eraseInOrder(open)) {
      report.failed(
          "the jobs that have parts stay, so that another run can still find their parts");
      return false;
    }

    for (int pass = 0; pass < ROUNDS_MAX; pass++) {
      long before = finds;
      if (!eraseParts(MARGIN.plusNanos(System.nanoTime() - began), _ -> true)) {
        if (!open.isEmpty()) {
          report.left(
              "parts without a tenant may remain of jobs that were erased before they ended");
        }
        return false;
      }
      if (finds == before) {
        break;
      }
    }
    Set<JobRow> erased = Set.copyOf(open);
    return eraseInOrder(
        new Families(parents)
            .topDown().reversed().stream().filter(row -> !erased.contains(row)).toList());
  }

  /// Takes the families out of this round that may have parts which no search finds. Their parents
  /// are the only sign of those parts, so without them the next run would report success.
  private void holdUnreachable() {
    jobs.refresh();
    Set<String> outside =
        parents.stream()
            .flatMap(row -> row.partQueues().stream())
            .distinct()
            .filter(queue -> !queue.equals(ANY_QUEUE) && !jobs.has(queue) && jobs.exists(queue))
            .collect(Collectors.toCollection(TreeSet::new));
    Families families = new Families(parents);
    Set<String> roots = new HashSet<>();
    for (JobRow row : parents) {
      for (String queue : row.partQueues()) {
        if (outside.contains(queue)) {
          roots.add(families.root(row));
          report.failed(
              "parts in %s stay, because that queue is in another namespace or hidden from this key; their parents in %s stay until you delete them or use a key that sees the parts"
                  .formatted(queue, row.queue()));
        }
      }
      if (jobs.overview(row.queue()).getOutgoing() > 0) {
        roots.add(families.root(row));
        report.failed(
            "jobs with parts in %s stay, because that queue has outgoing items that may be their parts; run this again when those have left"
                .formatted(row.queue()));
      }
    }
    parents.stream()
        .filter(row -> roots.contains(families.root(row)))
        .forEach(row -> held.add(row.origin()));
    parents.removeIf(row -> held.contains(row.origin()));
  }

  /// Searches for the jobs that came from the parents, level by level. Each becomes a parent if
  /// further jobs may have come from it, and is otherwise erased if it is `due`.
  ///
  /// @return whether every search and delete has succeeded, and all parents have fitted
  private boolean eraseParts(Duration endedWithin, Predicate<JobRow> due) {
    Set<String> failed = new HashSet<>();
    List<JobRow> level = List.copyOf(parents);
    while (!level.isEmpty() && !isFull) {
      Set<String> origins = level.stream().map(JobRow::origin).collect(Collectors.toSet());
      List<JobRow> next = new ArrayList<>();
      Predicate<JobRow> isErased =
          row -> origins.contains(row.parent()) && isLeaf(row, next) && due.test(row);
      progress.forEach(
          "searched for parts in",
          queuesToSearch(level),
          queue -> {
            if (!eraseFrom(queue, "", endedWithin, isErased)) {
              failed.add(queue);
            }
          });
      level = next;
    }
    return failed.isEmpty() && !isFull;
  }

  /// Whether a job that came from a parent can be erased by itself. If it is a new parent instead,
  /// it is added to `newParents`.
  private boolean isLeaf(JobRow row, List<JobRow> newParents) {
    if (!row.tenant().isEmpty()) {
      if (row.isPart() && !row.tenant().equals(tenant)) {
        report.left("parts in " + row.queue() + " stay, because they belong to another tenant");
      }
      return false;
    }
    boolean mayHaveCopies =
        jobs.subscribers(row.queue()).stream().anyMatch(jobs::has)
            && row.kind() == JobRow.Kind.KEPT;
    if (!mayHaveCopies && !row.hasParts() && row.handlerQueue().isEmpty()) {
      return true;
    }
    if (parents.size() == PARENTS_MAX) {
      isFull |= !parents.contains(row);
    } else if (parents.add(row)) {
      newParents.add(row);
    }
    return false;
  }

  /// Returns the queues of the namespace that can hold jobs without a tenant that came from `rows`.
  /// A part or copy that cannot be delivered goes to the dead-letter queue of its sender.
  private Set<String> queuesToSearch(List<JobRow> rows) {
    Set<String> named = new TreeSet<>();
    for (JobRow row : rows) {
      named.addAll(row.partQueues());
      // Copies and the jobs of failure handlers inherit a tenant.
      if (row.tenant().isEmpty()) {
        named.add(row.handlerQueue());
        named.addAll(jobs.subscribers(row.queue()));
      }
    }
    if (named.contains(ANY_QUEUE)) {
      named.addAll(jobs.names());
      report.unchecked(
          "parts in other namespaces, because some jobs have not recorded all queues of their parts");
    }
    Stream<String> deadQueues =
        Stream.concat(named.stream(), rows.stream().map(JobRow::queue))
            .filter(jobs::has)
            .map(queue -> jobs.overview(queue).getDeadQueue());
    return Stream.concat(named.stream(), deadQueues)
        .filter(jobs::has)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /// Stops at the first failure, and returns false then.
  private boolean eraseInOrder(List<JobRow> rows) {
    for (int from = 0, to = 0; from < rows.size(); from = to) {
      String queue = rows.get(from).queue();
      int end = Math.min(rows.size(), from + NamespaceJobs.PAGE_ITEMS);
      while (to < end && rows.get(to).queue().equals(queue)) {
        to++;
      }
      List<JobRow> page = rows.subList(from, to);
      if (!report.attempt(queue, () -> erase(queue, page))) {
        return false;
      }
    }
    return true;
  }

  /// Searches a queue, and erases the rows that `isErased` selects.
  ///
  /// @return false if a call has failed
  private boolean eraseFrom(
      String queue, String ofTenant, Duration endedWithin, Predicate<JobRow> isErased) {
    return report.attempt(
        queue,
        () ->
            jobs.search(
                queue,
                ofTenant,
                endedWithin,
                page -> erase(queue, page.stream().filter(isErased).toList())));
  }

  private void erase(String queue, List<JobRow> rows) {
    pauses.checkNotStopped();
    if (rows.isEmpty()) {
      return;
    }
    long before = report.items();
    boolean isFirst = !report.hasItemsOf(queue);
    (onlyCounts ? rows : jobs.delete(queue, rows)).forEach(report::add);
    finds++;
    if (!onlyCounts && (isFirst || report.items() / ITEMS_PER_NOTE > before / ITEMS_PER_NOTE)) {
      progress
          .notes()
          .accept("erasing in " + queue + "; " + Words.count(report.items(), "item") + " so far");
    }
  }
}
