package io.querator.api.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.api.Refusals;
import io.querator.client.RefusalCode;
import io.querator.queue.Outcome.Reason;
import io.querator.service.clusterstats.ClusterStats.Supply;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ShortPollTest {
  private static Optional<RefusalCode> reasonOfTimeout(ShortPoll poll) {
    return poll.explain(Refusals.noLease(Reason.TIMEOUT)).why();
  }

  private static Optional<RefusalCode> reasonAfter(Supply supply) {
    ShortPoll poll = new ShortPoll(() -> supply);
    assertThat(poll.until(1).deliverable().get()).isEqualTo(supply.deliverable());
    return reasonOfTimeout(poll);
  }

  @Test
  void reportsNoItemsOnlyIfEveryPartitionHasConfirmedIt() {
    assertThat(reasonAfter(Supply.NONE)).contains(RefusalCode.NO_ITEMS);
    assertThat(reasonAfter(new Supply(Set.of(1), Set.of()))).contains(RefusalCode.NOT_FINISHED);
    assertThat(reasonAfter(new Supply(Set.of(), Set.of(1)))).contains(RefusalCode.FAILING);
  }

  @Test
  void doesNotReportNoItemsIfTheTimeRanOutBeforeItCouldAsk() {
    assertThat(reasonOfTimeout(new ShortPoll(() -> Supply.NONE)))
        .contains(RefusalCode.NOT_FINISHED);
  }
}
