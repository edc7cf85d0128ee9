package io.querator.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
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

/// `querator cluster`: starts several nodes for a trial, or asks a cluster that runs.
@Command(
    name = "cluster",
    addMethodSubcommands = false,
    description = {
      "run several nodes on this machine for a trial; status, drain",
      "%nWithout a command: starts nodes n1, n2 and so on as processes of their own, on an embedded PostgreSQL in a temporary directory, prints who owns what, "
          + "and takes commands such as kill n2. Ctrl-C stops all of them and removes the directory."
    })
final class ClusterCommand extends OperatorCommand {
  @Option(names = "--nodes", paramLabel = "N", description = "how many, 1 to 9; default 3")
  private int nodes = 3;

  @Option(
      names = "--storage",
      paramLabel = "URL",
      description =
          "a database of yours, instead of an embedded one: postgres://, mysql://, mariadb:// or mongodb://")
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
          "print the nodes, who owns the partitions of each queue, and the last failovers")
  void status() throws IOException, InterruptedException {
    JsonNode page = Json.parse(connection().send("/cluster", null));
    if (output().isJson()) {
      output().json(page);
    } else {
      new ClusterStatus(page).text().lines().forEach(output()::line);
    }
  }

  @Command(description = "have the others take all partitions of a node")
  void drain(@Parameters(paramLabel = "NODE") String node) {
    ClusterNodeRequest request = ClusterNodeRequest.newBuilder().setNode(node).build();
    client().drainNode(request);
    output()
        .done(
            "the others take what " + node + " owns; see querator cluster status",
            Json.of(request));
  }

  @Command(description = "let a node own partitions again")
  void undrain(@Parameters(paramLabel = "NODE") String node) {
    ClusterNodeRequest request = ClusterNodeRequest.newBuilder().setNode(node).build();
    client().undrainNode(request);
    output().done(node + " may own partitions again", Json.of(request));
  }
}
