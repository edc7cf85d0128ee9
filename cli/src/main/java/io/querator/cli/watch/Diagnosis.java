package io.querator.cli.watch;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Words;
import io.querator.client.GoDuration;
import io.querator.client.message.AccessMeResponse;
import io.querator.client.message.Outbox;
import io.querator.client.message.QueuesOverviewResponse;
import io.querator.storage.outbox.OutboxTable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Turns a node's responses into the findings of `doctor`.
final class Diagnosis {
  /// The tolerated clock skew. A health document can be a second old, or more on a slow database.
  private static final Duration CLOCKS_APART = Duration.ofSeconds(5);

  /// The age at which the dashboard also reports a waiting row.
  private static final Duration ROW_LATE = Duration.ofMinutes(1);

  private static final Duration KEY_EXPIRES_SOON = Duration.ofDays(7);

  /// The kinds of findings which mean that calls to a partition fail.
  private static final Set<String> UNSERVED =
      Set.of("partition_failing", "partition_unreachable", "partition_unowned");

  /// One line of the output.
  ///
  /// @param reported what the nodes have reported, if that is the source of the line
  record Finding(String check, Severity severity, String text, @Nullable FindingGroup reported) {
    Finding(String check, Severity severity, String text) {
      this(check, severity, text, null);
    }
  }

  private Diagnosis() {}

  static List<Finding> ofHealth(JsonNode health, Instant now) {
    JsonNode storage = health.path("checks").path("queues:storage").path(0);
    Severity database =
        switch (health.path("status").asText()) {
          case "pass" -> Severity.OK;
          case "warn" -> Severity.WARNING;
          default -> Severity.CRITICAL;
        };
    Duration ahead = Duration.between(now, Instant.parse(storage.path("time").asText()));
    List<Finding> findings = new ArrayList<>();
    findings.add(new Finding("database", database, storage.path("output").asText("answers")));
    findings.add(
        ahead.abs().compareTo(CLOCKS_APART) <= 0
            ? new Finding(
                "clock",
                Severity.OK,
                "the node's is within " + GoDuration.format(CLOCKS_APART) + " of this machine's")
            : new Finding(
                "clock",
                Severity.WARNING,
                "the node's is "
                    + Words.span(ahead.abs().toSeconds())
                    + (ahead.isNegative() ? " behind" : " ahead of")
                    + " this machine's; run NTP on both"));
    health
        .path("notes")
        .forEach(note -> findings.add(new Finding("settings", Severity.WARNING, note.asText())));
    return findings;
  }

  /// @param version of this program
  static List<Finding> ofCluster(JsonNode page, String version) {
    List<String> problems = new ArrayList<>();
    if (!page.hasNonNull("leader")) {
      problems.add("no node leads (failover is out of order)");
    }
    page.path("nodes")
        .forEach(node -> {
          // Previous release: its nodes do not report whether a member is reachable.
          if (!node.path("reachable").asBoolean(true)) {
            problems.add(node.path("name").asText() + " is unreachable");
          } else if (!node.path("storage_reachable").asBoolean()) {
            problems.add(node.path("name").asText() + " does not reach the database");
          }
        });
    int unserved = unserved(page);
    if (unserved > 0) {
      problems.add(Words.count(unserved, "partition") + " not served");
    }
    Set<String> versions = new TreeSet<>(page.path("nodes").findValuesAsText("version"));
    return List.of(
        problems.isEmpty()
            ? serving(page)
            : new Finding(
                "cluster",
                Severity.CRITICAL,
                String.join(", ", problems) + "; see querator cluster status"),
        versions.equals(Set.of(version))
            ? new Finding("versions", Severity.OK, version + " here and on every node")
            : new Finding(
                "versions",
                Severity.WARNING,
                version + " here, " + String.join(" and ", versions) + " on the nodes"));
  }

  private static Finding serving(JsonNode page) {
    String text = Words.count(page.path("nodes").size(), "node") + ", every partition is served";
    List<String> caveats = new ArrayList<>();
    if (page.path("findings").findValuesAsText("kind").contains("seed_missing")) {
      caveats.add("not all seed nodes can vote");
    }
    for (JsonNode node : page.path("nodes")) {
      if (node.path("state").asText().equals("draining")) {
        caveats.add(
            "node %1$s is drained (querator cluster undrain %1$s ends that)"
                .formatted(node.path("name").asText()));
      }
    }
    return caveats.isEmpty()
        ? new Finding("cluster", Severity.OK, text)
        : new Finding(
            "cluster", Severity.WARNING, text + ", but " + String.join(", and ", caveats));
  }

  /// Counts the partitions that have no owner, or that fail although they have one.
  private static int unserved(JsonNode page) {
    Set<List<JsonNode>> failing = new HashSet<>();
    for (JsonNode finding : page.path("findings")) {
      if (UNSERVED.contains(finding.path("kind").asText())) {
        failing.add(partitionName(finding));
      }
    }
    int unserved = failing.size();
    for (JsonNode partition : page.path("partitions")) {
      if (!partition.path("state").asText().equals("serving")
          && !failing.contains(partitionName(partition))) {
        unserved++;
      }
    }
    return unserved;
  }

  private static List<JsonNode> partitionName(JsonNode entry) {
    return List.of(entry.path("queue_name"), entry.path("partition"));
  }

  static Finding ofReported(FindingGroup group) {
    String text = group.title() + ". " + group.first().getCause() + " " + group.first().getRemedy();
    return new Finding("problem", group.severity(), text, group);
  }

  /// Returns the storage notices for which the nodes report no finding.
  static List<Finding> ofStorages(QueuesOverviewResponse overview) {
    return Notice.ofStorages(
            overview.getStorageNoticesList().stream()
                .filter(one -> Set.of("slow", "history-lost").contains(one.getNotice()))
                .toList())
        .stream()
        .map(notice ->
            new Finding("storage", Severity.WARNING, notice.title() + ". " + notice.advice()))
        .toList();
  }

  static Finding ofAccess(AccessMeResponse me, Instant now) {
    if (me.getMode().equals("open")) {
      return new Finding("access", Severity.OK, "open: whoever reaches a node may do everything");
    }
    if (me.getGrantsCount() == 0) {
      throw new CommandFailure(ExitStatus.KEY, "the nodes want a key that allows something");
    }
    return me.hasExpiresAt()
            && Words.instant(me.getExpiresAt()).isBefore(now.plus(KEY_EXPIRES_SOON))
        ? new Finding(
            "access", Severity.WARNING, "the key expires at " + Words.time(me.getExpiresAt()))
        : new Finding("access", Severity.OK, "the key is accepted");
  }

  static Finding ofOutbox(Outbox outbox) {
    String name = outbox.getName() + ": ";
    if (outbox.getError().equals(OutboxTable.ON_HOLD)) {
      return new Finding("outbox", Severity.WARNING, name + outbox.getError());
    }
    if (!outbox.getError().isEmpty() || outbox.getNode().isEmpty()) {
      String error = outbox.getError().isEmpty() ? "no node drains it" : outbox.getError();
      return new Finding("outbox", Severity.CRITICAL, name + error);
    }
    List<String> problems = new ArrayList<>();
    if (outbox.getRefused() > 0) {
      problems.add(Words.count(outbox.getRefused(), "refused row"));
    }
    if (outbox.getHeldCount() > 0) {
      problems.add("rows are held for " + Words.count(outbox.getHeldCount(), "queue"));
    }
    if (outbox.getOldestSeconds() >= ROW_LATE.toSeconds()) {
      problems.add("a row has waited for " + Words.span(outbox.getOldestSeconds()));
    }
    return problems.isEmpty()
        ? new Finding("outbox", Severity.OK, name + "drained by " + outbox.getNode())
        : new Finding(
            "outbox",
            Severity.WARNING,
            name + String.join(", ", problems) + "; see querator outbox ls");
  }

  static Finding ofQueues(QueuesOverviewResponse overview) {
    List<Notice> notices = Notice.all(overview);
    return notices.isEmpty()
        ? new Finding(
            "queues", Severity.OK, Words.count(overview.getQueues(), "queue") + ", no notices")
        : new Finding(
            "queues",
            Severity.WARNING,
            Notice.summary(notices, overview.getAll().getBlockedJoins()) + "; see querator top");
  }
}
