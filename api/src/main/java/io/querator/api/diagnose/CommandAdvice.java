package io.querator.api.diagnose;

import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueueReason;
import io.querator.service.health.Remedies;
import java.util.List;
import java.util.stream.Stream;

/// Adds commands to the advice about jobs and workflows. Each command is in backticks, and can be
/// pasted into a shell as it is.
record CommandAdvice(String queue) {
  static void write(QueueExplainResponse.Builder answer) {
    CommandAdvice advice = new CommandAdvice(answer.getQueueName());
    for (QueueReason.Builder reason : answer.getReasonsBuilderList()) {
      String commands =
          answer.hasItem()
              ? advice.ofItem(reason.getCode(), answer.getItem())
              : advice.ofQueue(reason.getCode(), reason.getId());
      if (!commands.isEmpty()) {
        reason.setAdvice((reason.getAdvice() + " " + commands).strip());
      }
    }
  }

  private String ofQueue(String code, String id) {
    return switch (code) {
      case Reasons.PAUSED, Reasons.DELIVERIES_HELD -> "Use " + command("queues resume", "") + ".";
      case "join_blocked" -> "For details, run " + command("explain", "", id) + ".";
      case FlowReasons.GROUP_BLOCKED ->
          "Run it now with "
              + command("retry", "", id)
              + ", or skip it with "
              + command("cancel", "", id)
              + ".";
      case "schedule_blocked" ->
          "Use " + command("repair", "", id) + " or " + command("cancel", "", id) + ".";
      case "waiting_for_parts", "waiting_for_signal" ->
          "To list the items, run " + command("items", " --state " + code) + ".";
      default -> "";
    };
  }

  private String ofItem(String code, QueueItem found) {
    String id = found.getItem().getOrigin();
    return switch (code) {
      case "completed" -> "To print it, run " + command("wait", "", id) + ".";
      case "died" ->
          found.getDeadQueue().isEmpty()
              ? ""
              : "To resume or restart it, see " + command("repair", "", id) + ".";
      case JobReasons.SPLIT -> "To list them, run " + command("parts", " --open", id) + ".";
      case "part_dead" -> "Use " + command("repair", " --retry-parts", id) + ".";
      case "part_blocked" ->
          "To look for dead parts at every depth, run " + command("repair", "", id) + ".";
      case "part_missing" -> "To cancel it, run " + command("cancel", "", id) + ".";
      case "waiting_for_signal" ->
          found.getItem().getUntilList().stream()
              .findFirst()
              .map(name ->
                  "Use "
                      + command("signal", "", id, name, "true")
                      + " or "
                      + command("cancel", "", id)
                      + ".")
              .orElse("");
      default -> "";
    };
  }

  /// @param options empty, or with a leading space
  /// @param arguments those after the name of the queue
  String command(String name, String options, String... arguments) {
    List<String> words = Stream.concat(Stream.of(queue), Stream.of(arguments)).toList();
    return Remedies.command(name, options, words);
  }
}
