package io.querator.cli.erase;

import static java.util.Objects.requireNonNull;

import io.querator.cli.connection.Connection;
import io.querator.cli.queue.QueueList;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Output;
import io.querator.cli.shell.Words;
import io.querator.client.Call;
import io.querator.client.GoDuration;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import io.querator.client.message.Subscription;
import io.querator.client.message.SubscriptionsListRequest;
import io.querator.storage.alarm.Sleep;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Searches and deletes the jobs in the queues of one namespace. All methods block, and throw
/// [QueratorException] if a call fails.
final class NamespaceJobs {
  static final int PAGE_ITEMS = 1_000;

  /// A long search is reported whenever it has taken this many more pages.
  private static final int PAGES_PER_NOTE = 50;

  /// In the order of a job's life, so that a job which moves on during a search is still found.
  private static final List<String> STATES = List.of("scheduled", "waiting", "leased", "kept");

  /// How long an erasure waits before a round for outgoing items to leave their queues.
  private static final Duration OUTGOING_WAIT = Duration.ofSeconds(5);

  private static final Duration OUTGOING_POLL = Duration.ofMillis(100);

  private final QueratorClient client;
  private final Duration timeout;
  private final Output output;
  private final String namespace;
  private final Map<String, QueueOverview> queues = new TreeMap<>();
  private final Map<String, List<String>> subscribers = new HashMap<>();

  private NamespaceJobs(Connection connection, Output output, String namespace) {
    this.namespace = namespace;
    client = connection.client();
    timeout = connection.timeout();
    this.output = output;
  }

  /// Lists the queues, and checks that the cluster accepts the searches for the tenant.
  static NamespaceJobs open(Connection connection, Output output, String namespace, String tenant) {
    NamespaceJobs jobs = new NamespaceJobs(connection, output, namespace);
    QueratorClient client = jobs.client;
    jobs.refresh();
    if (jobs.queues.isEmpty()) {
      throw new CommandFailure(
          ExitStatus.FAILED,
          "the namespace " + namespace + " has no queue that this key may see; check --namespace");
    }
    try {
      for (var request : requests(jobs.names().getFirst(), "kept", tenant)) {
        client.searchItems(request.setLimit(1).build());
      }
    } catch (QueratorException e) {
      // Previous release: its nodes cannot search by `ancestor_tenant`.
      if (e.is(RefusalCode.TOO_OLD)) {
        throw new CommandFailure(
            ExitStatus.FAILED,
            "nothing was erased, because a node is too old to find follow-ups; finish the upgrade first");
      }
      // Any other error concerns only this queue, and its search will report it.
      if (e.code() == HttpURLConnection.HTTP_BAD_REQUEST && !e.is(RefusalCode.NO_QUEUE)) {
        throw e;
      }
    }
    return jobs;
  }

  /// Reads the queues and their statistics again.
  void refresh() {
    read().forEach(queue -> queues.put(queue.getQueueName(), queue));
  }

  private List<QueueOverview> read() {
    return QueueList.read(client, QueuesOverviewRequest.newBuilder().setNamespace(namespace));
  }

  /// Waits until each queue has once had no outgoing items, which no search finds.
  ///
  /// @return the queues that had some all the time
  Set<String> awaitOutgoing() {
    long deadline = System.nanoTime() + OUTGOING_WAIT.toNanos();
    Set<String> sending = sending();
    while (!sending.isEmpty() && System.nanoTime() - deadline < 0) {
      // The nodes send no notification when outgoing items have left.
      Sleep.forDuration(OUTGOING_POLL);
      sending.retainAll(sending());
    }
    return sending;
  }

  private Set<String> sending() {
    return read().stream()
        .filter(queue -> queue.getOutgoing() > 0)
        .map(QueueOverview::getQueueName)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Returns the queues into which subscriptions copy from `queue`. Only the first call blocks.
  List<String> subscribers(String queue) {
    return subscribers.computeIfAbsent(
        queue,
        _ ->
            client
                .subscriptions(SubscriptionsListRequest.newBuilder().setQueueName(queue).build())
                .getItemsList()
                .stream()
                .map(Subscription::getTo)
                .toList());
  }

  /// The queues that the key may see, sorted by name.
  List<String> names() {
    return List.copyOf(queues.keySet());
  }

  boolean has(String queue) {
    return queues.containsKey(queue);
  }

  /// Returns the statistics that one of [#names] had at the last [#refresh].
  QueueOverview overview(String queue) {
    return requireNonNull(queues.get(queue));
  }

  /// Whether a queue exists in any namespace. A queue that the key may not see counts as existing.
  boolean exists(String queue) {
    try {
      QueueList.info(client, queue);
      return true;
    } catch (QueratorException e) {
      return !e.is(RefusalCode.NO_QUEUE);
    }
  }

  /// Passes the jobs of a queue to `sink`, page by page.
  ///
  /// @param tenant selects the jobs of this tenant and their descendants without a tenant, or all
  ///   jobs if it is empty
  /// @param endedWithin leaves out the kept jobs that ended earlier, unless it is zero
  void search(String queue, String tenant, Duration endedWithin, Consumer<List<JobRow>> sink) {
    long searched = 0;
    int pages = 0;
    for (String state : STATES) {
      for (StorageItemsSearchRequest.Builder request : requests(queue, state, tenant)) {
        if (state.equals("kept") && !endedWithin.isZero()) {
          request.setNewerThan(GoDuration.format(endedWithin));
        }
        do {
          StorageItemsSearchResponse page = client.searchItems(request.build());
          // The rows are about to be deleted, so do not rely on the node's filter alone.
          sink.accept(
              page.getItemsList().stream()
                  .map(found -> JobRow.of(queue, found))
                  .filter(row -> tenant.isEmpty() || row.tenant().equals(tenant))
                  .toList());
          request.setFrom(page.getNext());
          searched += page.getSearched();
          if (++pages % PAGES_PER_NOTE == 0) {
            output.note("still searching " + queue + ", after " + Words.count(searched, "item"));
          }
        } while (!request.getFrom().isEmpty());
      }
    }
  }

  private static List<StorageItemsSearchRequest.Builder> requests(
      String queue, String state, String tenant) {
    StorageItemsSearchRequest.Builder request =
        StorageItemsSearchRequest.newBuilder()
            .setQueueName(queue)
            .setState(state)
            .setLimit(PAGE_ITEMS);
    if (tenant.isEmpty()) {
      return List.of(request);
    }
    if (state.equals("kept")) {
      request.setSort("newest").setPaged(true); // This search uses an index.
    }
    return List.of(request.clone().setTenant(tenant), request.setAncestorTenant(tenant));
  }

  /// Deletes rows of one queue. Unlike a cancel, this runs no failure handler and keeps no record.
  ///
  /// @return the rows that still existed
  List<JobRow> delete(String queue, List<JobRow> rows) {
    // An origin follows a job that has moved, but can cost a scan, so the current id is tried
    // first.
    Set<String> missed = deleteIds(queue, rows.stream().map(JobRow::idToDelete));
    List<JobRow> moved =
        rows.stream()
            .filter(row -> missed.contains(row.idToDelete()) && row.canBeFollowed())
            .toList();
    Set<String> gone = deleteIds(queue, moved.stream().map(JobRow::origin));
    return rows.stream()
        .filter(row ->
            !missed.contains(row.idToDelete())
                || (row.canBeFollowed() && !gone.contains(row.origin())))
        .toList();
  }

  /// @return the ids that were not found
  private Set<String> deleteIds(String queue, Stream<String> ids) {
    StorageItemsDeleteRequest request =
        StorageItemsDeleteRequest.newBuilder()
            .setQueueName(queue)
            .addAllIds(ids.distinct().toList())
            .build();
    return request.getIdsCount() == 0
        ? Set.of()
        : Set.copyOf(client.call(Call.STORAGE_ITEMS_DELETE, request, timeout).getNotFoundList());
  }
}
