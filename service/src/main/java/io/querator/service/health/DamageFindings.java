package io.querator.service.health;

import io.querator.queue.Partition;
import io.querator.queue.damage.DamageReport;
import io.querator.service.Queues;
import io.querator.service.finding.Finding;
import io.querator.service.routing.PartitionSlot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Names the damaged rows of the partitions that this node owns.
public record DamageFindings(Queues queues) implements Supplier<List<Finding>> {
  /// The [Finding#kind] of a damaged row in any table.
  public static final String KIND = "damaged_row";

  private static final int NAMED_MAX = 10;

  @Override
  public List<Finding> get() {
    return queues.all().stream()
        .flatMap(queue -> queue.partitions().stream())
        .flatMap(DamageFindings::of)
        .toList();
  }

  private static Stream<Finding> of(PartitionSlot slot) {
    Partition partition = slot.partitionNow();
    if (partition == null || partition.damage().isEmpty()) {
      return Stream.of();
    }
    List<DamageReport> all = partition.damage().reports();
    List<DamageReport> shown = new ArrayList<>(all.subList(0, Math.min(all.size(), NAMED_MAX)));
    if (all.size() > NAMED_MAX) {
      shown.add(
          new DamageReport(
              "At least %d rows of the partition are damaged.".formatted(all.size()),
              "Repair them, and call queue.reload. The next ones are then named."));
    }
    return shown.stream()
        .map(report ->
            Finding.critical(KIND, report.cause(), report.remedy())
                .inStorage(slot.record().location().storage())
                .inPartition(slot.queue(), slot.index()));
  }
}
