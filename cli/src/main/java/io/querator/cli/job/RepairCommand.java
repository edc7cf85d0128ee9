package io.querator.cli.job;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.item.AliasOption;
import io.querator.cli.item.ItemLookup;
import io.querator.cli.job.Repair.Action;
import io.querator.cli.queue.Redrives;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.cli.text.UsageException;
import io.querator.client.QueratorException;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueRedriveResponse;
import io.querator.client.message.Redrive;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator repair`.
@Command(
    name = "repair",
    description = {
      "retry the failed parts of a job, or resume or restart a dead job",
      "%nName the job's own queue, not a dead-letter queue. Without an option, the command only says"
          + " what each repair would run."
    },
    footer = {
      "%nExamples:",
      "  querator repair videos \"$ID\"",
      "  querator repair videos \"$ID\" --retry-parts"
    })
public final class RepairCommand extends NodeCommand {
  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "ID",
      description = "the id that produce has printed")
  private @Nullable String id;

  @Mixin private final AliasOption alias = new AliasOption();

  @Option(
      names = "--retry-parts",
      description = "run the dead parts again, at every depth; their splits need require_success")
  private boolean retryParts;

  @Option(names = "--resume", description = "continue a dead job at the step at which it died")
  private boolean resume;

  @Option(
      names = "--rerun-step",
      paramLabel = "STEP",
      description = "resume a dead job, and run the step that has rejected it again")
  private @Nullable String rerunStep;

  @Option(
      names = "--restart",
      description = "run a dead job from the start, without its checkpoints and signals")
  private boolean restart;

  @Option(names = "--dry-run", description = "only say what would run")
  private boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "do not ask before a restart repeats finished steps")
  private boolean yes;

  private int moved;

  public RepairCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<Action> chosen = Stream.of(Action.values()).filter(this::isChosen).toList();
    if (chosen.size() > 1) {
      throw new UsageException(
          "give only one of --retry-parts, "
              + (rerunStep == null ? "--resume" : "--rerun-step")
              + " and --restart");
    }
    if ("".equals(rerunStep)) {
      throw new UsageException("--rerun-step needs the name of a step");
    }
    ItemLookup lookup = new ItemLookup(client(), queue);
    RepairPlanner planner = RepairPlanner.of(lookup, alias.resolve(id, lookup));
    if (chosen.isEmpty()) {
      offer(
          Stream.of(Action.RETRY_PARTS, Action.RESUME, Action.RESTART).map(planner::plan).toList());
      return ExitStatus.OK;
    }
    Repair repair = rerunStep == null ? planner.plan(chosen.getFirst()) : planner.rerun(rerunStep);
    repair.warnings().forEach(output()::note);
    if (!repair.isPossible()) {
      throw new CommandFailure(ExitStatus.FAILED, repair.describe());
    }
    if (dryRun) {
      output().report(repair.describe(), repair.json().put("dry_run", true));
      return ExitStatus.OK;
    }
    output().note(repair.describe());
    if (restart && planner.hasProgress() && !yes) {
      output().confirm("repeat the finished steps of the job");
    }
    run(repair);
    output()
        .done(
            "queued " + Words.count(moved, retryParts ? "part" : "job") + " again",
            repair.json().put("moved", moved));
    return moved > 0 && !repair.warnings().isEmpty()
        ? ExitStatus.PARTLY
        : ExitStatus.of(moved, repair.items());
  }

  private boolean isChosen(Action action) {
    return switch (action) {
      case RETRY_PARTS -> retryParts;
      case RESUME -> resume && rerunStep == null;
      case RERUN_STEP -> rerunStep != null;
      case RESTART -> restart;
    };
  }

  private void offer(List<Repair> repairs) {
    if (output().isJson()) {
      new Listing<Repair>(output(), List.of(), Repair::json).add(repairs).end();
    } else {
      repairs.forEach(repair -> output().line(repair.describe() + "."));
    }
    repairs.forEach(repair -> repair.warnings().forEach(output()::note));
    if (repairs.stream().anyMatch(Repair::isPossible)) {
      output().note("nothing was changed; add one of these options to repair the job");
    }
  }

  /// Runs the redrives one after the other, because a dead-letter queue allows only one at a time.
  private void run(Repair repair) throws InterruptedException {
    Future<Void> stopped = shell.signals().get();
    try {
      for (QueueRedriveRequest request : repair.redrives()) {
        redrive(request, stopped);
      }
    } catch (QueratorException e) {
      throw moved == 0
          ? e
          : CommandFailure.of(e).after("queued only " + Words.count(moved, "part"));
    }
  }

  private void redrive(QueueRedriveRequest request, Future<Void> stopped)
      throws InterruptedException {
    Redrives redrives = new Redrives(client(), request.getDeadQueue());
    QueueRedriveResponse begun = client().redrive(request);
    begun
        .getNotFoundList()
        .forEach(gone -> output().note(request.getDeadQueue() + " has no item " + gone));
    Redrive redrive = redrives.follow(begun.getRedrive(), stopped);
    if (!redrive.hasEndedAt()
        || redrive.getStopped()
        || !redrive.getId().equals(begun.getRedrive().getId())) {
      throw new CommandFailure(
          ExitStatus.PARTLY,
          "the redrive of "
              + request.getDeadQueue()
              + " has started, but its outcome is not known; querator explain shows the state of the job");
    }
    moved += redrive.getMoved();
    redrives.explain(redrive.getKept()).forEach(output()::note);
  }
}
