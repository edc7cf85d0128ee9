package io.querator.cli.queue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Format;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Words;
import io.querator.client.Limits;
import io.querator.client.QueratorClient;
import io.querator.client.message.AccessMeResponse;
import io.querator.client.message.ExclusiveCounts;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.QueuesOverviewResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/// Reads and formats the queue statistics of `queues.overview`.
public final class QueueList {
  private static final Column<QueueOverview> RETRYING =
      Column.number("RETRYING", QueueOverview::getRetrying);

  private static final Column<QueueOverview> LEASED =
      Column.number("LEASED", QueueOverview::getLeased);

  /// A state in which items wait within a workflow. It is shown only while some item is in it.
  private record WorkflowState(String heading, String label, ToIntFunction<QueueOverview> count) {}

  private static final List<WorkflowState> WORKFLOW_STATES =
      List.of(
          new WorkflowState("FOR-PARTS", "waiting for parts", QueueOverview::getWaitingForParts),
          new WorkflowState(
              "FOR-SIGNAL", "waiting for a signal", QueueOverview::getWaitingForSignal),
          new WorkflowState("SLEEPING", "sleeping", QueueOverview::getSleeping));

  private static final List<Column<QueueOverview>> LAST_COLUMNS =
      List.of(
          Column.number("DEAD", QueueOverview::getDead),
          Column.number("OLDEST", queue -> Words.span(queue.getOldestSeconds())),
          Column.number("IN/S", queue -> Words.rate(queue.getInRate())),
          Column.number("OUT/S", queue -> Words.rate(queue.getOutRate())),
          Column.number("FAIL/S", queue -> Words.rate(queue.getFailedRate())),
          Column.number("CONSUMERS", QueueOverview::getConsumers),
          Column.text("NOTICE", QueueList::notices));

  /// The labels of notices, which match those of the dashboard.
  private static final Map<String, String> NOTICES =
      Map.ofEntries(
          Map.entry("not_served", "not all served"),
          Map.entry("no_consumer", "no consumer"),
          Map.entry("endpoint_resting", "receiver is down"),
          Map.entry("group_blocked", "group is blocked"),
          Map.entry("stuck", "nothing gets done"),
          Map.entry("growing", "falls behind"),
          Map.entry("failing", "most attempts fail"),
          Map.entry("retrying", "items are retrying"),
          Map.entry("late", "items wait long"),
          Map.entry("held_back", "held back"),
          Map.entry("behind", "subscription behind"),
          Map.entry("schedule_blocked", "schedule is blocked"),
          Map.entry("unreadable", "job is unreadable"),
          Map.entry("steps_failing", "steps are failing"),
          Map.entry("join_blocked", "join is blocked"));

  private QueueList() {}

  /// Scripts read TSV by position, so there the fourth column counts all scheduled items, and the
  /// retrying ones come last.
  public static List<Column<QueueOverview>> columns(Format format, List<QueueOverview> queues) {
    List<Column<QueueOverview>> columns = new ArrayList<>();
    columns.add(Column.text("QUEUE", QueueOverview::getQueueName));
    if (format == Format.TSV) {
      columns.add(Column.number("WAITING", QueueOverview::getWaiting));
      columns.add(LEASED);
      columns.add(Column.number("SCHEDULED", QueueOverview::getScheduled));
      columns.addAll(LAST_COLUMNS);
      columns.add(RETRYING);
    } else {
      columns.add(Column.number("WAITING", queue -> exclusive(queue).getWaiting()));
      columns.add(LEASED);
      columns.add(Column.number("DELAYED", queue -> exclusive(queue).getDelayed()));
      columns.add(RETRYING);
      WORKFLOW_STATES.stream()
          .filter(state -> queues.stream().anyMatch(queue -> state.count().applyAsInt(queue) > 0))
          .forEach(state -> columns.add(Column.number(state.heading(), state.count()::applyAsInt)));
      columns.addAll(LAST_COLUMNS);
    }
    return columns;
  }

  /// Returns the counts without the items that are shown as dead or in a state of a workflow.
  public static ExclusiveCounts exclusive(QueueOverview queue) {
    return queue.hasExclusive()
        ? queue.getExclusive()
        : ExclusiveCounts.newBuilder()
            .setWaiting(queue.getWaiting())
            .setLeased(queue.getLeased())
            .setDelayed(queue.getDelayed())
            .setRetrying(queue.getRetrying())
            .build();
  }

  /// Returns a text such as `3 waiting for parts` for each state of a workflow that has items.
  public static List<String> workflowCounts(QueueOverview queue) {
    return WORKFLOW_STATES.stream()
        .filter(state -> state.count().applyAsInt(queue) > 0)
        .map(state -> state.count().applyAsInt(queue) + " " + state.label())
        .toList();
  }

  /// Returns all matching queues that the API key may see, sorted by name.
  public static List<QueueOverview> read(QueratorClient client, String filter) {
    return read(client, QueuesOverviewRequest.newBuilder().setFilter(filter));
  }

  /// Like [#read(QueratorClient, String)], for any request that sorts by name.
  public static List<QueueOverview> read(
      QueratorClient client, QueuesOverviewRequest.Builder request) {
    Map<String, QueueOverview> queues = new LinkedHashMap<>();
    while (true) {
      List<QueueOverview> page = overview(client, request.build()).getItemsList();
      page.forEach(queue -> queues.put(queue.getQueueName(), queue));
      if (page.size() < Limits.LIST_LIMIT_DEFAULT) {
        return List.copyOf(queues.values());
      }
      request.setPivot(page.getLast().getQueueName());
    }
  }

  /// Fails if the API key may not see any queue. The node returns an empty list in that case, and
  /// printing "no queues" would be misleading.
  public static QueuesOverviewResponse overview(
      QueratorClient client, QueuesOverviewRequest request) {
    QueuesOverviewResponse overview = client.overview(request);
    if (overview.getQueues() == 0 && !maySeeQueues(client.accessMe())) {
      throw new CommandFailure(
          ExitStatus.KEY, "seeing queues needs a key with the permission queue.stats");
    }
    return overview;
  }

  private static boolean maySeeQueues(AccessMeResponse me) {
    return me.getMode().equals("open")
        || me.getGrantsList().stream()
            .flatMap(grant -> grant.getPermissionsList().stream())
            .anyMatch(Set.of("*", "queue.*", "queue.stats")::contains);
  }

  public static QueueInfo info(QueratorClient client, String queue) {
    return client.queueInfo(QueuesInfoRequest.newBuilder().setQueueName(queue).build());
  }

  public static QueueExplainResponse explained(QueratorClient client, String queue) {
    return client.explain(QueueExplainRequest.newBuilder().setQueueName(queue).build());
  }

  public static String notices(QueueOverview queue) {
    return queue.getNoticesList().stream()
        .map(code -> NOTICES.getOrDefault(code, code))
        .collect(Collectors.joining(", "));
  }

  /// Omits the time series that only the dashboard's charts use.
  public static ObjectNode json(QueueOverview queue) {
    return Json.of(queue).remove(List.of("produced", "completed", "failed", "waited"));
  }
}
