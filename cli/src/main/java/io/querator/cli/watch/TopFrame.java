package io.querator.cli.watch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.cli.queue.QueueList;
import io.querator.cli.shell.Format;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Layout;
import io.querator.cli.shell.Terminal;
import io.querator.cli.shell.TerminalText;
import io.querator.cli.shell.Words;
import io.querator.client.message.ExclusiveCounts;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueuesOverviewResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Collectors;

/// One frame of `top`: totals, notices, and as many queues as fit.
record TopFrame(QueuesOverviewResponse overview, List<Notice> notices) {
  private static final String BOLD = "1";
  private static final String RED = "31";
  private static final String YELLOW = "33";
  private static final String PLAIN = "0";

  private record Line(String text, String style) {}

  List<String> lines(Terminal.Size size, boolean coloured) {
    QueueOverview all = overview.getAll();
    ExclusiveCounts counts = QueueList.exclusive(all);
    List<Line> lines = new ArrayList<>();
    lines.add(new Line(summary(), BOLD));
    lines.add(
        new Line(
            Words.count(overview.getQueues(), "queue")
                + ": "
                + counts.getWaiting()
                + " waiting, "
                + counts.getLeased()
                + " leased, "
                + counts.getDelayed()
                + " delayed, "
                + counts.getRetrying()
                + " retrying, "
                + QueueList.workflowCounts(all).stream()
                    .map(text -> text + ", ")
                    .collect(Collectors.joining())
                + (all.getDeadHidden() || all.getDeadIncomplete() ? "at least " : "")
                + all.getDead()
                + " dead; "
                + Words.rate(all.getInRate())
                + "/s in, "
                + Words.rate(all.getOutRate())
                + "/s out",
            PLAIN));
    for (Notice notice : notices.stream().limit(size.rows() / 5).toList()) {
      lines.add(
          new Line(
              (notice.severity() == Severity.CRITICAL ? "! " : "- ") + notice.title(),
              style(notice)));
      if (!notice.detail().isEmpty()) {
        lines.add(new Line("  " + notice.detail(), PLAIN));
      }
      lines.add(new Line("  " + notice.advice(), PLAIN));
    }
    lines.add(new Line("", PLAIN));
    // Reserve two rows for the headings and the count of omitted queues.
    lines.addAll(table(Math.max(0, size.rows() - lines.size() - 2), size.columns()));
    return lines.stream()
        .limit(size.rows())
        .map(line -> {
          String text = TerminalText.cut(TerminalText.safe(line.text()), size.columns());
          return coloured ? "\033[" + line.style() + "m" + text + "\033[0m" : text;
        })
        .toList();
  }

  private String summary() {
    if (notices.isEmpty() && overview.getAll().getDeadHidden()) {
      return "No notices, but your key cannot read all dead-letter queues";
    }
    return Notice.summary(notices, overview.getAll().getBlockedJoins());
  }

  private List<Line> table(int rows, int columns) {
    List<QueueOverview> queues = overview.getItemsList().stream().limit(rows).toList();
    Iterator<String> texts =
        new Layout<>(QueueList.columns(Format.TABLE, queues), columns).lines(queues).iterator();
    List<Line> lines = new ArrayList<>(List.of(new Line(texts.next(), BOLD)));
    queues.forEach(queue ->
        lines.add(
            new Line(
                texts.next(), queue.getNoticesCount() == 0 ? PLAIN : style(Notice.of(queue)))));
    if (overview.getMatching() > queues.size()) {
      lines.add(new Line("and " + (overview.getMatching() - queues.size()) + " more", PLAIN));
    }
    return lines;
  }

  private static String style(Notice notice) {
    return notice.severity() == Severity.CRITICAL ? RED : YELLOW;
  }

  JsonNode json() {
    ObjectNode json = Json.of(overview.toBuilder().clearItems().build()).put("summary", summary());
    json.set("all", QueueList.json(overview.getAll()));
    json.putArray("items").addAll(overview.getItemsList().stream().map(QueueList::json).toList());
    return json;
  }
}
