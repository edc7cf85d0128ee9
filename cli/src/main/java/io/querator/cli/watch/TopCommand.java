package io.querator.cli.watch;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.queue.QueueList;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Format;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Terminal;
import io.querator.cli.shell.TerminalText;
import io.querator.cli.text.DurationArgument;
import io.querator.cli.text.UsageException;
import io.querator.client.Call;
import io.querator.client.QueratorException;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.QueuesOverviewResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator top`.
@Command(
    name = "top",
    description = {
      "show all queues live, with problems first",
      "%nPress s to sort by the next column and q to quit. Without a terminal, the "
          + "command prints once. With -o ndjson, it prints one line per interval."
    })
public final class TopCommand extends NodeCommand {
  private static final String BY_NOTICE = "notice";
  private static final List<String> SORTS =
      List.of(
          BY_NOTICE,
          "name",
          "waiting",
          "leased",
          "scheduled",
          "delayed",
          "retrying",
          "dead",
          "oldest",
          "in",
          "out",
          "failed",
          "consumers");

  /// If a refresh takes longer than this, the screen marks its statistics as stale.
  private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(3);

  @Parameters(
      paramLabel = "FILTER",
      arity = "0..1",
      description = "part of a queue name, ~dead or ~notice")
  private String filter = "";

  @Option(
      names = "--sort",
      paramLabel = "BY",
      description =
          "notice (the default), name, waiting, leased, scheduled, delayed, retrying, dead, oldest, in, out, failed or consumers")
  private String sort = BY_NOTICE;

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      description = "the time between two updates; default: 1s")
  private Duration interval = Duration.ofSeconds(1);

  @Option(names = "--once", description = "print once and exit")
  private boolean once;

  public TopCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected Format defaultFormat() {
    return Format.TABLE;
  }

  @Override
  public Integer call() throws InterruptedException {
    DurationArgument.within("--interval", interval, Duration.ofMillis(100), Duration.ofHours(1));
    if (!SORTS.contains(sort)) {
      throw new UsageException(
          "--sort must be one of " + String.join(", ", SORTS) + ", not '" + sort + "'");
    }
    TopFrame first = frame(request -> QueueList.overview(client(), request));
    switch (output().format()) {
      case JSON -> output().json(first.json());
      case NDJSON -> stream(first);
      case TSV ->
          new Listing<>(
                  output(),
                  QueueList.columns(Format.TSV, first.overview().getItemsList()),
                  QueueList::json)
              .add(first.overview().getItemsList())
              .end();
      case TABLE -> {
        if (once || !shell.ansi()) {
          Terminal.Size size = new Terminal.Size(Integer.MAX_VALUE, Terminal.size(shell).columns());
          output().write(String.join("\n", first.lines(size, shell.coloured())) + "\n");
        } else {
          show(first);
        }
      }
    }
    return ExitStatus.OK;
  }

  private void stream(TopFrame first) throws InterruptedException {
    Future<Void> stopped = shell.signals().get();
    output().json(first.json());
    while (!once && !Shell.endsWithin(stopped, interval)) {
      output().json(frame(client()::overview).json());
    }
  }

  private void show(TopFrame first) throws InterruptedException {
    CompletableFuture<Void> quit = shell.signals().get();
    // Closing the client aborts a call that is waiting for a node.
    quit.thenRun(client()::close);
    try (Screen screen = new Screen(output(), quit)) {
      TopFrame frame = first;
      draw(screen, frame);
      while (!quit.isDone()) {
        if (screen.awaitKey(interval).equals(Optional.of('s'))) {
          sort = SORTS.get((SORTS.indexOf(sort) + 1) % SORTS.size());
        }
        try {
          frame = frame(request -> client().call(Call.QUEUES_OVERVIEW, request, REFRESH_TIMEOUT));
          draw(screen, frame);
        } catch (QueratorException e) {
          if (!quit.isDone()) {
            draw(
                screen,
                new TopFrame(
                    frame.overview(),
                    List.of(
                        new Notice(
                            Severity.CRITICAL,
                            "These figures are old; trying again",
                            String.valueOf(e.getMessage())))));
          }
        }
      }
    }
  }

  private String title() {
    return "querator top  "
        + connection().context().urlText()
        + "  by "
        + sort
        + "  (s sorts, q quits)";
  }

  private void draw(Screen screen, TopFrame frame) {
    Terminal.Size size = Terminal.size(shell);
    // Leave the last column empty, because terminals differ in how they wrap after it.
    Terminal.Size room = new Terminal.Size(size.rows() - 1, Math.max(1, size.columns() - 1));
    List<String> lines = new ArrayList<>(List.of(TerminalText.cut(title(), room.columns())));
    lines.addAll(frame.lines(room, shell.coloured()));
    screen.draw(lines);
  }

  /// The notices cover all queues, regardless of the filter and the sort order.
  private TopFrame frame(Function<QueuesOverviewRequest, QueuesOverviewResponse> ask) {
    QueuesOverviewResponse shown =
        ask.apply(
            QueuesOverviewRequest.newBuilder()
                .setSort(sort)
                .setFilter(filter)
                .setFailures(true)
                .build());
    boolean hasAll = shown.getItemsCount() == shown.getQueues() || shown.getNoticesCount() == 0;
    return new TopFrame(
        shown,
        Notice.all(
            hasAll
                ? shown
                : ask.apply(
                    QueuesOverviewRequest.newBuilder()
                        .setSort(BY_NOTICE)
                        .setFilter("~notice")
                        .setFailures(true)
                        .build())));
  }
}
