package io.querator.node.contract.workflow;

import static io.querator.node.contract.ChainCalls.to;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.querator.client.QueratorClient;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueRetryItem;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsFindRequest;
import io.querator.client.message.StorageItemsListRequest;
import io.querator.client.message.StorageItemsRunRequest;
import io.querator.client.message.StorageItemsRunResponse;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.ChainCalls.Leased;
import io.querator.node.contract.CheckpointCalls;
import io.querator.node.contract.JobNodes;
import io.querator.node.contract.RepairCalls;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What the calls report about a job in the middle of its workflow, and what they leave alone.
@ExtendWith(JobNodes.class)
final class JobPhasesIT {
  private final CheckpointCalls calls = CheckpointCalls.on(JobNodes.Database.POSTGRES);
  private final ChainCalls chains = calls.chains();
  private final String queue = calls.queue();

  @Test
  void aFollowUpDoesNotReplaceAStartedJob() {
    String first = chains.produce(queue, to("", "v1").setUniqueKey("k"));
    calls.waitFor(calls.lease(), "1h", "approval");
    String other = chains.queue();
    chains.produce(other, "trigger");

    chains.complete(chains.lease(other), "", to(queue, "v2").setUniqueKey("k").setReplace(true));
    await()
        .atMost(CheckpointCalls.PATIENCE)
        .until(() -> new RepairCalls(chains).search(queue, "waiting").size() == 2);
    calls.signal(first, "approval", "true");

    Leased started = calls.lease();
    chains.complete(started, "");
    assertThat(List.of(started, calls.lease())).map(Leased::payload).containsExactly("v1", "v2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "group"})
  void runsAJobThatWaitsForPartsOnlyIfProtectJoinsIsFalse(String group) {
    String join = chains.produce(queue, to("", "film").setGroup(group));
    chains.split(calls.lease(), "1h", to(chains.queue(), "part"));
    String delayed = chains.produce(queue, to("", "later").setDelay("1h"));
    var run = StorageItemsRunRequest.newBuilder().setQueueName(queue).addIds(join).addIds(delayed);

    StorageItemsRunResponse answer = calls.client().runItems(run.build());

    assertThat(answer.getSkippedList()).containsExactly(join);
    assertThat(answer.getWaitingForPartsList()).containsExactly(join);
    assertThat(chains.state(queue, join).getStatus()).isEqualTo("waiting_for_parts");
    assertThat(calls.lease().payload()).isEqualTo("later");

    assertThat(calls.client().runItems(run.setProtectJoins(false).build()).getSkippedList())
        .containsExactly(delayed);
    assertThat(calls.lease().payload()).isEqualTo("film");
  }

  @ParameterizedTest
  @EnumSource
  void aResumedJobGetsTheSignalThatWasSentWhileItWasDead(JobNodes.Database database) {
    CheckpointCalls on = CheckpointCalls.on(database);
    String id = on.produce();
    Leased job = on.lease();
    on.step(job, "reserve", "held");
    on.reject(job);

    Checkpoint signal = on.signal(id, "approval", "yes");
    on.redrive(request -> request);
    on.waitFor(on.lease(), "1h", "approval");

    assertThat(signal.getCreated()).isTrue();
    assertThat(signal.getJobDead()).isTrue();
    assertThat(on.values(on.lease())).containsExactly("held", "yes");
    assertThat(on.signal(id, "approval", "yes").getJobDead()).isFalse();
  }

  @Test
  void aRestartDiscardsTheSignalOfADeadJob() {
    String id = calls.produce();
    Leased job = calls.lease();
    calls.step(job, "reserve", "held");
    calls.reject(job);
    calls.signal(id, "approval", "yes");

    calls.redrive(request -> request.setResume(false));

    assertThat(calls.values(calls.lease())).isEmpty();
  }

  @Test
  void refusesASignalForADeadJobThatCannotBeResumed() {
    String withoutSteps = calls.produce();
    calls.reject(calls.lease());
    var dropping =
        new CheckpointCalls(
            chains, chains.queue(request -> request.setKeep("1h").setDeadQueue("")));
    String dropped = dropping.produce();
    Leased job = dropping.lease();
    dropping.step(job, "reserve", "held");
    chains.fail(job, "bug", true);

    assertThatThrownBy(() -> calls.signal(withoutSteps, "approval", "yes"))
        .hasMessageContaining("has ended");
    assertThatThrownBy(() -> dropping.signal(dropped, "approval", "yes"))
        .hasMessageContaining("has ended");
  }

  /// Returns the phases that a find, a wait, a search and the two lists report for the only job.
  private List<String> phases(String id) {
    QueratorClient client = calls.client();
    var list = StorageItemsListRequest.newBuilder().setQueueName(queue).setLimit(10).build();
    var find = StorageItemsFindRequest.newBuilder().setQueueName(queue).setId(id).build();
    return Stream.of(
            List.of(client.findItem(find).getItem(), chains.state(queue, id).getItem()),
            client.listItems(list).getItemsList(),
            client.listScheduled(list).getItemsList(),
            Stream.of("waiting", "leased", "scheduled", "kept")
                .flatMap(state -> new RepairCalls(chains).search(queue, state).stream())
                .toList())
        .flatMap(List::stream)
        .map(StorageItem::getPhase)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "group"})
  void everyCallReportsTheSamePhase(String group) {
    String id = chains.produce(queue, to("", "job").setGroup(group).setDelay("1h"));
    var run = StorageItemsRunRequest.newBuilder().setQueueName(queue).addIds(id).build();
    assertThat(phases(id)).hasSize(4).containsOnly("delayed");
    calls.client().runItems(run);
    assertThat(phases(id)).hasSize(4).containsOnly("waiting");
    Leased job = calls.lease();
    assertThat(phases(id)).hasSize(4).containsOnly("leased");

    var retry = QueueRetryItem.newBuilder().setId(job.item().getId()).setDelay("1h");
    calls
        .client()
        .retry(QueueRetryRequest.newBuilder().setQueueName(queue).addItems(retry).build());
    assertThat(phases(id)).hasSize(4).containsOnly("retrying");
    calls.client().runItems(run);
    calls.waitFor(calls.lease(), "1h");
    assertThat(phases(id)).hasSize(4).containsOnly("sleeping");
    calls.client().runItems(run);
    calls.waitFor(calls.lease(), "1h", "approval");
    assertThat(phases(id)).hasSize(4).containsOnly("waiting_for_signal");
    calls.client().runItems(run);
    chains.split(calls.lease(), "1h", to(chains.queue(), "part"));
    assertThat(phases(id)).hasSize(4).containsOnly("waiting_for_parts");
    calls.client().runItems(run.toBuilder().setProtectJoins(false).build());

    job = calls.lease();
    calls.client().cancel(QueueCancelRequest.newBuilder().setQueueName(queue).addIds(id).build());
    assertThat(phases(id)).hasSize(4).containsOnly("cancelling");
    chains.fail(job, "stopped", false);
    assertThat(phases(id)).hasSize(3).containsOnly("cancelled");
  }
}
