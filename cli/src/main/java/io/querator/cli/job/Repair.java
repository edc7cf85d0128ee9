package io.querator.cli.job;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.cli.shell.Json;
import io.querator.client.message.QueueRedriveRequest;
import java.util.List;
import java.util.Locale;

/// One way to repair a job.
///
/// @param text what the repair runs, or why it is not possible
/// @param redrives the requests that do it, or none if it is not possible
/// @param warnings sentences about parts that the repair leaves out
record Repair(
    Action action, String text, List<QueueRedriveRequest> redrives, List<String> warnings) {
  enum Action {
    RETRY_PARTS,
    RESUME,
    RERUN_STEP,
    RESTART;

    String option() {
      return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  Repair {
    redrives = List.copyOf(redrives);
    warnings = List.copyOf(warnings);
  }

  static Repair impossible(Action action, String why) {
    return new Repair(action, why, List.of(), List.of());
  }

  boolean isPossible() {
    return !redrives.isEmpty();
  }

  int items() {
    return redrives.stream().mapToInt(QueueRedriveRequest::getIdsCount).sum();
  }

  String describe() {
    return action.option() + (isPossible() ? " " : " is not possible: ") + text;
  }

  ObjectNode json() {
    return Json.object()
        .put("option", action.option())
        .put("possible", isPossible())
        .put("text", text)
        .put("items", items());
  }
}
