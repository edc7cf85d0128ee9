package io.querator.chaos.check;

import io.querator.chaos.history.WorkflowRest;
import java.util.List;

/// [Rule#WORKFLOWS_COME_TO_REST].
final class WorkflowRestRule {
  private WorkflowRestRule() {}

  static List<Violation> check(WorkflowEvidence evidence) {
    Findings findings = new Findings(Rule.WORKFLOWS_COME_TO_REST);
    for (WorkflowRest rest : evidence.rests) {
      if (rest.unfinished() != 0 || rest.outgoing() != 0) {
        findings.add(
            "%s still counts %s unfinished and %s outgoing items"
                .formatted(rest.queue(), rest.unfinished(), rest.outgoing()));
      }
      if (rest.kept() != rest.listed().size()) {
        findings.add(
            "%s counts %s kept items, but lists %s"
                .formatted(rest.queue(), rest.kept(), rest.listed().size()));
      }
      if (rest.listed().stream().map(WorkflowRest.Kept::origin).distinct().count()
          != rest.listed().size()) {
        findings.add(rest.queue() + " keeps an item more than once");
      }
    }
    return findings.violations();
  }
}
