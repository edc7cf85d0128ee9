package io.querator.api.diagnose;

import io.querator.api.Caller;
import io.querator.client.message.NodeFinding;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueReason;
import io.querator.service.finding.Finding;
import io.querator.service.health.ClusterFindings;
import io.querator.service.health.ClusterFindings.Reported;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/// The findings that one caller may see, for an overview or the explanation of a queue.
record ShownFindings(List<Reported> all) {
  private static final int REASONS_MAX = 10;

  static ShownFindings of(ClusterFindings findings, Caller caller) {
    return new ShownFindings(StorageNotices.maySee(caller) ? findings.all() : List.of());
  }

  List<NodeFinding> messages() {
    return all.stream().map(ShownFindings::message).toList();
  }

  private static NodeFinding message(Reported reported) {
    Finding finding = reported.finding();
    return NodeFinding.newBuilder()
        .setKind(finding.kind())
        .setCritical(finding.critical())
        .setNode(reported.node().value())
        .setStorage(finding.storage())
        .setQueueName(finding.queue())
        .setPartition(finding.partition())
        .setCause(finding.cause())
        .setRemedy(finding.remedy())
        .setSeconds(finding.age().toMillis() / 1e3)
        .build();
  }

  /// Adds a reason for each different cause among the findings about the explained queue.
  void write(QueueExplainResponse.Builder answer) {
    all.stream()
        .map(Reported::finding)
        .filter(finding -> finding.queue().equals(answer.getQueueName()))
        .collect(Collectors.groupingBy(Finding::cause, LinkedHashMap::new, Collectors.toList()))
        .values()
        .stream()
        .limit(REASONS_MAX)
        .forEach(alike -> answer.addReasons(reason(alike)));
  }

  private static QueueReason reason(List<Finding> alike) {
    Finding first = alike.getFirst();
    List<Integer> partitions =
        alike.stream()
            .map(Finding::partition)
            .filter(index -> index != Finding.NO_PARTITION)
            .distinct()
            .toList();
    String place =
        partitions.isEmpty() ? "" : "There is a problem in " + Words.partitions(partitions) + ". ";
    return Reasons.reason(first.kind(), partitions.size(), place + first.cause(), first.remedy());
  }
}
