package io.querator.cli.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cli.queue.QueueList;
import io.querator.cli.shell.Terminal;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueuesOverviewResponse;
import io.querator.client.message.StorageNotice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class NoticeTest {
  private static final Path DASHBOARD =
      Path.of("../dashboard/src/main/resources/io/querator/dashboard");

  @Test
  void labelsAndRatesEveryNoticeAsTheDashboardDoes() throws IOException {
    Matcher labels =
        Pattern.compile("(\\w+): \\['(dead|warn)', '([^']+)']")
            .matcher(Files.readString(DASHBOARD.resolve("shared/widgets.js")));

    assertThat(labels.results())
        .isNotEmpty()
        .allSatisfy(label -> {
          QueueOverview queue =
              QueueOverview.newBuilder().setQueueName("mail").addNotices(label.group(1)).build();
          Notice notice = Notice.of(queue);

          assertThat(QueueList.notices(queue)).isEqualTo(label.group(3));
          assertThat(notice.severity())
              .isEqualTo(label.group(2).equals("dead") ? Severity.CRITICAL : Severity.WARNING);
        });
  }

  @Test
  void ratesEveryNoticeOfStoragesAsTheDashboardDoes() throws IOException {
    Matcher kinds =
        Pattern.compile("([\\w-]+)'?: \\(.*\\) => \\(\\{\\s+state: '(\\w+)'")
            .matcher(Files.readString(DASHBOARD.resolve("shared/problems.js")));

    assertThat(kinds.results())
        .hasSize(8)
        .allSatisfy(kind -> {
          StorageNotice told =
              StorageNotice.newBuilder()
                  .setNotice(kind.group(1))
                  .setTitle("title")
                  .setAdvice("advice")
                  .build();
          Severity severity = kind.group(2).equals("dead") ? Severity.CRITICAL : Severity.WARNING;

          assertThat(
                  Notice.all(
                      QueuesOverviewResponse.newBuilder()
                          .addAllStorageNotices(List.of(told, told))
                          .build()))
              .containsExactly(new Notice(severity, "title", "advice"));
        });
  }

  @Test
  void leadsWithBlockedWorkflowsAndNamesTheCommandThatExplainsThem() {
    QueueOverview blocked =
        QueueOverview.newBuilder()
            .setQueueName("videos")
            .addNotices("join_blocked")
            .setTitle("Workflows make no progress in videos")
            .setBlockedJoins(4)
            .build();
    QueuesOverviewResponse overview =
        QueuesOverviewResponse.newBuilder().addItems(blocked).setAll(blocked).build();

    assertThat(new TopFrame(overview, Notice.all(overview)).lines(new Terminal.Size(24, 80), false))
        .startsWith("4 workflows are blocked")
        .containsSequence(
            "- Workflows make no progress in videos",
            "  For details, run `querator explain QUEUE`.");
  }

  @Test
  void leavesRoomForQueuesOnASmallScreen() {
    QueueOverview stuck =
        QueueOverview.newBuilder().setQueueName("q".repeat(200)).addNotices("stuck").build();
    QueuesOverviewResponse overview =
        QueuesOverviewResponse.newBuilder()
            .addAllItems(Collections.nCopies(100, stuck))
            .setMatching(100)
            .build();

    List<String> lines =
        new TopFrame(overview, Notice.all(overview)).lines(new Terminal.Size(20, 60), false);

    assertThat(lines)
        .hasSize(20)
        .startsWith("100 things need you now")
        .endsWith("and 93 more")
        .allMatch(line -> line.length() <= 60);
  }
}
