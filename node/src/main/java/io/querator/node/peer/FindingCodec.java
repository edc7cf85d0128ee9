package io.querator.node.peer;

import io.querator.node.peer.message.Wire;
import io.querator.service.stats.Finding;
import java.time.Duration;
import java.util.List;

/// Converts findings to and from the messages of `peer.proto`.
public final class FindingCodec {
  private FindingCodec() {}

  public static Wire.FindingsAnswer message(List<Finding> findings) {
    return Wire.FindingsAnswer.newBuilder()
        .addAllFindings(findings.stream().map(FindingCodec::message).toList())
        .build();
  }

  private static Wire.Finding message(Finding finding) {
    return Wire.Finding.newBuilder()
        .setKind(finding.kind())
        .setCritical(finding.critical())
        .setCause(finding.cause())
        .setRemedy(finding.remedy())
        .setStorage(finding.storage())
        .setQueue(finding.queue())
        .setPartition(finding.partition())
        .setMillis(finding.age().toMillis())
        .build();
  }

  public static List<Finding> findings(Wire.FindingsAnswer message) {
    return message.getFindingsList().stream().map(FindingCodec::finding).toList();
  }

  private static Finding finding(Wire.Finding message) {
    return new Finding(
        message.getKind(),
        message.getCritical(),
        message.getCause(),
        message.getRemedy(),
        message.getStorage(),
        message.getQueue(),
        message.getPartition(),
        Duration.ofMillis(message.getMillis()));
  }
}
