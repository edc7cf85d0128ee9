package io.querator.node.peer;

import io.querator.cluster.NodeId;
import io.querator.cluster.NodeLoad;
import io.querator.node.peer.message.Wire;
import io.querator.service.finding.Finding;
import io.querator.service.health.NodeReport;
import io.querator.storage.PartitionKey;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/// Converts a [NodeReport] to and from the messages of `peer.proto`.
public final class FindingCodec {
  private FindingCodec() {}

  public static Wire.FindingsAnswer message(NodeReport report) {
    Wire.FindingsAnswer.Builder message = Wire.FindingsAnswer.newBuilder();
    report.findings().forEach(one -> message.addFindings(message(one)));
    NodeLoad load = report.load();
    if (load != null) {
      Wire.NodeLoad.Builder sent =
          message
              .getLoadBuilder()
              .setProcessors(load.processors())
              .setUse(load.use())
              .setBusy(load.busy());
      load.partitions()
          .forEach(one -> sent.addPartitionsBuilder().setKey(one.key().bits()).setBusy(one.busy()));
    }
    NodeReport.Seed seed = report.seed();
    if (seed != null) {
      message
          .getSeedBuilder()
          .setMachine(seed.machine())
          .setVotes(seed.votes())
          .addAllSeeds(seed.seeds().stream().map(NodeId::value).toList());
    }
    return message.build();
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

  public static NodeReport report(Wire.FindingsAnswer message) {
    return new NodeReport(
        message.getFindingsList().stream().map(FindingCodec::finding).toList(),
        message.hasLoad() ? load(message.getLoad()) : null,
        message.hasSeed() ? seed(message.getSeed()) : null);
  }

  private static NodeReport.Seed seed(Wire.SeedReport message) {
    return new NodeReport.Seed(
        message.getSeedsList().stream().map(NodeId::new).collect(Collectors.toSet()),
        message.getVotes(),
        message.getMachine());
  }

  private static NodeLoad load(Wire.NodeLoad message) {
    List<NodeLoad.Partition> partitions =
        message.getPartitionsList().stream()
            .map(one -> new NodeLoad.Partition(new PartitionKey(one.getKey()), one.getBusy()))
            .toList();
    return new NodeLoad(message.getProcessors(), message.getUse(), message.getBusy(), partitions);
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
