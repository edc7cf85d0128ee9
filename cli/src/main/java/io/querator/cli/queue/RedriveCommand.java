package io.querator.cli.queue;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.item.ErrorFilter;
import io.querator.cli.item.ItemLookup;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.cli.text.UsageException;
import io.querator.client.GoDuration;
import io.querator.client.QueratorException;
import io.querator.client.message.DeadOverviewRequest;
import io.querator.client.message.DeadOverviewResponse;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueRedriveResponse;
import io.querator.client.message.Redrive;
import io.querator.client.message.RedriveCount;
import io.querator.client.message.RedriveKept;
import io.querator.client.message.RedrivesStopRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator redrive`.
@Command(
    name = "redrive",
    description = {
      "move dead-lettered items back to their source queues",
      "%nThe nodes do the work, so the redrive continues if you stop this command."
          + " For one job or its parts, see querator repair."
    },
    footer = {
      "%nExamples:",
      "  querator redrive emails-dead --dry-run",
      "  querator redrive emails-dead --error timeout --rate 50",
      "  querator redrive emails-dead 38j2WTwJsQKcKBGiDlBIgMHJnMb"
    })
public final class RedriveCommand extends NodeCommand {

  @Parameters(index = "0", paramLabel = "DEAD_QUEUE")
  private String deadQueue = "";

  @Parameters(
      index = "1..*",
      paramLabel = "ID",
      description = "only these items, by their current or first ids; default: all")
  private List<String> ids = new ArrayList<>();

  @Option(
      names = "--to",
      paramLabel = "QUEUE",
      description = "move the items to this queue instead")
  private String to = "";

  @Option(names = "--kind", paramLabel = "TEXT", description = "only items of this kind")
  private @Nullable String kind;

  @Option(
      names = "--reference",
      paramLabel = "TEXT",
      description = "only items with this reference")
  private @Nullable String reference;

  @Option(
      names = "--parent",
      paramLabel = "ID",
      description = "only the parts of the job with this origin")
  private @Nullable String parent;

  @Mixin private final ErrorFilter errors = new ErrorFilter();

  @Option(
      names = "--exact",
      description = "--error must equal the whole error; it is not a failure if no item matches")
  private boolean exact;

  @Option(
      names = "--older-than",
      paramLabel = "TIME",
      description = "only items that were dead-lettered at least this long ago")
  private @Nullable Duration olderThan;

  @Option(names = "--max", paramLabel = "N", description = "the maximum number of items to move")
  private @Nullable Integer max;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "the maximum number of items per second; default: no limit")
  private int rate;

  @Option(
      names = "--resume",
      description =
          "continue each job at the step at which it died; this is the default for jobs with checkpoints")
  private boolean resume;

  @Option(
      names = "--restart",
      description =
          "discard each job's checkpoints and signals, so that its finished steps run again")
  private boolean restart;

  @Option(names = "--dry-run", description = "move nothing; count the items by kind and cause")
  private boolean dryRun;

  @Option(names = "--no-wait", description = "return as soon as the redrive has started")
  private boolean noWait;

  @Option(names = "--status", description = "only show the progress of the last redrive")
  private boolean status;

  @Option(names = "--stop", description = "stop the running redrive")
  private boolean stop;

  public RedriveCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() throws InterruptedException {
    if (Collections.frequency(List.of(dryRun, status, stop), true) > 1) {
      throw new UsageException("give only one of --dry-run, --status and --stop");
    }
    if (resume && restart) {
      throw new UsageException("give only one of --resume and --restart");
    }
    if ("".equals(parent)) {
      // An unset shell variable must not select all items.
      throw new UsageException("--parent must not be empty");
    }
    if (stop) {
      client().stopRedrive(RedrivesStopRequest.newBuilder().setDeadQueue(deadQueue).build());
    }
    if (stop || status) {
      print(redrives().last());
      return ExitStatus.OK;
    }
    QueueRedriveResponse answer = client().redrive(request());
    answer.getNotFoundList().forEach(id -> output().note(deadQueue + " has no item " + id));
    if (dryRun) {
      printCounts(answer);
      if (answer.getTotal() == 0 && !answer.hasKept() && !answer.getIncomplete()) {
        reportNoMatch();
      }
      return ExitStatus.OK;
    }
    Redrive redrive =
        noWait
            ? answer.getRedrive()
            : redrives().follow(answer.getRedrive(), shell.signals().get());
    print(redrive);
    boolean nothing =
        redrive.hasEndedAt()
            && !redrive.getStopped()
            && redrive.getMoved() == 0
            && !redrive.hasKept();
    if (nothing && reportNoMatch() && errors.text().isPresent() && !exact) {
      return ExitStatus.FAILED;
    }
    boolean all = redrive.hasEndedAt() && !redrive.getStopped() && !redrive.hasKept();
    return noWait || all ? ExitStatus.OK : ExitStatus.PARTLY;
  }

  private QueueRedriveRequest request() {
    QueueRedriveRequest.Builder request =
        QueueRedriveRequest.newBuilder()
            .setDeadQueue(deadQueue)
            .setTo(to)
            .setRate(rate)
            .setDryRun(dryRun)
            .setByCause(dryRun && !exact && !output().isJson());
    Optional.ofNullable(max).ifPresent(request::setMax);
    Optional.ofNullable(kind).ifPresent(request::setKind);
    Optional.ofNullable(reference).ifPresent(request::setReference);
    Optional.ofNullable(parent).ifPresent(request::setParent);
    if (resume || restart) {
      request.setResume(resume);
    }
    if (exact) {
      request.setError(errors.exactText());
    } else {
      errors.addTo(request);
    }
    Optional.ofNullable(olderThan).map(GoDuration::format).ifPresent(request::setOlderThan);
    if (!ids.isEmpty()) {
      addIds(request);
    }
    return request.build();
  }

  private void addIds(QueueRedriveRequest.Builder request) {
    new ItemLookup(client(), deadQueue)
        .require(ids).stream()
            .map(found -> found.getItem().getId())
            .distinct()
            .forEach(request::addIds);
  }

  /// Says that the filters matched no item, and shows the causes that the dead items do have.
  ///
  /// @return false if the queue is empty
  private boolean reportNoMatch() {
    DeadOverviewResponse overview;
    try {
      overview =
          client()
              .deadOverview(
                  DeadOverviewRequest.newBuilder()
                      .setDeadQueue(deadQueue)
                      .setGrouped(true)
                      .setByCause(true)
                      .build());
    } catch (QueratorException e) {
      output()
          .note("no item matches; the errors of the dead items cannot be read: " + e.getMessage());
      return true;
    }
    if (overview.getDeadQueuesCount() == 0) {
      output().note(deadQueue + " is empty");
      return false;
    }
    output()
        .note(
            "none of the %s in %s matches. The %s errors are:"
                .formatted(
                    Words.count(overview.getDeadQueues(0).getItems(), "item"),
                    deadQueue,
                    errors.text().isPresent() ? "closest" : "most frequent"));
    ClosestErrors.of(errors.text().orElse(""), overview.getGroupsList())
        .forEach(line -> output().note("  " + line));
    return true;
  }

  private Redrives redrives() {
    return new Redrives(client(), deadQueue);
  }

  private void print(Redrive redrive) {
    if (output().isJson()) {
      output().json(Json.of(redrive));
      return;
    }
    String ended = redrive.getStopped() ? ", then it was stopped" : "";
    output()
        .line(
            "moved "
                + Words.count(redrive.getMoved(), "item")
                + " out of "
                + deadQueue
                + (redrive.hasEndedAt() ? ended : " so far; see --status and --stop"));
    noteKept(redrive.getKept());
  }

  private void printCounts(QueueRedriveResponse answer) {
    if (output().isJson()) {
      output().json(Json.of(answer));
      return;
    }
    List<Column<RedriveCount>> columns =
        List.of(
            Column.number("ITEMS", RedriveCount::getCount),
            Column.text("KIND", RedriveCount::getKind),
            Column.text(exact ? "ERROR" : "CAUSE", RedriveCount::getError));
    new Listing<>(output(), columns, Json::of).add(answer.getCountsList()).end();
    output()
        .note(
            "would move "
                + (answer.getIncomplete() ? "at least " : "")
                + Words.count(answer.getTotal(), "item"));
    noteKept(answer.getKept());
  }

  private void noteKept(RedriveKept kept) {
    redrives().explain(kept).forEach(output()::note);
  }
}
