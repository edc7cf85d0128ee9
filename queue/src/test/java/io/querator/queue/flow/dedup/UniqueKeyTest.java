package io.querator.queue.flow.dedup;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.AddCommand.ImportItem;
import io.querator.queue.FlowHarness;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.TransferCommand;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.model.Unique;
import io.querator.storage.Micros;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.state.BatchId;
import io.querator.storage.state.TransferSender;
import io.querator.storage.state.TransferSource;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class UniqueKeyTest {

  private static final Duration NOW = Duration.ZERO;
  private static final Duration DELAY = Duration.ofSeconds(10);
  private static final Unique REPLACE = new Unique(Unique.While.WAITING, 0, true, 0);

  private final FlowHarness queue = new FlowHarness(Flow.NONE, LoopHarness.small(4, 4));

  private boolean isDuplicate(Unique unique, String text) {
    return !queue.produce(unique, NOW, text).duplicates().isEmpty();
  }

  @Test
  void leavesTheOtherItemsOfTheGroupAlone() {
    queue.produce("/order/charge");
    queue.produce(Unique.WAITING, NOW, "/order:receipt/1", "/order:receipt/2");
    queue.produce(REPLACE, NOW, "/order:index/1");
    queue.produce(REPLACE, NOW, "/order:index/2");

    assertThat(queue.workOff(10))
        .containsExactly("/order/charge", "/order:receipt/1", "/order:index/2");
  }

  @Test
  void findsAnItemFarBackInItsGroupAfterAFailover() {
    queue.produce(100, "/a/#");
    List<ItemId> first = queue.produce(Unique.WAITING, NOW, "/a:k/1").ids();
    queue.loop.restart();
    queue.loop.advance(DELAY);

    assertThat(queue.produce(Unique.WAITING, NOW, "/a:k/2").ids()).isEqualTo(first);
    assertThat(isDuplicate(Unique.WAITING, "/b:k/1")).isFalse();
    assertThat(isDuplicate(Unique.WAITING, "t/a:k/1")).isFalse();
  }

  @Test
  void followsAnItemThroughItsDelayItsLeaseAndARetry() {
    queue.produce(Unique.DONE, DELAY, "/a:k/1");
    assertThat(isDuplicate(Unique.WAITING, "/a:k/delayed")).isTrue();
    queue.loop.clock.advance(DELAY);
    assertThat(isDuplicate(Unique.WAITING, "/a:k/waking")).isTrue();
    assertThat(isDuplicate(Unique.WAITING, "/a:k/waiting")).isTrue();

    LeasedItem leased = queue.loop.lease(1).getFirst();
    queue.loop.advance(DELAY);
    assertThat(queue.loop.storedKeys()).as("once the item is leased").isEmpty();
    assertThat(isDuplicate(Unique.DONE, "/a:k/leased")).isTrue();
    queue.retry(leased, NOW);
    queue.loop.restart();
    assertThat(isDuplicate(Unique.WAITING, "/a:k/retrying")).isTrue();

    assertThat(queue.workOff(10)).containsExactly("/a:k/1");
    assertThat(isDuplicate(Unique.DONE, "/a:k/2")).isFalse();
  }

  @Test
  void keepsAPeriodAfterItsItemIsDone() {
    Unique within = new Unique(Unique.While.WITHIN, Micros.of(DELAY), false, 0);
    queue.produce(within, NOW, "/a:k/1");
    queue.workOff(1);
    queue.loop.advance(DELAY.dividedBy(2));

    assertThat(isDuplicate(within, "/a:k/2")).isTrue();
    assertThat(isDuplicate(within, "/a:other/1")).isFalse();
    queue.loop.advance(DELAY);
    assertThat(isDuplicate(within, "/a:k/3")).isFalse();
  }

  @Test
  void findsItemsThatWereAddedWithoutDeduplication() {
    queue.produce("/a:k/1", "/a:k/2");
    for (String text : List.of("/b:k/1", "/b:k/2")) {
      long absent = ImportItem.NOT_GIVEN;
      ImportItem item = new ImportItem(FlowHarness.content(text), "", absent, absent, 0, 0);
      queue.ask(new AddCommand.Import(List.of(item), 0));
    }

    assertThat(queue.produce(Unique.WAITING, NOW, "/a:k/3", "/b:k/3").duplicates()).hasSize(2);
    assertThat(queue.workOff(10)).hasSize(4);
  }

  @Test
  void acceptsARedrivenItemWhoseKeyIsInUse() {
    queue.produce(Unique.WAITING, NOW, "/a:k/new");
    TransferItem item = new TransferItem("id", FlowHarness.content("/a:k/redriven"));
    Transfer transfer = new Transfer(Transfer.Reason.REDRIVE, TransferTarget.of("work"), item);
    TransferSender sender = new TransferSender("dead", LoopHarness.KEY, TransferSource.DEAD);

    queue.ask(new TransferCommand.Accept(sender, new BatchId(1, 1), List.of(transfer), null));

    assertThat(queue.work(10)).containsExactly("/a:k/new");
    assertThat(isDuplicate(Unique.WAITING, "/a:k/third")).isTrue();
    assertThat(queue.workOff(10)).containsExactly("/a:k/redriven");
  }

  @Test
  void followsADelayedItemThatIsRunEarly() {
    List<ItemId> ids = queue.produce(Unique.WAITING, DELAY, "/a:k/1").ids();

    assertThat(queue.ask(new JobCommand.RunNow(ids)).ids()).isEmpty();

    assertThat(isDuplicate(Unique.WAITING, "/a:k/2")).isTrue();
  }
}
