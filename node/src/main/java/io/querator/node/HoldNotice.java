package io.querator.node;

import io.querator.service.finding.Finding;
import io.querator.service.finding.Findings;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports that a node was started with the setting `hold`, so that the hold is not forgotten.
final class HoldNotice {
  private static final Logger log = LoggerFactory.getLogger(HoldNotice.class);

  private static final Finding FINDING =
      Finding.warning(
          "on_hold",
          "Push delivery, schedules and outboxes are on hold, because the setting 'hold' is on.",
          "In a copy of another cluster, keep that setting on every node. Otherwise, restart the nodes without it.");

  private HoldNotice() {}

  static void report(Findings findings) {
    log.atWarn()
        .log("push delivery, schedules and outboxes are on hold, because the setting 'hold' is on");
    findings.add(() -> List.of(FINDING));
  }
}
