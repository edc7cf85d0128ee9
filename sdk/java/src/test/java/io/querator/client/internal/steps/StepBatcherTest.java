package io.querator.client.internal.steps;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointBatchRequest;
import io.querator.client.message.QueueCheckpointBatchResponse;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.work.SteppedNode;
import io.querator.client.work.SteppedNode.Asked;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class StepBatcherTest {
  @AutoClose private final SteppedNode node = new SteppedNode();
  private final AtomicLong clock = new AtomicLong();
  private final Map<String, FutureTask<Checkpoint>> writes = new HashMap<>();
  private StepBatcher.Lane lane =
      new StepBatcher(node.client(), clock::get, Duration.ofHours(1)).of(2);

  StepBatcherTest() throws IOException {}

  @Test
  void repeatsOnlyTheEntryThatHasFailed() throws Exception {
    var response = QueueCheckpointBatchResponse.newBuilder();
    response.addItemsBuilder().getErrorBuilder().setCode(400);
    response.addItemsBuilder().getCheckpointBuilder().setValue("b");
    startBatch();

    QueueCheckpointBatchRequest sent =
        node.take(Call.QUEUE_CHECKPOINT_BATCH).answer(response.build());

    assertThat(sent.getPartition()).isEqualTo(2);
    assertThat(valueOf("b")).isEqualTo("b");
    assertThat(node.take(Call.QUEUE_CHECKPOINT).refuseAsNotLeased("a").getId()).isEqualTo("a");
    assertThatThrownBy(() -> valueOf("a")).hasMessageContaining("not leased");
  }

  @Test
  void anInterruptOfTheSenderFailsNoOtherStep() throws Exception {
    Thread sender = startBatch();
    node.take(Call.QUEUE_CHECKPOINT_BATCH);

    sender.interrupt();
    store(node.take(Call.QUEUE_CHECKPOINT));

    assertThat(valueOf("b")).isEqualTo("b");
    assertThatThrownBy(() -> valueOf("a")).hasMessageContaining("interrupted");
  }

  @Test
  void sendsNoBatchesForAMinuteAfterARefusal() throws Exception {
    startBatch();
    Asked<QueueCheckpointBatchRequest> batch = node.take(Call.QUEUE_CHECKPOINT_BATCH);

    batch.refuseAsProxy(403);
    store(node.take(Call.QUEUE_CHECKPOINT));
    store(node.take(Call.QUEUE_CHECKPOINT));

    assertThat(valueOf("a") + valueOf("b")).isEqualTo("ab");
    assertThatAThirdStepOvertakes();
    clock.addAndGet(Duration.ofMinutes(1).toNanos());
    startBatch();
    assertThat(node.take(Call.QUEUE_CHECKPOINT_BATCH).request().getItemsCount()).isEqualTo(2);
  }

  @Test
  void requestsThatHangDoNotBlockOtherSteps() throws Exception {
    lane = new StepBatcher(node.client()).of(2);

    assertThatAThirdStepOvertakes();
  }

  private void assertThatAThirdStepOvertakes() throws Exception {
    single("first");
    single("second");
    store(single("third"));
    assertThat(valueOf("third")).isEqualTo("third");
  }

  /// Makes the steps `a` and `b` wait behind two requests, and returns the thread of `a`.
  private Thread startBatch() throws Exception {
    Asked<QueueCheckpointRequest> first = single("first");
    Asked<QueueCheckpointRequest> second = single("second");
    Thread sender = write("a");
    awaitQueued(sender);
    awaitQueued(write("b"));
    store(second);
    store(first);
    return sender;
  }

  private static void awaitQueued(Thread writer) {
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(5))
        .until(() ->
            Stream.of(writer.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("await")));
  }

  private Asked<QueueCheckpointRequest> single(String id) throws Exception {
    write(id);
    return node.take(Call.QUEUE_CHECKPOINT);
  }

  private Thread write(String id) {
    var request = QueueCheckpointRequest.newBuilder().setId(id).setRequestTimeout("10m").build();
    FutureTask<Checkpoint> write = new FutureTask<>(() -> lane.write(request));
    writes.put(id, write);
    return Thread.startVirtualThread(write);
  }

  private static void store(Asked<QueueCheckpointRequest> asked) throws IOException {
    asked.answer(Checkpoint.newBuilder().setValue(asked.request().getId()).build());
  }

  private String valueOf(String id) throws Exception {
    return Objects.requireNonNull(writes.get(id)).get().getValue();
  }
}
