package io.querator.node.contract;

import static io.querator.node.contract.ChainCalls.to;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.node.contract.ChainCalls.Leased;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// What the calls report about a job in the middle of its workflow, and what they leave alone.
@ExtendWith(JobNodes.class)
final class JobPhasesIT {
  private final CheckpointCalls calls = CheckpointCalls.on(JobNodes.Database.POSTGRES);
  private final ChainCalls chains = calls.chains();
  private final String queue = calls.queue();

  @Test
  void aFollowUpProtectsAStartedJob() {
    String first = chains.produce(queue, to("", "v1").setUniqueKey("k"));
    calls.waitFor(calls.lease(), "1h", "approval");
    String other = chains.queue();
    chains.produce(other, "trigger");

    chains.complete(
        chains.lease(other),
        "",
        to(queue, "v2").setUniqueKey("k").setReplace(true).setProtectStarted(true));
    await()
        .atMost(CheckpointCalls.PATIENCE)
        .until(() -> new RepairCalls(chains).search(queue, "waiting").size() == 2);
    calls.signal(first, "approval", "true");

    Leased started = calls.lease();
    chains.complete(started, "");
    assertThat(List.of(started, calls.lease())).map(Leased::payload).containsExactly("v1", "v2");
  }
}
