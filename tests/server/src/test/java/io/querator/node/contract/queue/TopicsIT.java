package io.querator.node.contract.queue;

import static io.querator.node.contract.ChainCalls.to;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Timestamp;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueReason;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueResumeRequest;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.ScheduleRequest;
import io.querator.client.message.Subscription;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.ChainCalls.Leased;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestServer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Topics with the habits that users bring from other brokers, and together with other features.
@ExtendWith(SharedServer.class)
final class TopicsIT {
  @AutoClose private final QueratorClient client;
  private final ChainCalls calls;
  private final List<String> warnings = new ArrayList<>();
  private final String topic;
  private final String mail;

  TopicsIT(TestServer server) {
    client = server.client();
    client.onWarning(warnings::add);
    calls = new ChainCalls(client);
    topic = calls.queue(request -> request.setTopic(true).setDeadQueue(""));
    mail = calls.keeping();
  }

  private static Subscription.Builder copying(String from, String to, String... kinds) {
    return Subscription.newBuilder().setQueueName(from).setTo(to).addAllKinds(List.of(kinds));
  }

  /// Returns the warnings of the call.
  private String subscribe(Subscription.Builder subscription) {
    warnings.clear();
    client.subscribe(subscription.build());
    return String.join("\n", warnings);
  }

  private static Timestamp minutesAgo(int minutes) {
    return Timestamp.newBuilder()
        .setSeconds(Instant.now().getEpochSecond() - 60L * minutes)
        .build();
  }

  private List<String> reasons(String queue) {
    return calls.explain(queue, "").getReasonsList().stream().map(QueueReason::getCode).toList();
  }

  private void pauseProducers(String queue) {
    client.pause(QueuePauseRequest.newBuilder().setQueueName(queue).setProduce(true).build());
  }

  private void resume(String queue) {
    client.resume(QueueResumeRequest.newBuilder().setQueueName(queue).build());
  }

  @Test
  void explainsAHealthyTopicWithoutAdviceAboutProducers() {
    subscribe(copying(topic, mail));
    calls.produce(topic, "a");
    calls.lease(mail);

    assertThat(calls.explain(topic, "").getAnswer())
        .isEqualTo("This is a topic with 1 subscription and 1 kept item.");
    assertThat(reasons(topic)).containsExactly("topic");
  }

  @Test
  void refusesAnotherStartOrTargetUnderTheSameName() {
    Subscription.Builder replay =
        copying(topic, mail).setSince(minutesAgo(2)).setUntil(minutesAgo(1));
    assertThat(subscribe(copying(topic, mail))).isEmpty();

    for (var other : List.of(replay, copying(topic, calls.queue()).setName(mail))) {
      assertThatThrownBy(() -> subscribe(other)).hasMessageContaining("another to or since");
    }

    assertThat(subscribe(replay.setName("replay"))).isEmpty();
    assertThat(subscribe(replay)).isEmpty();
    assertThat(reasons(topic)).contains("subscription_ended");
    assertThat(subscribe(replay.setName("empty").clearSince())).contains("copies nothing");
  }

  @Test
  void aPutWithoutSinceKeepsTheItemsThatAreNotCopiedYet() {
    pauseProducers(mail);
    subscribe(copying(topic, mail).setSince(minutesAgo(1)));
    calls.produce(topic, "a");
    await().until(() -> calls.subscriptions(topic).getFirst().getBehindSeconds() > 0);

    subscribe(copying(topic, mail));
    resume(mail);

    assertThat(calls.lease(mail).item().getParentQueue()).isEqualTo(topic);
  }

  @Test
  void refusesOtherPartitionsWhileASubscriptionIsBehind() {
    var change =
        QueuesPutRequest.newBuilder().setQueueName(topic).setRequestedPartitions(4).build();
    pauseProducers(mail);
    subscribe(copying(topic, mail));
    calls.produce(topic, "a");

    assertThatThrownBy(() -> client.putQueue(change)).hasMessageContaining("is behind");

    resume(mail);
    calls.lease(mail);
    await().ignoreExceptions().until(() -> client.putQueue(change).getResult().equals("updated"));
  }

  @Test
  void warnsWhenANewEndTimeStopsOrResumesASubscription() {
    subscribe(copying(topic, mail));

    assertThat(subscribe(copying(topic, mail).setUntil(minutesAgo(-60)))).isEmpty();
    assertThat(subscribe(copying(topic, mail).setUntil(minutesAgo(1))))
        .contains("copies no new items");
    assertThat(subscribe(copying(topic, mail))).contains("continues from there");
  }

  @Test
  void refusesKindsThatAreWrittenAsInOtherBrokers() {
    assertThat(subscribe(copying(topic, mail, "order.paid"))).isEmpty();
    assertThat(subscribe(copying(topic, mail, "order.*", "c++", "issue#1"))).isEmpty();
    assertThat(subscribe(copying(topic, mail, "user.*"))).contains("now has only [user.*]");
    for (String kind : List.of("#", "order.#", "order.>", "order/+/paid", "a,b")) {
      assertThatThrownBy(() -> subscribe(copying(topic, mail, kind)))
          .hasMessageContaining("the only wildcard is *");
    }
  }

  @Test
  void copiesOnceForEachOfTwoOverlappingSubscriptionsAndSaysSo() {
    subscribe(copying(topic, mail, "order.*", "*.paid"));

    assertThat(subscribe(copying(topic, mail, "user.new").setName("users"))).isEmpty();
    assertThat(subscribe(copying(topic, mail, "order.paid").setName("paid")))
        .contains("two copies");
    calls.produce(topic, to("", "a").setKind("order.paid"));

    calls.lease(mail, 2);
    assertThat(calls.subscriptions(topic))
        .extracting(Subscription::getCopied)
        .containsExactlyInAnyOrder(1, 1, 0);
  }

  @Test
  void reportsSubscriptionsThatFeedEachOther() {
    String second = calls.keeping();
    String third = calls.keeping();
    subscribe(copying(mail, second, "order.*"));
    subscribe(copying(second, third));

    assertThat(subscribe(copying(third, mail, "user.*"))).isEmpty();
    assertThat(subscribe(copying(third, mail))).contains("part of a loop");

    calls.produce(mail, to("", "a").setKind("order.paid"));
    List.of(mail, second, third).forEach(queue -> calls.complete(calls.lease(queue), ""));
    assertThat(calls.lease(mail).item().getParentQueue()).isEqualTo(third);
    assertThat(reasons(mail)).contains("subscription_suspect");
  }

  @Test
  void namesTheSubscriptionsThatEndWithAQueue() {
    subscribe(copying(topic, mail).setName("in"));
    subscribe(copying(mail, calls.queue()).setName("out"));

    client.deleteQueue(QueuesDeleteRequest.newBuilder().setQueueName(mail).setForce(true).build());

    assertThat(String.join(" ", warnings)).contains("'in' of '" + topic, "'out' of '" + mail);
  }

  @Test
  void keepsItemsUntilASubscriptionHasCopiedThem() {
    String paused = calls.queue();
    pauseProducers(paused);
    subscribe(copying(mail, paused));
    calls.produce(mail, "a");
    calls.complete(calls.lease(mail), "");
    assertThat(reasons(mail)).contains("subscription_paused");

    client.putQueue(QueuesPutRequest.newBuilder().setQueueName(mail).setKeep("1ms").build());

    await().until(() -> calls.subscriptions(mail).getFirst().getBehindSeconds() > 2);
    assertThat(reasons(mail)).contains("behind");
    resume(paused);
    assertThat(calls.lease(paused).item().getParentQueue()).isEqualTo(mail);
  }

  @Test
  void warnsAboutEachSettingThatAnUpdateIgnores() {
    QueueInfo info = calls.explain(mail, "").getInfo();
    client.updateQueue(info);
    assertThat(warnings).isEmpty();

    client.updateQueue(info.toBuilder().setNamespace("other").build());

    assertThat(String.join(" ", warnings)).contains("stays in the namespace");
    assertThatThrownBy(() ->
            client.updateQueue(QueueInfo.newBuilder().setQueueName(mail).setTopic(true).build()))
        .hasMessageContaining("is not a topic");
  }

  @Test
  void copiesThePriorityTenantAndGroup() {
    subscribe(copying(topic, mail));

    calls.produce(topic, to("", "a").setPriority(1).setTenant("acme").setGroup("cart"));

    QueueLeaseItem copy = calls.lease(mail).item();
    assertThat(copy.getPriority()).isOne();
    assertThat(copy.getTenant()).isEqualTo("acme");
    assertThat(copy.getGroup()).isEqualTo("cart");
  }

  @Test
  void redrivesADeadCopyToItsSubscriberWithTheSameParent() {
    String audit = calls.queue();
    subscribe(copying(topic, mail));
    subscribe(copying(mail, audit));
    String id = calls.produce(topic, "a");
    calls.fail(calls.lease(mail), "down", true);
    await().until(() -> calls.figures(mail + "-dead").getWaiting() == 1);

    client.redrive(QueueRedriveRequest.newBuilder().setDeadQueue(mail + "-dead").build());

    Leased again = calls.lease(mail);
    assertThat(again.item())
        .extracting(QueueLeaseItem::getParentQueue, QueueLeaseItem::getParent)
        .containsExactly(topic, id);
    calls.complete(again, "");
    assertThat(calls.lease(audit).payload()).isEqualTo("a");
    assertThat(calls.subscriptions(mail).getFirst().getCopied()).isOne();
    assertThat(calls.figures(topic).getKept()).isOne();
  }

  @Test
  void publishesADeadItemThatIsRedrivenIntoATopic() {
    subscribe(copying(topic, mail));
    calls.produce(mail, "a");
    calls.fail(calls.lease(mail), "down", true);
    await().until(() -> calls.figures(mail + "-dead").getWaiting() == 1);

    client.redrive(
        QueueRedriveRequest.newBuilder().setDeadQueue(mail + "-dead").setTo(topic).build());

    assertThat(calls.lease(mail).item())
        .extracting(QueueLeaseItem::getParentQueue, QueueLeaseItem::getError)
        .containsExactly(topic, "");
  }

  @Test
  void publishesPartsAndFollowUpsWithoutWaitingForTheSubscribers() {
    String jobs = calls.queue();
    subscribe(copying(topic, mail));
    calls.produce(jobs, "job");

    calls.split(calls.lease(jobs), "", to(topic, "plain"), to(topic, "grouped").setGroup("g"));
    Leased joined = calls.lease(jobs);
    calls.complete(joined, "", to(topic, "then").setDelay("10ms"));

    assertThat(joined.item().getParts().getCompleted()).isEqualTo(2);
    assertThat(calls.lease(mail, 3))
        .noneMatch(copy -> copy.item().hasPart())
        .extracting(Leased::payload)
        .containsExactlyInAnyOrder("plain", "grouped", "then");
  }

  @Test
  void deduplicatesEventsButNotTheirReplay() {
    subscribe(copying(topic, mail));
    QueueProduceItem.Builder event = to("", "a").setUniqueKey("k").setUnique("1h");
    String id = calls.produce(topic, event);
    calls.complete(calls.lease(mail), "");

    assertThat(calls.produce(topic, event)).isEqualTo(id);
    subscribe(copying(topic, mail).setName("again").setSince(minutesAgo(10)));

    assertThat(calls.lease(mail).item().getParent()).isEqualTo(id);
    assertThat(calls.figures(topic).getKept()).isOne();
  }

  @Test
  void doesNotDeduplicateEventsWithoutADeduplicationPeriod() {
    subscribe(copying(topic, mail));
    QueueProduceItem.Builder event = to("", "a").setUniqueKey("k");
    String id = calls.produce(topic, event);
    calls.lease(mail);

    assertThat(calls.produce(topic, event)).isNotEqualTo(id);
  }

  @Test
  void publishesEachRunOfASchedule() {
    subscribe(copying(topic, mail));
    client.putSchedule(
        Schedule.newBuilder()
            .setQueueName(topic)
            .setName("tick")
            .setEvery("1h")
            .setPaused(true)
            .setItem(to("", "tick"))
            .build());

    for (int run = 0; run < 2; run++) {
      String id =
          client
              .runSchedule(ScheduleRequest.newBuilder().setQueueName(topic).setName("tick").build())
              .getId();
      Leased copy = calls.lease(mail);
      assertThat(copy.item().getParent()).isEqualTo(id);
      calls.complete(copy, "");
    }
  }

  @Test
  void copiesEveryEventOnceIfTheTargetsPartitionsChangeWhileTheSubscriptionWaits() {
    subscribe(copying(topic, mail));
    client.putQueue(
        QueuesPutRequest.newBuilder().setQueueName(topic).setRequestedPartitions(3).build());
    pauseProducers(mail);
    List<String> ids = new ArrayList<>();

    for (int partitions : List.of(1, 3, 2)) {
      client.putQueue(
          QueuesPutRequest.newBuilder()
              .setQueueName(mail)
              .setRequestedPartitions(partitions)
              .build());
      IntStream.range(0, 8)
          .forEach(i -> ids.add(calls.produce(topic, to("", "a").setTenant("t" + i))));
    }
    resume(mail);

    assertThat(calls.lease(mail, ids.size()))
        .extracting(copy -> copy.item().getParent())
        .containsExactlyInAnyOrderElementsOf(ids);
    assertThat(calls.subscriptions(topic).getFirst().getCopied()).isEqualTo(ids.size());
  }
}
