package io.querator.node.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.access.OtherNode;
import io.querator.api.quota.QuotaUse;
import io.querator.queue.AddCommand;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.LeasedItem;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.TransferCommand;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.service.TestService;
import io.querator.service.lease.LeasePeers.Answer;
import io.querator.service.lease.LeasePeers.Hinted;
import io.querator.service.lease.WaitingCall;
import io.querator.service.routing.Peers.Target;
import io.querator.service.stats.QueueStats;
import io.querator.storage.AccessChange;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemContent;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.BatchId;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.TransferSender;
import io.querator.storage.state.TransferSource;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a node asks another one for is done there, and answered, in either form.
@Timeout(60)
class QueueMessagesTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leaseItemsAndGiveThemBack(boolean earlierForm) {
    try (TwoNodes nodes = new TwoNodes()) {
      nodes.usesEarlierForm = earlierForm;
      nodes.queue.produce(TestService.items(null, "a", "b"), nodes.owner.soon());

      LeaseAnswer.Leased leased = (LeaseAnswer.Leased) lease(nodes, nodes.target);
      assertThat(leased.items())
          .extracting(item -> new String(item.content().payload(), UTF_8))
          .containsExactly("a", "b");
      GiveBack named = GiveBack.of(leased);
      GiveBack unnamed = new GiveBack(named.ids(), GiveBack.UNNAMED, named.deadline());
      nodes.peers.execute(nodes.target, unnamed, nodes.owner.soon());
      await().until(() -> nodes.slot.hasReady());

      Target gone = new Target(TwoNodes.OWNER, nodes.queue.name(), new PartitionKey(1));
      assertThat(lease(nodes, gone)).isEqualTo(new LeaseAnswer.Ended(Reason.MOVED));
    }
  }

  @Test
  void reportWhatBecameOfALeaseThatIsGivenBack() {
    try (TwoNodes nodes = new TwoNodes()) {
      nodes.queue.produce(TestService.items(null, "a"), nodes.owner.soon());
      GiveBack lease = GiveBack.of((LeaseAnswer.Leased) lease(nodes, nodes.target));
      Target gone = new Target(TwoNodes.OWNER, nodes.queue.name(), new PartitionKey(1));
      long soon = nodes.owner.soon();

      assertThat(nodes.peers.execute(gone, lease, soon))
          .isEqualTo(new Outcome.NotExecuted<>(Reason.MOVED));
      assertThat(nodes.peers.execute(nodes.target, lease, soon))
          .isEqualTo(new Outcome.Done<>(true));
      assertThat(nodes.peers.execute(nodes.target, lease, soon))
          .isEqualTo(new Outcome.Done<>(false));
    }
  }

  /// Previous release: the lease is kept for the next owner.
  @Test
  void giveNoNamedLeaseBackToThePreviousRelease() {
    try (TwoNodes nodes = new TwoNodes()) {
      nodes.unknownSubjects.add(QueueSubject.GIVE_BACK.name());
      nodes.queue.produce(TestService.items(null, "a"), nodes.owner.soon());
      GiveBack lease = GiveBack.of((LeaseAnswer.Leased) lease(nodes, nodes.target));

      assertThat(nodes.peers.execute(nodes.target, lease, nodes.owner.soon()))
          .isEqualTo(new Outcome.NotExecuted<>(Reason.MOVED));
    }
  }

  private static LeaseAnswer lease(TwoNodes nodes, Target target) {
    return nodes.lease(target, new Waiter("client", 2), nodes.owner.soon());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void moveDeadItemsOnce(boolean earlierForm) {
    try (TwoNodes nodes = new TwoNodes()) {
      nodes.usesEarlierForm = earlierForm;
      TransferItem dead =
          new TransferItem("id", new ItemContent("k", "r", "e", new byte[] {1}, new byte[] {2}));
      KeyHash key = KeyHash.of('d', "id");
      long soon = nodes.owner.soon();

      assertThat(nodes.peers.checkEmpty(nodes.target, soon)).isEqualTo(new Outcome.Done<>(true));
      assertThat(nodes.peers.execute(nodes.target, new AddCommand.FindKey(key), soon))
          .isEqualTo(new Outcome.Done<>(Optional.empty()));
      for (int i = 0; i < 2; i++) {
        assertThat(
                nodes.peers.execute(
                    nodes.target, new TransferCommand.LegacyTakeDead(List.of(dead)), soon))
            .isEqualTo(new Outcome.Done<>(true));
      }
      assertThat(nodes.peers.execute(nodes.target, new AddCommand.FindKey(key), soon))
          .isInstanceOfSatisfying(
              Outcome.Done.class, done -> assertThat((Optional<?>) done.value()).isPresent());
      assertThat(nodes.peers.checkEmpty(nodes.target, soon)).isEqualTo(new Outcome.Done<>(false));
      LeaseAnswer.Leased leased = (LeaseAnswer.Leased) lease(nodes, nodes.target);
      assertThat(leased.items())
          .singleElement()
          .satisfies(item -> assertThat(item.content().extra()).containsExactly(2));
      assertThat(
              nodes.peers.execute(
                  nodes.target, new TransferCommand.LegacyForgetDead(List.of(key)), soon))
          .isEqualTo(new Outcome.Done<>(true));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void neverReportAPartitionThatIsNotThereAsEmpty(boolean earlierForm) {
    try (TwoNodes nodes = new TwoNodes()) {
      nodes.usesEarlierForm = earlierForm;
      Target gone = new Target(TwoNodes.OWNER, nodes.queue.name(), new PartitionKey(1));

      assertThat(nodes.peers.checkEmpty(gone, nodes.owner.soon()))
          .isEqualTo(
              earlierForm ? new Outcome.Done<>(false) : new Outcome.NotExecuted<>(Reason.MOVED));
    }
  }

  @Test
  void transferABatchOnce() {
    try (TwoNodes nodes = new TwoNodes()) {
      long soon = nodes.owner.soon();
      String queue = nodes.queue.name();
      TransferSender sender = new TransferSender(queue, nodes.slot.key(), TransferSource.REDRIVEN);
      ItemContent content = TestService.content("a");
      TransferTarget target = new TransferTarget(queue, 3);
      List<Transfer> transfers =
          List.of(
              new Transfer(Transfer.Reason.REDRIVE, target, new TransferItem("id", content)),
              new Transfer(
                  Transfer.Reason.CRON_RUN, target, new TransferItem("run ALLOW row a", content)));
      BatchId batch = new BatchId(1L << 41, -7);
      TransferCommand.Accept offer = new TransferCommand.Accept(sender, batch, transfers, null);

      Outcome<BatchDecision> first = nodes.peers.execute(nodes.target, offer, soon);
      Outcome<BatchDecision> again = nodes.peers.execute(nodes.target, offer, soon);

      List<LeasedItem> items = ((LeaseAnswer.Leased) lease(nodes, nodes.target)).items();
      BatchDecision.Run run = new BatchDecision.Run(1, items.get(1).id().toString(), false);
      assertThat(List.of(first, again))
          .containsOnly(new Outcome.Done<>(new BatchDecision(batch, true, List.of(run))));
      assertThat(nodes.slot.hasReady()).isFalse();
      assertThat(
              nodes.peers.execute(
                  nodes.target, new TransferCommand.IsSettled(nodes.slot.key()), soon))
          .isEqualTo(new Outcome.Done<>(true));
    }
  }

  @Test
  void tellWhatIsInQueues() {
    try (TwoNodes nodes = new TwoNodes()) {
      nodes.queue.produce(TestService.items(null, "a", "b"), nodes.owner.soon());
      lease(nodes, nodes.target);
      nodes.owner.queue(1).produce(TestService.items(null, "c"), nodes.owner.soon());

      List<QueueStats> one = stats(nodes, nodes.queue.name());

      assertThat(one).singleElement().isEqualTo(nodes.owner.node.stats().here(nodes.queue));
      assertThat(one.getFirst().leased()).isEqualTo(2);
      assertThat(one.getFirst().consumers()).hasSize(1);
      assertThat(stats(nodes, "")).hasSize(2);
      assertThat(stats(nodes, "nothing")).isEmpty();
    }
  }

  private static List<QueueStats> stats(TwoNodes nodes, String queue) {
    return nodes.peers.stats(TwoNodes.OWNER, queue).orElseThrow();
  }

  @Test
  void tellWhatHasChangedOfAccess() {
    try (TwoNodes nodes = new TwoNodes()) {
      Instant now = Instant.parse("2030-01-01T00:00:00.123456Z");
      List<AccessChange> changes =
          List.of(
              new AccessChange(1, "role", "a", "{}", now),
              new AccessChange(2, "role", "a", null, now),
              new AccessChange(3, "of a later version", "b", "{}", now));
      OtherNode owner = nodes.peers.accessNodes().getFirst();

      assertThat(owner.tell(changes.subList(1, 2), Duration.ofSeconds(10))).hasValue(0);
      assertThat(owner.tell(changes, Duration.ofSeconds(10))).hasValue(3);
      assertThat(AccessCodec.changes(AccessCodec.message(changes))).isEqualTo(changes);
    }
  }

  @Test
  void tellWhatNamespacesUse() {
    try (TwoNodes nodes = new TwoNodes()) {
      assertThat(nodes.peers.quotaUses())
          .containsExactly(Map.entry(TwoNodes.OWNER, Optional.of(Map.of())));
      Map<String, QuotaUse> uses = Map.of("a", new QuotaUse(1L << 40, 2, 3));
      assertThat(QuotaCodec.uses(QuotaCodec.message(uses))).isEqualTo(uses);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void compareCallsThatWait(boolean earlierForm) {
    try (TwoNodes nodes = new TwoNodes()) {
      nodes.usesEarlierForm = earlierForm;
      long now = Micros.of(nodes.owner.node.clock().instant());
      WaitingCall call = new WaitingCall(nodes.queue.name(), "client", 7, now, now + 9_000_000);

      assertThat(nodes.peers.register(TwoNodes.OWNER, call)).isEqualTo(Answer.YES);
      nodes.peers.unregister(TwoNodes.OWNER, call);
      assertThat(nodes.peers.yields(TwoNodes.OWNER, call)).isEqualTo(Answer.YES);
      assertThat(nodes.peers.hint(TwoNodes.OWNER, nodes.queue.name(), nodes.slot.key(), 1))
          .isEqualTo(Hinted.NOBODY);
      nodes.lostRequests.add("queue/announce");
      assertThat(nodes.peers.announce(nodes.queue.name()).get(TwoNodes.OWNER))
          .succeedsWithin(Duration.ofSeconds(60))
          .isEqualTo(true);
      assertThat(nodes.requests).containsKey("queue/announce");
    }
  }
}
