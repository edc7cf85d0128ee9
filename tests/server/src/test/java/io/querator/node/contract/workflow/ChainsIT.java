package io.querator.node.contract.workflow;

import static io.querator.node.contract.ChainCalls.to;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.QueratorException;
import io.querator.client.message.PartitionsListRequest;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartCounts;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueResumeRequest;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.client.message.StorageItemsFindRequest;
import io.querator.client.message.Subscription;
import io.querator.client.work.Codec;
import io.querator.client.work.Handler;
import io.querator.client.work.NewItem;
import io.querator.client.work.Results;
import io.querator.client.work.Worker;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.ChainCalls.Leased;
import io.querator.node.contract.ChainsContract;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// [ChainsContract] on one node, and the cases that do not depend on the number of nodes.
@ExtendWith(SharedServer.class)
public class ChainsIT extends ChainsContract {
  private final TestServer server;
  private final ChainCalls calls;

  public ChainsIT(TestServer server) {
    this.server = server;
    calls = new ChainCalls(server.client());
  }

  @Override
  public ChainCalls calls() {
    return calls;
  }

  private static void assertRefused(String message, ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOf(QueratorException.class).hasMessageContaining(message);
  }

  @Test
  void changesNothingIfACallIsRefused() {
    String queue = calls.queue();
    String id = calls.produce(queue, QueueProduceItem.newBuilder().setGroup("g"));
    Leased leased = calls.lease(queue);

    assertThatThrownBy(() -> calls.complete(leased, "", to("", "a"), to("missing", "b")))
        .isInstanceOfSatisfying(
            QueratorException.class,
            e ->
                assertThat(e.details())
                    .containsEntry("reason", "no-target")
                    .containsEntry("ids", id));
    assertRefused(
        "result is invalid; cannot be greater than '65536' bytes",
        () -> calls.complete(leased, "r".repeat(65_537)));
    assertRefused(
        "priority is invalid", () -> calls.complete(leased, "", to("", "a").setPriority(9)));
    QueueProduceItem.Builder[] tooMany =
        Stream.generate(() -> to("", "")).limit(10_001).toArray(QueueProduceItem.Builder[]::new);
    assertRefused(
        "then is invalid; max_items is 10000 but received 10001",
        () -> calls.complete(leased, "", tooMany));
    assertRefused(
        "parts is invalid; max_items is 10000 but received 10001",
        () -> calls.split(leased, "", tooMany));
    assertRefused(
        "a part cannot be unique", () -> calls.split(leased, "", to("", "a").setUniqueKey("k")));
    assertRefused(
        "a part cannot wait in the group of its own item",
        () -> calls.split(leased, "", to("", "a").setGroup("g")));
    assertRefused("timeout is invalid; cannot be less than '1s'", () -> calls.split(leased, "0s"));
    assertRefused("queue_name is invalid", () -> calls.produce(queue, to(queue, "a")));
    assertRefused("queue keeps nothing; set keep on", () -> calls.state(queue, id));

    calls.complete(leased, "");
    assertRefused("does not exist", () -> calls.complete(leased, "", to("", "late")));
    assertRefused("does not exist", () -> calls.split(leased, "", to("", "late")));
    assertThat(calls.figures(queue))
        .extracting(QueueOverview::getOutgoing, QueueOverview::getWaiting)
        .containsOnly(0);
  }

  @Test
  void refusesWhatATopicCannotDo() {
    String topic = calls.queue(request -> request.setTopic(true).setDeadQueue(""));
    String keeping = calls.keeping();
    Subscription.Builder subscription = Subscription.newBuilder().setQueueName(keeping);

    assertRefused("queue is a topic; subscribe a queue to", () -> calls.lease(topic));
    assertRefused("is a topic", () -> calls.client().subscribe(subscription.setTo(topic).build()));
    assertRefused(
        "only with an until in the past",
        () -> calls.client().subscribe(subscription.setTo(keeping).build()));
    assertRefused("is a topic", () -> calls.queue(request -> request.setDeadQueue(topic)));
    assertRefused(
        "at least '1m'", () -> calls.queue(request -> request.setTopic(true).setKeep("0s")));
  }

  @Test
  @Tag("long")
  void refusesMoreThanAHundredSubscriptions() {
    Subscription.Builder subscription =
        Subscription.newBuilder().setQueueName(calls.keeping()).setTo(calls.queue());
    IntStream.range(0, 100)
        .forEach(i -> calls.client().subscribe(subscription.setName("s" + i).build()));

    assertRefused(
        "a queue can have at most 100",
        () -> calls.client().subscribe(subscription.setName("more").build()));
  }

  @Test
  void appliesUniqueKeysWhenFollowUpsArrive() {
    String source = calls.queue();
    String target = calls.queue();
    calls.produce(source, "a");

    calls.complete(
        calls.lease(source),
        "",
        to(target, "b").setUniqueKey("k"),
        to(target, "c").setUniqueKey("k"),
        to(target, "d").setDelay("1h"));

    await().until(() -> calls.figures(source).getOutgoing() == 0);
    assertThat(calls.figures(target))
        .extracting(QueueOverview::getWaiting, QueueOverview::getScheduled)
        .containsOnly(1);
  }

  @Test
  void deadLettersAPartWhoseQueueIsDeleted() {
    String source = calls.queue();
    String target = calls.queue();
    pauseProducers(target);
    String id = calls.produce(source, "a");
    calls.split(calls.lease(source), "", to(target, "b"));

    calls
        .client()
        .deleteQueue(QueuesDeleteRequest.newBuilder().setQueueName(target).setForce(true).build());

    assertThat(calls.lease(source).item().getParts().getFailed()).isOne();
    assertThat(calls.parts(source, id))
        .extracting(QueuePart::getReason)
        .containsExactly("no_queue");
    assertThat(calls.lease(source + "-dead").item().getDeadFrom()).isEqualTo(target);
  }

  @Test
  void continuesAGroupedItemWhenItsJoinTimesOut() {
    String queue = calls.queue();
    String slow = calls.queue();
    String id = calls.produce(queue, QueueProduceItem.newBuilder().setGroup("g"));
    calls.produce(queue, QueueProduceItem.newBuilder().setGroup("g"));

    calls.split(calls.lease(queue), "1s", to(slow, "a"));
    Leased continued = calls.lease(queue);
    calls.complete(calls.lease(slow), "late");
    await().until(() -> calls.figures(slow).getOutgoing() == 0);

    assertThat(continued.item().getOrigin()).isEqualTo(id);
    assertThat(continued.item().getParts())
        .isEqualTo(QueuePartCounts.newBuilder().setTotal(1).build());
    assertThat(calls.parts(queue, id)).isEmpty();
  }

  @Test
  void findsAnItemByTheIdThatADuplicateGot() {
    String queue = calls.keeping();
    QueueProduceItem.Builder unique = QueueProduceItem.newBuilder().setUniqueKey("k");
    calls.produce(queue, unique);
    calls.fail(calls.lease(queue), "first error", false);
    String id = calls.produce(queue, unique);

    calls.complete(calls.lease(queue), "done");

    assertThat(calls.state(queue, id).getItem().getResult()).isEqualTo("done");
  }

  @Test
  void keepsJoinsResultsAndSubscriptionsWhenThePartitionCountChanges() {
    String videos = calls.queue(request -> request.setKeep("1h").setRequestedPartitions(3));
    String segments = calls.queue(request -> request.setRequestedPartitions(3));
    String copies = calls.queue();
    calls.client().subscribe(Subscription.newBuilder().setQueueName(videos).setTo(copies).build());
    List<String> ids = new ArrayList<>();
    Set<Integer> partitions = new HashSet<>();
    pauseProducers(segments);
    while (partitions.size() < 3) {
      String name = "film" + ids.size();
      produceWithoutKey(videos, QueueProduceItem.newBuilder().setTenant(name));
      Leased film = calls.lease(videos);
      ids.add(film.item().getId());
      partitions.add(film.partition());
      calls.split(film, "", to(segments, name), to(segments, name).setGroup(name));
    }

    setPartitions(videos, 1);
    setPartitions(segments, 1);
    calls.client().resume(QueueResumeRequest.newBuilder().setQueueName(segments).build());
    calls.lease(segments, 2 * ids.size()).forEach(part -> calls.complete(part, ""));
    for (Leased film : calls.lease(videos, ids.size())) {
      calls.complete(film, film.item().getParts().getCompleted() + " parts");
    }

    assertThat(ids).allMatch(id -> calls.state(videos, id).getItem().getResult().equals("2 parts"));
    assertThat(calls.lease(copies, ids.size()))
        .extracting(copy -> copy.item().getParent())
        .containsExactlyInAnyOrderElementsOf(ids);
    assertThat(partitionCount(videos)).isEqualTo(3);

    calls
        .client()
        .putQueue(QueuesPutRequest.newBuilder().setQueueName(videos).setKeep("1ms").build());
    await().until(() -> partitionCount(videos) == 1);
    calls
        .client()
        .putQueue(QueuesPutRequest.newBuilder().setQueueName(videos).setKeep("1h").build());
    setPartitions(videos, 2);
    Leased last;
    do {
      String name = "film" + ids.size();
      ids.add(calls.produce(videos, QueueProduceItem.newBuilder().setGroup(name)));
      last = calls.lease(videos);
      calls.complete(last, "");
      assertThat(calls.lease(copies).item().getParent()).isEqualTo(ids.getLast());
    } while (last.partition() == 0);
  }

  /// A partition that has got an idempotency key is dropped only when that key has expired.
  private void produceWithoutKey(String queue, QueueProduceItem.Builder item) {
    server
        .api()
        .ok(
            Call.QUEUE_PRODUCE,
            QueueProduceRequest.newBuilder()
                .setQueueName(queue)
                .setRequestTimeout("1m")
                .addItems(item));
  }

  private void pauseProducers(String queue) {
    calls
        .client()
        .pause(QueuePauseRequest.newBuilder().setQueueName(queue).setProduce(true).build());
  }

  private void setPartitions(String queue, int count) {
    calls
        .client()
        .putQueue(
            QueuesPutRequest.newBuilder()
                .setQueueName(queue)
                .setRequestedPartitions(count)
                .build());
  }

  private int partitionCount(String queue) {
    return calls
        .client()
        .partitions(PartitionsListRequest.newBuilder().setQueueName(queue).build())
        .getPartitionsCount();
  }

  @Test
  void deletesAKeptItemByItsOrigin() {
    String queue = calls.keeping();
    String id = calls.produce(queue, "a");
    calls.complete(calls.lease(queue), "secret");
    assertThat(
            calls
                .client()
                .findItem(
                    StorageItemsFindRequest.newBuilder().setQueueName(queue).setId(id).build())
                .getState())
        .isEqualTo("completed");

    calls
        .client()
        .deleteItems(StorageItemsDeleteRequest.newBuilder().setQueueName(queue).addIds(id).build());

    assertThat(calls.state(queue, id).getState()).isEqualTo("gone");
    assertThat(calls.figures(queue).getKept()).isZero();
  }

  @Test
  @Tag("long")
  void runsAJoinOfThousandsOfPartsWithJavaWorkers() throws TimeoutException {
    String sums = calls.keeping();
    String squares = calls.queue(request -> request.setRequestedPartitions(2));
    String audit = calls.queue();
    String id = calls.produce(sums, "2500");
    Handler<String> sum =
        item -> {
          if (item.step() == 0) {
            item.splitWithText(
                IntStream.range(0, Integer.parseInt(item.payload()))
                    .mapToObj(n -> NewItem.text(Integer.toString(n)).queue(squares))
                    .toList(),
                "7",
                null);
          } else if (item.attempts() == 1) {
            item.then(NewItem.text("refused").queue("missing"));
          } else {
            long total =
                item.parts().stream().mapToLong(part -> Long.parseLong(part.resultText())).sum();
            item.setResultText(item.memoText() + " " + total);
            item.then(NewItem.text(item.error()).queue(audit));
          }
        };

    try (Worker joins = Worker.builder(calls.client(), sums).handle(Codec.text(), sum).build();
        Worker parts =
            Worker.builder(calls.client(), squares)
                .concurrency(200)
                .handle(
                    Codec.text(),
                    item ->
                        item.setResultText(
                            Long.toString(Math.powExact(Long.parseLong(item.payload()), 2))))
                .build()) {
      joins.start();
      parts.start();

      assertThat(new Results(calls.client(), sums).awaitText(id, Duration.ofMinutes(3), _ -> {}))
          .isEqualTo("7 " + LongStream.range(0, 2500).map(n -> n * n).sum());
    }
    assertThat(calls.lease(audit).payload())
        .contains("then is invalid; no such queue named 'missing'");
  }

  @Test
  void reportsTheProgressOfAJavaWorker() throws TimeoutException {
    String queue = calls.keeping();
    String id = calls.produce(queue, "1");
    CountDownLatch seen = new CountDownLatch(1);
    Handler<String> handler =
        item -> {
          item.progress("half");
          seen.await();
          item.setResultText("done");
        };

    try (Worker worker =
        Worker.builder(calls.client(), queue).handle(Codec.text(), handler).build()) {
      worker.start();

      assertThat(
              new Results(calls.client(), queue)
                  .awaitText(id, Duration.ofMinutes(1), _ -> seen.countDown()))
          .isEqualTo("done");
    }
  }
}
