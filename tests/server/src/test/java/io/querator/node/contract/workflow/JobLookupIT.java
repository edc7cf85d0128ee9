package io.querator.node.contract.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Timestamp;
import io.querator.client.Call;
import io.querator.client.message.PartitionsMoveRequest;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.Reply;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.client.message.StorageItemsRunRequest;
import io.querator.client.message.StorageItemsRunResponse;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.ChainCalls.Leased;
import io.querator.node.contract.Contract;
import io.querator.node.contract.JobNodes;
import io.querator.node.contract.JobNodes.Database;
import io.querator.node.contract.LookupQueue;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The id from a produce works in every call, without a partition.
@ExtendWith(JobNodes.class)
class JobLookupIT {
  @ParameterizedTest
  @CsvSource({
    "POSTGRES,true",
    "POSTGRES,false",
    "MYSQL,true",
    "MYSQL,false",
    "MONGODB,true",
    "MONGODB,false"
  })
  void findsMovesRunsAndDeletesRetriedItems(Database database, boolean keeps) {
    usesOrigins(
        LookupQueue.create(JobNodes.calls(database), 3, keeps), JobNodes.on(database).api());
  }

  /// @param queue has three partitions
  static void usesOrigins(LookupQueue queue, ApiClient api) {
    ChainCalls calls = queue.calls();
    List<String> ids = IntStream.range(0, 6).mapToObj(i -> queue.add(i % 3, "")).toList();
    List<String> withUnknown = Stream.concat(ids.stream(), Stream.of(Contract.FOREIGN_ID)).toList();
    calls.lease(queue.name(), 6).forEach(item -> calls.fail(item, "broken", false));

    StorageItemsRunResponse moved = queue.run("1h", withUnknown);
    assertThat(moved.getNotFoundList())
        .containsExactly(Contract.FOREIGN_ID)
        .isEqualTo(moved.getSkippedList());
    assertThat(ids).allMatch(id -> queue.find(id).getState().equals("scheduled"));
    assertThat(calls.explain(queue.name(), ids.getLast()).getAnswer()).startsWith("It is retrying");

    assertThat(queue.run("", ids).getSkippedList()).isEmpty();
    String leased = calls.lease(queue.name()).item().getOrigin();
    assertThat(queue.run("1h", ids))
        .isEqualTo(StorageItemsRunResponse.newBuilder().addSkipped(leased).build());

    assertThat(queue.delete(api, withUnknown)).containsExactly(Contract.FOREIGN_ID);
    assertThat(queue.delete(api, ids)).isEqualTo(ids);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void deletesOnlyUnfinishedJobsWithSkipEnded(int partitions) {
    ApiClient api = JobNodes.on(Database.POSTGRES).api();
    var calls = JobNodes.calls(Database.POSTGRES);
    String queue = calls.queue(put -> put.setKeep("1h").setRequestedPartitions(partitions));
    String completed = calls.produce(queue, "a");
    calls.complete(calls.lease(queue), "");
    String retried = calls.produce(queue, "b");
    calls.fail(calls.lease(queue), "busy", false);
    var request =
        StorageItemsDeleteRequest.newBuilder()
            .setQueueName(queue)
            .addAllIds(List.of(completed, retried, calls.produce(queue, "c")));

    Reply skipping = api.ok(Call.STORAGE_ITEMS_DELETE, request.setSkipEnded(true));
    Reply plain = api.ok(Call.STORAGE_ITEMS_DELETE, request.clearSkipEnded());

    assertThat(skipping.getNotFoundList()).containsExactly(completed);
    assertThat(plain.getNotFoundList()).hasSize(2).doesNotContain(completed);
  }

  @Test
  void deletesInAllPartitions() {
    ApiClient api = JobNodes.on(Database.POSTGRES).api();
    LookupQueue queue = LookupQueue.create(JobNodes.calls(Database.POSTGRES), 4, false);
    List<String> ids = IntStream.range(0, 8).mapToObj(i -> queue.add(i % 4, "")).toList();

    Reply reply =
        api.ok(
            Call.STORAGE_ITEMS_DELETE,
            StorageItemsDeleteRequest.newBuilder()
                .setQueueName(queue.name())
                .addAllIds(ids)
                .addIds(Contract.FOREIGN_ID));

    assertThat(reply.getNotFoundList()).containsExactly(Contract.FOREIGN_ID);
    assertThat(queue.delete(api, ids)).isEqualTo(ids);
  }

  @ParameterizedTest
  @CsvSource({
    "POSTGRES,true",
    "POSTGRES,false",
    "MYSQL,true",
    "MYSQL,false",
    "MONGODB,true",
    "MONGODB,false"
  })
  @Tag("long")
  void followsAJobThatIsRedrivenOutOfARemovedPartition(Database database, boolean keeps) {
    ChainCalls calls = JobNodes.calls(database);
    LookupQueue queue = LookupQueue.create(calls, 3, keeps);
    String id = queue.add(2, keeps ? "name" : "");
    calls.fail(calls.lease(queue.name()), "broken", true);
    queue.change(request -> request.setRequestedPartitions(2));

    queue.redrive(id);

    assertThat(queue.find(id).getPartition()).isLessThan(2);
    assertThat(calls.explain(queue.name(), id).getReasons(0).getCode()).isEqualTo("waiting");
    calls.split(calls.lease(queue.name()), "", ChainCalls.to("", "part"));
    assertThat(queue.find(id).getStatus()).isEqualTo("waiting_for_parts");
    assertThat(queue.run("1h", List.of(id)).getSkippedList()).containsExactly(id);
    calls.complete(calls.lease(queue.name()), "of the part");
    Leased continued = calls.lease(queue.name());
    assertThat(calls.parts(queue.name(), id))
        .extracting(QueuePart::getResult)
        .containsExactly("of the part");
    if (keeps) {
      CompletableFuture<QueueItem> ended = calls.change(queue.name(), id, "");
      calls.complete(continued, "done");
      assertThat(ended.join().getItem().getResult()).isEqualTo("done");
      assertThat(queue.waitFor("name", "").join()).isEqualTo(ended.join());
    }
    assertThat(queue.delete(JobNodes.on(database).api(), List.of(id))).isEmpty();
    assertThatThrownBy(() -> queue.find(id)).hasMessageContaining("does not exist");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void findsJobsAfterAMoveToAnotherDatabaseAndWithMorePartitions(Database database) {
    ChainCalls calls = JobNodes.calls(database);
    LookupQueue queue = LookupQueue.create(calls, 1, true);
    String completed = queue.add(0, "completed");
    calls.complete(calls.lease(queue.name()), "done");
    String delayed = queue.add(0, "delayed");
    queue.run("1h", List.of(delayed));

    calls
        .client()
        .movePartition(
            PartitionsMoveRequest.newBuilder()
                .setQueueName(queue.name())
                .setStorage(JobNodes.SECOND_STORAGE)
                .build());
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> queue.partitions().getFirst().getStorage().equals(JobNodes.SECOND_STORAGE));
    queue.change(request -> request.setRequestedPartitions(2));

    assertThat(queue.originOf("completed")).isEqualTo(completed);
    assertThat(queue.run("", List.of(delayed)).getSkippedList()).isEmpty();
    assertThat(queue.originOf("delayed")).isEqualTo(delayed);
  }

  @Test
  void answersADuplicateWithTheOriginOfAnItemThatWasMovedSeveralTimes() {
    ChainCalls calls = JobNodes.calls(Database.POSTGRES);
    LookupQueue queue = LookupQueue.create(calls, 1, true);
    QueueProduceItem.Builder unique =
        QueueProduceItem.newBuilder().setUniqueKey("k").setUnique("1h");
    String id = calls.produce(queue.name(), unique);

    Stream.of("1h", "2h", "3h", "").forEach(delay -> queue.run(delay, List.of(id)));
    calls.complete(calls.lease(queue.name()), "");

    assertThat(calls.produce(queue.name(), unique)).isEqualTo(id);
  }

  @Test
  void movesLargeItemsToAGivenTime() {
    ChainCalls calls = JobNodes.calls(Database.POSTGRES);
    LookupQueue queue = LookupQueue.create(calls, 1, true);
    List<String> ids =
        Stream.generate(() -> calls.produce(queue.name(), "x".repeat(3_000_000))).limit(4).toList();
    Timestamp time =
        Timestamp.newBuilder()
            .setSeconds(Instant.parse("2100-01-01T00:00:00Z").getEpochSecond())
            .build();

    StorageItemsRunResponse moved =
        calls
            .client()
            .runItems(
                StorageItemsRunRequest.newBuilder()
                    .setQueueName(queue.name())
                    .addAllIds(ids)
                    .setEnqueueAt(time)
                    .build());

    assertThat(moved.getSkippedList()).isEmpty();
    assertThat(ids)
        .allMatch(id -> calls.state(queue.name(), id).getItem().getEnqueueAt().equals(time));
  }
}
