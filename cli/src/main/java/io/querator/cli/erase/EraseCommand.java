package io.querator.cli.erase;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.queue.ItemCount;
import io.querator.cli.queue.QueueEdits;
import io.querator.cli.queue.RemovalOptions;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.cli.text.UsageException;
import io.querator.client.Limits;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `querator erase`.
@Command(
    name = "erase",
    description =
        "delete all jobs of a tenant, with their results, follow-ups, parts and dead letters",
    footer = {"%nExample:", "  querator erase --tenant acme --namespace shop --dry-run"})
public final class EraseCommand extends NodeCommand {
  @Option(
      names = "--tenant",
      paramLabel = "NAME",
      required = true,
      description = "the tenant whose jobs are deleted")
  private String tenant = "";

  @Option(
      names = "--namespace",
      paramLabel = "NAME",
      description = "the namespace whose queues are searched; default: _system")
  private String namespace = Limits.SYSTEM_NAMESPACE;

  @Mixin private final RemovalOptions removal = new RemovalOptions();

  private boolean leavesPause;

  public EraseCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() throws IOException {
    // The API would take an empty name as a request for all tenants or all namespaces.
    if (tenant.isEmpty() || namespace.isEmpty()) {
      throw new UsageException("--tenant and --namespace cannot be empty; give a name");
    }
    OtherPlaces others = new OtherPlaces(client(), progress(), tenant);
    NamespaceJobs jobs = NamespaceJobs.open(connection(), output(), namespace, tenant);
    if (removal.isDryRun()) {
      return report(erasure(jobs, others, true));
    }
    if (!removal.isConfirmed()) {
      ErasureReport plan = erasure(jobs, others, true);
      if (plan.items() == 0) {
        return report(plan);
      }
      plan.printLeft(output());
      var _ =
          removal.agree(output(), "erase", count(plan), () -> count(erasure(jobs, others, true)));
    }
    return report(erasure(jobs, others, false));
  }

  private ErasureReport erasure(NamespaceJobs jobs, OtherPlaces others, boolean onlyCounts) {
    TenantPauses pauses = new TenantPauses(new QueueEdits(client()), output(), tenant);
    ErasureReport report;
    try {
      report = new Erasure(jobs, progress(), pauses, tenant, onlyCounts).run();
    } finally {
      leavesPause |= !pauses.resume();
    }
    others.addTo(report, jobs);
    return report;
  }

  /// Jobs move between the queues of the namespace, so only their total is compared.
  private ItemCount count(ErasureReport plan) {
    return new ItemCount(
        describe(plan), plan.items(), Map.of(namespace, plan.items()), plan.isLowerBound());
  }

  private QueueProgress progress() {
    return new QueueProgress(output()::note, System::nanoTime);
  }

  private String describe(ErasureReport report) {
    return "%s%s of tenant %s in the namespace %s"
        .formatted(
            report.isLowerBound() ? "at least " : "",
            Words.count(report.items(), "item"),
            tenant,
            namespace);
  }

  private int report(ErasureReport report) {
    if (output().isJson()) {
      output()
          .json(
              report
                  .json()
                  .put("tenant", tenant)
                  .put("namespace", namespace)
                  .put("dry_run", removal.isDryRun()));
    } else {
      report.print(output());
      output().note((removal.isDryRun() ? "would erase " : "erased ") + describe(report));
    }
    return report.isComplete() && !leavesPause ? ExitStatus.OK : ExitStatus.PARTLY;
  }
}
