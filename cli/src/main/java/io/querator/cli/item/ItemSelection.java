package io.querator.cli.item;

import static java.util.Objects.requireNonNullElse;

import io.querator.cli.queue.QueueList;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Format;
import io.querator.cli.shell.Listing;
import io.querator.cli.text.UsageException;
import io.querator.client.QueratorClient;
import io.querator.client.message.PartitionInfo;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import io.querator.storage.catalog.NamePattern;
import io.querator.storage.job.JobPhase;
import io.querator.storage.job.JobRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Which items of a queue `items` and `export` print.
final class ItemSelection {
  enum State {
    WAITING,
    LEASED,
    SCHEDULED,
    RETRYING,
    DEAD,
    WAITING_FOR_PARTS,
    WAITING_FOR_SIGNAL,
    SLEEPING,
    CANCELLING,
    DELAYED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";

  @Option(
      names = "--state",
      paramLabel = "STATE",
      description =
          "waiting, leased, scheduled, delayed, retrying, waiting_for_parts, waiting_for_signal, sleeping,"
              + " cancelling, or dead for the queue's items in its dead-letter queue; default: all"
              + " except dead. querator history lists completed and cancelled items")
  private @Nullable State state;

  @Option(
      names = "--kind",
      paramLabel = "TEXT",
      description = "only items of this kind; * matches any text")
  private @Nullable String kind;

  @Option(
      names = "--reference",
      paramLabel = "TEXT",
      description = "only items with this reference; * matches any text")
  private @Nullable String reference;

  @Option(names = "--alias", paramLabel = "NAME", description = "only items with this alias")
  private @Nullable String alias;

  @Mixin private final GroupFilter filter = new GroupFilter();

  @Mixin private final ErrorFilter errors = new ErrorFilter();

  List<Column<QueueItem>> columns(Format format) {
    return ItemColumns.of(format, state == State.WAITING_FOR_PARTS);
  }

  /// Prints the items with the most attempts, highest first. The nodes do the sorting.
  ///
  /// @return false if the search reached its limits, so that items may be missing
  boolean printByAttempts(QueratorClient client, Listing<QueueItem> listing, int most) {
    if (state == State.DEAD) {
      throw new UsageException("dead items cannot be sorted by attempts");
    }
    StorageItemsSearchRequest.Builder search =
        StorageItemsSearchRequest.newBuilder()
            .setQueueName(queue)
            .setSort("attempts")
            .setLimit(most)
            .setKind(requireNonNullElse(kind, ""))
            .setReference(requireNonNullElse(reference, ""))
            .setTenant(filter.tenant())
            .setGroup(filter.group());
    errors.addTo(search);
    List<StorageItem> found = new ArrayList<>();
    boolean complete = true;
    for (State one :
        state == null ? List.of(State.SCHEDULED, State.WAITING, State.LEASED) : List.of(state)) {
      StorageItemsSearchResponse answer =
          client.searchItems(
              search.setState((one == State.CANCELLING ? State.LEASED : one).toString()).build());
      answer.getItemsList().forEach(item -> found.add(item.getItem()));
      // The nodes cannot apply these two filters, so a full page may have crowded out a match.
      boolean filtersHere = alias != null || one == State.CANCELLING;
      complete &= !answer.getIncomplete() && !(filtersHere && answer.getItemsCount() >= most);
    }
    // A search returns no payloads. An item that has moved since is found by its first id.
    ItemLookup lookup = new ItemLookup(client, queue);
    Comparator<StorageItem> mostFirst =
        Comparator.comparingInt(StorageItem::getAttempts).reversed();
    listing.add(
        found.stream()
            .filter(filter::matches)
            .sorted(mostFirst)
            .flatMap(
                item -> lookup.find(item.getId()).or(() -> lookup.find(item.getOrigin())).stream())
            .filter(this::matches)
            .distinct()
            .limit(most)
            .toList());
    return complete;
  }

  /// @return whether all matching items were printed
  boolean print(QueratorClient client, Listing<QueueItem> listing, long most) {
    return print(
        client,
        listing,
        most,
        new SeenJobs(),
        (_, unseen) -> page -> page.stream().filter(unseen).toList());
  }

  /// Outgoing items have no state, so an export of one state does not miss them.
  void checkOutgoing(QueratorClient client, ExportedOutgoing outgoing) {
    if (state == null) {
      outgoing.check(client, queue);
    }
  }

  /// Prints all items, and those of a group in the group's order.
  void export(
      QueratorClient client,
      Listing<QueueItem> listing,
      ExportedCheckpoints checkpoints,
      ExportedJoins joins,
      Consumer<String> notes) {
    // Refuse before anything is printed, because an import at the other end of a pipe would accept
    // the first part of the output.
    if (checkpoints.mayRefuse() || joins.mayRefuse()) {
      all(client).map(QueueItem::getItem).filter(checkpoints::includes).forEach(joins::check);
    }
    SeenJobs seen = new SeenJobs();
    print(
        client,
        listing,
        Long.MAX_VALUE,
        seen,
        (cursor, unseen) -> {
          GroupFronts fronts = new GroupFronts(cursor.restarted().only(filter), notes);
          return page -> {
            List<QueueItem> items = new ArrayList<>();
            for (QueueItem found : fronts.ordered(page)) {
              if (isExported(found) && unseen.test(found)) {
                checkpoints.count(found.getItem());
                if (checkpoints.includes(found.getItem())) {
                  joins.check(found.getItem());
                  items.add(found);
                }
              }
            }
            return items;
          };
        });
    if (seen.mayHaveRepeated()) {
      notes.accept(
          "a partition has over a million items; those that became due or were retried during the export may be in it twice");
    }
    checkpoints.report(notes);
  }

  private Stream<QueueItem> all(QueratorClient client) {
    return cursors(client).stream().flatMap(ItemCursor::remaining).filter(this::isExported);
  }

  private boolean isExported(QueueItem found) {
    String phase = found.getItem().getPhase();
    return matches(found)
        && (state == State.CANCELLING || JobPhase.named(phase).map(JobRules::export).orElse(true));
  }

  /// @param pages returns what selects the items to print from each page of a cursor. It must apply
  ///   the given filter, which accepts each matching job once
  private boolean print(
      QueratorClient client,
      Listing<QueueItem> listing,
      long most,
      SeenJobs seen,
      BiFunction<ItemCursor, Predicate<QueueItem>, UnaryOperator<List<QueueItem>>> pages) {
    int partition = 0;
    for (ItemCursor cursor : cursors(client)) {
      if (cursor.partition() != partition) {
        partition = cursor.partition();
        seen.endPartition();
      }
      UnaryOperator<List<QueueItem>> select =
          pages.apply(cursor, found -> matches(found) && seen.isFirst(found.getItem()));
      while (!cursor.atEnd()) {
        List<QueueItem> page =
            select.apply(cursor.next()).stream()
                .map(found ->
                    state == State.DEAD ? found.toBuilder().setState("dead").build() : found)
                .toList();
        long room = most - listing.rows();
        listing.add(page.stream().limit(room).toList());
        if (page.size() > room) {
          return false;
        }
      }
    }
    return true;
  }

  private List<ItemCursor> cursors(QueratorClient client) {
    QueueInfo source = QueueList.info(client, queue);
    if (state == State.DEAD) {
      if (source.getDeadQueue().isEmpty()) {
        throw new CommandFailure(
            ExitStatus.FAILED,
            queue + " has no dead queue; if it is one itself, leave --state out");
      }
      source = QueueList.info(client, source.getDeadQueue());
    }
    boolean queued = state == State.RETRYING ? hasRetryingGroups(client) : state != State.SCHEDULED;
    List<ItemCursor> cursors = new ArrayList<>();
    for (PartitionInfo partition : source.getPartitionsList()) {
      // Scheduled items come first, so that one which becomes due meanwhile is not missed.
      if (state != State.WAITING && state != State.LEASED && state != State.CANCELLING) {
        cursors.add(new ItemCursor(client, source.getQueueName(), partition.getPartition(), true));
      }
      if (queued) {
        cursors.add(new ItemCursor(client, source.getQueueName(), partition.getPartition(), false));
      }
    }
    return cursors.stream().map(cursor -> cursor.only(filter)).toList();
  }

  /// An item of a group waits for its retry among the queued items.
  private boolean hasRetryingGroups(QueratorClient client) {
    QueueOverview counts = QueueList.explained(client, queue).getFigures();
    return counts.getRetrying() > counts.getScheduled() - counts.getDelayed();
  }

  private boolean matches(QueueItem found) {
    StorageItem item = found.getItem();
    boolean inState =
        state == State.DEAD
            ? item.getDeadFrom().isEmpty() || item.getDeadFrom().equals(queue)
            : state == null
                || state.toString().equals(found.getState())
                || state.toString().equals(item.getStatus())
                || (state == State.DELAYED && item.getPhase().equals(JobPhase.DELAYED.text()))
                || (state == State.RETRYING && item.hasRetryAt());
    return inState
        && errors.matches(item.getError())
        && (alias == null || alias.equals(item.getAlias()))
        && (kind == null || new NamePattern(kind).matches(item.getKind()))
        && (reference == null || new NamePattern(reference).matches(item.getReference()));
  }
}
