package io.querator.cli;

import io.querator.cli.demo.DemoFaults;
import io.querator.cli.demo.DemoTraffic;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.ShellCommand;
import io.querator.cli.trial.TrialCluster;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `querator demo`: runs a trial cluster with simulated traffic.
@Command(
    name = "demo",
    description = {
      "run a cluster with sample traffic, to explore the dashboard",
      "%nStarts three nodes on this machine and simulates the programs of an online "
          + "shop, including some failures. It prints the address of the dashboard. Ctrl-C "
          + "stops everything and removes the data."
    })
final class DemoCommand extends ShellCommand {
  private static final int NODES = 3;

  private static final String TOUR =
      """

      The demo runs. Open %1$s/

        Overview   every job in crm.sync fails: follow "See the errors" to its causes,
                   and retry the item that has failed most often
                   also: a paused queue, one without workers (after a minute), two that are
                   behind (after five), a wrong clock, and a slow storage that is sometimes down
        Dead       dead-lettered items by cause, and how to redrive them
        Queues     payments.capture or images.resize: why does my worker get nothing?
                   sellers.import: which tenant is next, and why do the others wait?
                   webhooks.deliver: whose endpoint is failing, and why?
                   videos.publish: one video is stuck on a dead part, which you can retry,
                   and another waits for the signal "approval"
        Cluster    n3 is killed now, and comes back
        Access     API keys and their permissions

      You can also repair that video from another terminal:

        export QUERATOR_ENDPOINT=%1$s
        querator explain videos.publish --alias spring-sale
        querator repair videos.publish --alias spring-sale --retry-parts
        querator wait videos.publish --alias spring-sale

      Ctrl-C ends it.
      """;

  @Mixin private final TrialPlace place = new TrialPlace();

  DemoCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    shell.divertLog().accept(output()::note);
    CompletableFuture<Void> stopped = shell.signals().get();
    try (DemoFaults faults = new DemoFaults();
        TrialCluster cluster =
            TrialCluster.start(place.options(NODES, null), faults, output()::note)) {
      List<URI> nodes = cluster.names().stream().map(name -> cluster.node(name).uri()).toList();
      output().note("making queues");
      try (DemoTraffic _ = DemoTraffic.start(nodes)) {
        if (output().isJson()) {
          output().json(Json.object().put("url", nodes.getFirst().toString()));
        } else {
          output().write(TOUR.formatted(nodes.getFirst()));
        }
        String last = cluster.names().stream().toList().getLast();
        cluster.kill(last);
        cluster.start(last);
        faults.lastUntil(stopped);
        output().note("stopping all of it");
      }
    }
    return ExitStatus.OK;
  }
}
