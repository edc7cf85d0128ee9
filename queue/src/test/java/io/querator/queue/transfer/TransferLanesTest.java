package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.QueueSettings;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TransferLanesTest {
  private static final QueueSettings SETTINGS =
      new QueueSettings(Duration.ofMinutes(1), Duration.ofHours(1), 0, "dead");

  private final TransferLanes lanes = new TransferLanes(10_000);

  private long addRow(int target) {
    long lane = ChainRows.lane(ChainRows.OUTGOING, target);
    lanes.add(new ItemHead(Position.notReady(target), 0, 0, 0, lane, 0, 0, ""));
    return lane;
  }

  @Test
  void startsAHealthyLaneWhileTheRetriesOfManyOthersHang() {
    IntStream.range(0, 20).forEach(this::addRow);
    for (int round = 0; round < 3; round++) {
      List<TransferLane> failing = lanes.begin(SETTINGS, 0);
      failing.forEach(lane -> lane.waitsFor = "down");
      failing.forEach(TransferLane::endTask);
    }
    List<TransferLane> hanging = lanes.begin(SETTINGS, 0);
    assertThat(hanging).isNotEmpty();
    assertThat(lanes.nextBegin(SETTINGS)).isEqualTo(Long.MAX_VALUE);

    long healthy = addRow(100);

    assertThat(lanes.nextBegin(SETTINGS)).isEqualTo(Long.MIN_VALUE);
    assertThat(lanes.begin(SETTINGS, 0)).extracting(TransferLane::dueAt).containsExactly(healthy);
  }

  @Test
  void aLoadStartsBehindTheRowsThatWereDeliveredEarlier() {
    TransferLane lane = lanes.dead;
    lane.add(deadRow(10), 1);
    lane.add(deadRow(20), 1);
    lane.add(deadRow(30), 1);

    lane.remove(Position.notReady(10));
    assertThat(lane.beginLoad().position()).isEqualTo(Position.notReady(9));
    lane.load(List.of(deadRow(20)), false);
    lane.remove(Position.notReady(20));
    assertThat(lane.beginLoad().position()).isEqualTo(Position.notReady(19));
  }

  @Test
  void theNextPassLoadsASkippedRowAgain() {
    TransferLane lane = lanes.dead;
    lane.load(List.of(deadRow(10)), false);
    lane.pass.skip(Position.notReady(10), 0);
    lane.beginLoad();
    lane.load(List.of(deadRow(20)), true);
    lane.add(deadRow(30), 5);
    lane.pass.skip(Position.notReady(30), 0);

    assertThat(lane.prepareTask(SETTINGS, 0)).isTrue();

    assertThat(lane.beginLoad().position()).isEqualTo(Position.notReady(9));
  }

  private static ItemHead deadRow(long number) {
    return new ItemHead(Position.notReady(number), 0, 0, 0, ItemHead.NEVER, 0, 0, "");
  }

  private void addDeadAndRedrivenRows() {
    lanes.add(new ItemHead(Position.notReady(101), 0, 0, 0, ItemHead.NEVER, 0, 0, ""));
    lanes.add(new ItemHead(Position.notReady(102), 0, 0, 0, ItemHead.REDRIVEN, 0, 0, ""));
  }

  @Test
  void startsDeadLettersAndRedrivesWhileOtherLanesWaitForRoom() {
    IntStream.range(0, 20).forEach(this::addRow);
    assertThat(lanes.begin(SETTINGS, 0)).hasSize(8);

    addDeadAndRedrivenRows();

    assertThat(lanes.nextBegin(SETTINGS)).isEqualTo(Long.MIN_VALUE);
    assertThat(lanes.begin(SETTINGS, 0)).containsExactly(lanes.dead, lanes.redriven);
    assertThat(lanes.nextBegin(SETTINGS)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void deadLettersAndRedrivesTakeNoRoomFromOtherLanes() {
    addDeadAndRedrivenRows();
    assertThat(lanes.begin(SETTINGS, 0)).hasSize(2);

    IntStream.range(0, 20).forEach(this::addRow);

    assertThat(lanes.begin(SETTINGS, 0)).hasSize(8);
  }
}
