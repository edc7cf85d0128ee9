package io.querator.cli.job;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.item.AliasOption;
import io.querator.cli.item.ItemLookup;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Format;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.cli.text.UsageException;
import io.querator.client.QueratorException;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartGroup;
import io.querator.client.message.QueuePartsRequest;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator parts`.
@Command(
    name = "parts",
    description = {
      "list or summarize the parts of an item that has split",
      "%nWithout options, a script gets the parts that have ended, with their results."
    },
    footer = {
      "%nExamples:",
      "  querator parts videos \"$ID\" --summary",
      "  querator parts videos \"$ID\" --open",
      "  querator parts videos \"$QUERATOR_ITEM_ORIGIN\" -o ndjson"
    })
public final class PartsCommand extends NodeCommand {
  private static final List<Column<QueuePart>> RESULTS =
      List.of(
          Column.number("PART", QueuePart::getPart),
          Column.fixed("STATE", QueuePart::getState),
          Column.text("RESULT", QueuePart::getResult),
          Column.fixed("REASON", QueuePart::getReason),
          Column.text("ERROR", part -> Words.firstLine(part.getError())));

  private static final List<Column<QueuePart>> DETAILS =
      List.of(
          Column.fixed("PART", QueuePart::getPart),
          Column.fixed("STATE", QueuePart::getState),
          Column.text("QUEUE", QueuePart::getQueueName),
          Column.fixed("ID", QueuePart::getOrigin),
          Column.number("ATTEMPTS", part -> part.hasEndedAt() ? "" : part.getAttempts()),
          Column.text("PROGRESS", QueuePart::getProgress),
          Column.text("ERROR", part -> Words.firstLine(part.getError())));

  private static final List<Column<QueuePartGroup>> GROUPS =
      List.of(
          Column.fixed("PARTS", QueuePartGroup::getCount),
          Column.fixed("STATE", QueuePartGroup::getState),
          Column.text("QUEUE", QueuePartGroup::getQueueName),
          Column.text("OBSTACLE", QueuePartGroup::getObstacle),
          Column.text("CAUSE", group -> group.getMixed() ? "(various)" : group.getCause()));

  private static final Comparator<QueuePart> PROBLEMS_FIRST =
      Comparator.comparing((QueuePart part) -> !part.getState().equals("dead"))
          .thenComparing(part -> part.getError().isEmpty() && part.getObstacle().isEmpty());

  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "ID",
      description = "the id that produce has printed")
  private @Nullable String id;

  @Mixin private final AliasOption alias = new AliasOption();

  @Option(names = "--open", description = "only the parts that have not ended")
  private boolean open;

  @Option(names = "--all", description = "all parts, with the open and the failed ones first")
  private boolean all;

  @Option(names = "--summary", description = "count the parts by state, queue and cause of error")
  private boolean summary;

  @Option(
      names = "--state",
      paramLabel = "STATE",
      description = "only parts in a state such as dead, failed, retrying, leased or waiting")
  private String state = "";

  @Option(
      names = "--cause",
      paramLabel = "TEXT",
      description = "only parts whose last error has this cause, or the same cause as this error")
  private @Nullable String cause;

  private final Set<String> hidden = new TreeSet<>();

  public PartsCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    alias.check(id != null);
    boolean selects = open || !state.isEmpty() || cause != null;
    if (all && selects) {
      throw new UsageException("--all does not go with --open, --state or --cause");
    }
    JobPages job =
        new JobPages(client(), queue, alias.resolve(id, new ItemLookup(client(), queue)));
    QueuePartsRequest.Builder selection =
        QueuePartsRequest.newBuilder().setOpen(open).setState(state);
    Optional.ofNullable(cause).ifPresent(selection::setCause);
    if (summary) {
      new Listing<>(output(), GROUPS, Json::of)
          .add(job.summary(selection, hidden))
          .end("there are no such parts");
    } else if (all) {
      printDetails(allParts(job));
    } else if (selects) {
      printDetails(
          job.parts(selection, hidden).flatMap(List::stream).sorted(PROBLEMS_FIRST).toList());
    } else {
      printResults(job);
    }
    if (!hidden.isEmpty()) {
      output().note(JobPages.describeHidden(hidden));
    }
    return ExitStatus.OK;
  }

  /// Reads the open parts first, so that a part which ends in the meantime is not missed.
  private List<QueuePart> allParts(JobPages job) {
    Map<Integer, QueuePart> parts = new LinkedHashMap<>();
    job.openParts(hidden).sorted(PROBLEMS_FIRST).forEach(part -> parts.put(part.getPart(), part));
    for (String ended : List.of("failed", "cancelled", "gone", "completed")) {
      job.parts(QueuePartsRequest.newBuilder().setState(ended), hidden)
          .flatMap(List::stream)
          .forEach(part -> parts.put(part.getPart(), part));
    }
    return List.copyOf(parts.values());
  }

  private void printDetails(List<QueuePart> parts) {
    new Listing<>(output(), DETAILS, Json::of).add(parts).end("there are no such parts");
  }

  private void printResults(JobPages job) {
    Listing<QueuePart> listing = new Listing<>(output(), RESULTS, Json::of);
    job.parts(QueuePartsRequest.newBuilder(), hidden).forEach(listing::add);
    listing.end("no part has ended");
    if (!output().isJson()) {
      mentionOpen(job);
    }
  }

  /// Scripts take every row of stdout for an ended part, so only a terminal gets a second table.
  private void mentionOpen(JobPages job) {
    List<QueuePart> parts;
    try {
      parts = job.openParts(hidden).sorted(PROBLEMS_FIRST).toList();
    } catch (QueratorException e) {
      output().note("the open parts cannot be read: " + e.getMessage());
      return;
    }
    if (parts.isEmpty()) {
      return;
    }
    if (shell.terminal() && output().format() == Format.TABLE) {
      output().write("\nOpen parts:\n");
      printDetails(parts);
    } else {
      output()
          .note(
              "the item also has "
                  + Words.count(parts.size(), "open part")
                  + "; see --open, --all and --summary");
    }
  }
}
