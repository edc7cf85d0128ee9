package io.querator.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.cli.text.UsageException;
import io.querator.cli.trial.ClusterStatus;
import io.querator.cli.trial.TrialCluster;
import io.querator.cli.trial.TrialConsole;
import io.querator.client.message.ClusterNodeRequest;
import java.io.IOException;
import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator cluster`: starts a trial cluster, or inspects and drains the nodes of a running one.
@Command(
    name = "cluster",
    addMethodSubcommands = false,
    description = {
      "run a trial cluster on this machine; show status or drain a node",
      "%nWithout a subcommand, this starts nodes n1, n2 and so on as separate "
          + "processes, with an embedded PostgreSQL in a temporary directory. It prints the "
          + "owner of each partition and accepts commands such as kill n2. Ctrl-C stops all "
          + "nodes and removes the directory."
    })
final class ClusterCommand extends OperatorCommand {
  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "the number of nodes, 1 to 9; default: 3")
  private int nodes = 3;

  @Option(
      names = "--storage",
      paramLabel = "URL",
      description =
          "use your own database instead of the embedded one: postgres://, mysql://, "
              + "mariadb:// or mongodb://")
  private @Nullable String storage;

  @Mixin private final TrialPlace place = new TrialPlace();

  ClusterCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() throws InterruptedException {
    if (output().isJson()) {
      throw new UsageException("a trial talks to a person; querator cluster status prints JSON");
    }
    shell.divertLog().accept(output()::note);
    CompletableFuture<Void> stopped = shell.signals().get();
    try (TrialCluster cluster = TrialCluster.start(place.options(nodes, storage), output()::note)) {
      new TrialConsole(
              cluster, shell.in(), new PrintStream(shell.out(), true, UTF_8), shell.terminal())
          .run(stopped);
      output().note("stopping all of it");
    }
    return ExitStatus.OK;
  }

  @Command(
      description =
          "show the nodes, their load, the owners of each queue's partitions, and recent failovers")
  void status() throws IOException, InterruptedException {
    JsonNode page = Json.parse(connection().send("/cluster", null));
    if (output().isJson()) {
      output().json(page);
    } else {
      new ClusterStatus(page).text().lines().forEach(output()::line);
    }
  }

  @Command(description = "move all partitions of a node to the other nodes")
  void drain(
      @Parameters(paramLabel = "NODE") String node,
      @Option(names = "--force", description = "drain it even if no other node is active")
          boolean force) {
    ClusterNodeRequest request =
        ClusterNodeRequest.newBuilder().setNode(node).setForce(force).build();
    client().drainNode(request);
    output()
        .done(
            force
                ? "%1$s is drained. If no other node is active, no node is ready until you run: querator cluster undrain %1$s"
                    .formatted(node)
                : "the others take what " + node + " owns; see querator cluster status",
            Json.of(request));
  }

  @Command(description = "allow a drained node to own partitions again")
  void undrain(@Parameters(paramLabel = "NODE") String node) {
    ClusterNodeRequest request = ClusterNodeRequest.newBuilder().setNode(node).build();
    client().undrainNode(request);
    output().done(node + " may own partitions again", Json.of(request));
  }
}
