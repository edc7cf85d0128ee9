package io.querator.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.node.peer.message.Wire;
import io.querator.queue.PendingWork;
import io.querator.service.routing.PartitionReport;
import io.querator.service.stats.QueueStats;
import org.junit.jupiter.api.Test;

final class StatsCodecTest {
  @Test
  void carriesPendingWorkBetweenDifferentClocks() {
    Wire.QueueStats.Builder sent = Wire.QueueStats.newBuilder();
    sent.addPartitionsBuilder();
    assertThat(StatsCodec.stats(sent.build(), 100).pending()).isEqualTo(PendingWork.NONE);
    sent.addPartitionsBuilder()
        .setPartition(1)
        .setPendingKind(1)
        .setPendingName("mail")
        .setPendingAge(30);

    QueueStats owner = StatsCodec.stats(sent.build(), 100);
    QueueStats asker = StatsCodec.stats(StatsCodec.message(owner, 110), 5_000);

    assertThat(asker.pending())
        .isEqualTo(new PendingWork(PendingWork.Kind.SUBSCRIPTION, "mail", 4_960));
  }

  @Test
  void carriesBlockedGroupsAndAHoldBetweenDifferentClocks() {
    Wire.QueueStats.Builder sent = Wire.QueueStats.newBuilder();
    sent.addPartitionsBuilder().setOldestFree(0).setBlockedGroups(2);
    sent.addPartitionsBuilder().setPartition(1).setOldestFree(0).setHoldLeft(30);

    QueueStats owner = StatsCodec.stats(sent.build(), 100);
    QueueStats asker = StatsCodec.stats(StatsCodec.message(owner, 110), 5_000);

    assertThat(asker.retrying().blockedGroups()).isEqualTo(2);
    assertThat(asker.partitions())
        .extracting(PartitionReport::heldUntil)
        .containsExactly(0L, 5_020L);
  }
}
