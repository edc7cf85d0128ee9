package io.querator.cli.erase;

import io.querator.client.QueratorClient;
import io.querator.client.message.NodeFinding;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import java.util.LinkedHashMap;
import java.util.Map;

/// Names the places that an erasure does not reach, and that hold or may hold a tenant's data.
record OtherPlaces(QueratorClient client, QueueProgress progress, String tenant) {
  /// Blocks.
  void addTo(ErasureReport report, NamespaceJobs jobs) {
    jobs.refresh();
    progress.forEach(
        "checked the schedules and subscriptions of",
        jobs.names(),
        queue -> report.attempt(queue, () -> addQueue(queue, report, jobs)));
    addDamage(report, jobs);
    if (client.accessMe().getQueuesCount() > 0) {
      report.unchecked("the queues that are hidden from this key");
    }
    report.unchecked("follow-ups without a tenant that are stored without their ancestor's tenant");
    report.unchecked("other namespaces, outbox rows, exports, logs and backups");
  }

  /// A search leaves out damaged rows. Only a key with `system.health` gets the findings.
  private void addDamage(ErasureReport report, NamespaceJobs jobs) {
    for (NodeFinding finding :
        client.overview(QueuesOverviewRequest.newBuilder().setLimit(1).build()).getFindingsList()) {
      if (finding.getKind().equals("damaged_row") && jobs.has(finding.getQueueName())) {
        report.left(
            "the damaged rows of %s, which may belong to the tenant; querator doctor says how to repair or delete them"
                .formatted(finding.getQueueName()));
      }
    }
    report.unchecked("damaged rows that querator doctor does not show to this key");
  }

  private void addQueue(String queue, ErasureReport report, NamespaceJobs jobs) {
    QueueOverview overview = jobs.overview(queue);
    for (Schedule schedule :
        client
            .schedules(SchedulesListRequest.newBuilder().setQueueName(queue).build())
            .getItemsList()) {
      if (schedule.getItem().getTenant().equals(tenant)) {
        report.left(
            "the schedule %s of %s, which adds jobs of the tenant; remove it with querator schedules rm"
                .formatted(schedule.getName(), queue));
      }
    }
    Map<String, String> targets = new LinkedHashMap<>();
    jobs.subscribers(queue).forEach(target -> targets.put(target, "copies"));
    targets.put(overview.getDeadQueue(), "dead letters");
    targets.forEach((target, what) -> {
      if (!target.isEmpty() && !jobs.has(target)) {
        report.unchecked(
            "%s from %s in %s, which is in another namespace or hidden from this key"
                .formatted(what, queue, target));
      }
    });
    if (overview.getOutgoing() > 0) {
      report.unchecked(
          "the follow-ups, parts and copies that had not left %s; run this again when they have"
              .formatted(queue));
    }
  }
}
