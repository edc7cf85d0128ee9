package io.querator.api.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.QueueOverview;
import io.querator.client.message.StorageNotice;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class NoticeTextTest {
  @Test
  void givesTheFirstNoticeOfAQueueItsOwnTitle() {
    Stream<QueueOverview.Builder> queues =
        Stream.of(Notice.values())
            .map(notice ->
                QueueOverview.newBuilder()
                    .setQueueName("mail")
                    .addNotices(notice.text())
                    .addNotices("behind"));

    assertThat(queues.map(NoticeText::addTo))
        .allMatch(queue -> queue.getTitle().contains("mail") && queue.getAdvice().endsWith("."))
        .map(QueueOverview.Builder::getTitle)
        .doesNotHaveDuplicates();
  }

  @Test
  void namesAllNodesWithAWrongClockInOneTitle() {
    List<StorageNotice> notices =
        List.of(
            notice("clock", "a"), notice("slow", "b"), notice("clock", "c"), notice("new", "d"));

    assertThat(NoticeText.addTo(notices))
        .map(StorageNotice::getTitle)
        .containsExactly(
            "The clock of a, c is off",
            "The storage main is slow",
            "The clock of a, c is off",
            "The storage main: new");
  }

  private static StorageNotice notice(String code, String node) {
    return StorageNotice.newBuilder().setNotice(code).setNode(node).setStorage("main").build();
  }
}
