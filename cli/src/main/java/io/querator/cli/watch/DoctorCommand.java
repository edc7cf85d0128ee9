package io.querator.cli.watch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.cli.connection.NodeCommand;
import io.querator.cli.queue.QueueList;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Format;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.watch.Diagnosis.Finding;
import io.querator.client.QueratorClient;
import io.querator.client.message.OutboxesListRequest;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.QueuesOverviewResponse;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/// `querator doctor`.
@Command(
    name = "doctor",
    description = {
      "check the connection, databases, nodes, partitions and outboxes",
      "%nThe exit status is 1 if a finding is critical. Checks that the API key does "
          + "not permit are reported as unknown."
    })
public final class DoctorCommand extends NodeCommand {
  private static final List<Column<Finding>> COLUMNS =
      List.of(
          Column.fixed("CHECK", Finding::check),
          Column.fixed("STATUS", finding -> finding.severity().text()),
          Column.fixed("FINDING", Finding::text));

  private final String version;
  private final List<Finding> findings = new ArrayList<>();

  /// @param version of this program
  public DoctorCommand(Shell shell, String version) {
    super(shell);
    this.version = version;
  }

  @Override
  public Integer call() {
    QueratorClient client = client();
    // This check comes first, because its call waits for a node that is still starting.
    int access =
        check("access", () -> List.of(Diagnosis.ofAccess(client.accessMe(), Instant.now())));
    String url = connection().context().urlText();
    JsonNode health =
        connection()
            .health()
            .flatMap(Json::document)
            .filter(document -> document.path("checks").has("queues:storage"))
            .orElseThrow(() ->
                new CommandFailure(
                    ExitStatus.FAILED,
                    url + " answers, but its /health is not that of a Querator node"));
    findings.addFirst(new Finding("node", Severity.OK, url + " answers"));
    findings.addAll(Diagnosis.ofHealth(health, Instant.now()));
    if (access != ExitStatus.KEY) {
      check("cluster", this::cluster);
    }
    if (access == ExitStatus.OK) {
      check("queues", () -> queues(client));
      check("outbox", () -> outboxes(client));
    }
    print();
    boolean critical =
        findings.stream().anyMatch(finding -> finding.severity() == Severity.CRITICAL);
    return access == ExitStatus.OK && critical ? ExitStatus.FAILED : access;
  }

  /// A table would cut long lines, so the nodes' findings are printed below it as paragraphs.
  private void print() {
    Listing<Finding> listing = new Listing<>(output(), COLUMNS, DoctorCommand::json);
    if (output().format() != Format.TABLE) {
      listing.add(findings).end();
      return;
    }
    listing.add(findings.stream().filter(one -> one.reported() == null).toList()).end();
    for (Finding finding : findings) {
      if (finding.reported() != null) {
        output().write("\n" + finding.reported().paragraph());
      }
    }
  }

  private static JsonNode json(Finding finding) {
    ObjectNode json =
        Json.object()
            .put("check", finding.check())
            .put("status", finding.severity().text())
            .put("finding", finding.text());
    if (finding.reported() != null) {
      finding.reported().write(json);
    }
    return json;
  }

  /// A node serves `/cluster` even while it refuses calls. Early in its start, the page has only
  /// the node's own findings.
  private List<Finding> cluster() throws IOException, InterruptedException {
    JsonNode page = Json.parse(connection().clusterPage());
    List<Finding> found = new ArrayList<>();
    if (page.has("nodes")) {
      found.addAll(Diagnosis.ofCluster(page, version));
    } else {
      found.add(new Finding("cluster", Severity.CRITICAL, "the node has not joined a cluster yet"));
    }
    FindingGroup.ofCluster(page).forEach(group -> found.add(Diagnosis.ofReported(group)));
    return found;
  }

  private static List<Finding> queues(QueratorClient client) {
    QueuesOverviewResponse overview =
        QueueList.overview(client, QueuesOverviewRequest.newBuilder().setSort("notice").build());
    List<Finding> found = new ArrayList<>(Diagnosis.ofStorages(overview));
    found.add(Diagnosis.ofQueues(overview));
    return found;
  }

  private static List<Finding> outboxes(QueratorClient client) {
    return client.listOutboxes(OutboxesListRequest.getDefaultInstance()).getItemsList().stream()
        .map(Diagnosis::ofOutbox)
        .toList();
  }

  /// Runs a check. If the check itself fails, that becomes a finding.
  ///
  /// @return the exit status for that failure, or [ExitStatus#OK]
  private int check(String name, Callable<List<Finding>> question) {
    try {
      findings.addAll(question.call());
      return ExitStatus.OK;
    } catch (Exception e) {
      CommandFailure failure = CommandFailure.of(e);
      boolean hidden = failure.status() == ExitStatus.KEY && !name.equals("access");
      findings.add(
          hidden
              ? new Finding(name, Severity.UNKNOWN, "the key does not allow to see it")
              : new Finding(name, Severity.CRITICAL, failure.text()));
      return failure.status();
    }
  }
}
