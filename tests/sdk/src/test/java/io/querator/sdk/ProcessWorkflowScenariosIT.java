package io.querator.sdk;

import org.junit.jupiter.api.Tag;

/// Runs the inherited scenarios with workers whose handlers run in child processes.
@Tag("long")
@Scenario.InChildProcesses
final class ProcessWorkflowScenariosIT extends WorkflowScenariosIT {
  ProcessWorkflowScenariosIT(Nodes nodes) {
    super(nodes);
  }
}
