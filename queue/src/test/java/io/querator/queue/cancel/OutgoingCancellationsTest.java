package io.querator.queue.cancel;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.LoopHarness;
import io.querator.queue.ManualClock;
import io.querator.queue.Outcome;
import io.querator.queue.QueueSettings;
import io.querator.queue.change.TurnChanges;
import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.TurnToken;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.item.PartQueues;
import io.querator.storage.memory.MemoryPartitionStore;
import io.querator.storage.state.cancel.CancelScope;
import io.querator.storage.state.cancel.Cancellation;
import io.querator.storage.state.cancel.OutgoingCancellation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What a cancellation costs that must go to all queues while one of them is unavailable.
final class OutgoingCancellationsTest {
  private final Map<String, LoopHarness> queues = new TreeMap<>();
  private final Set<String> unavailable = new HashSet<>();
  private final List<String> commits = new ArrayList<>();
  private final ManualClock clock = new ManualClock();
  private final MemoryPartitionStore store = new MemoryPartitionStore(clock);
  private final OutgoingCancellations outgoing = new OutgoingCancellations();

  private final CancelTargets network =
      new CancelTargets() {
        @Override
        public CancelTargets.@Nullable Target queue(String name) {
          QueueSettings settings =
              new QueueSettings(
                  name,
                  LoopHarness.LEASE,
                  Duration.ofHours(1),
                  0,
                  "",
                  RetryRule.NONE,
                  false,
                  Flow.NONE);
          return queues.containsKey(name)
              ? new CancelTargets.Target(settings, List.of(new PartitionKey(name.hashCode())))
              : null;
        }

        @Override
        public Set<String> queueNames() {
          return queues.keySet();
        }

        @Override
        public <R> List<Outcome<R>> executeAll(List<CancelTargets.Request<R>> requests) {
          return requests.stream()
              .map(one ->
                  unavailable.contains(one.queue())
                      ? new Outcome.Unknown<R>()
                      : requireNonNull(queues.get(one.queue())).call(one.command()))
              .toList();
        }
      };

  @Test
  void leavesTheOtherQueuesAloneUntilTheUnavailableOneIsBack() {
    for (String name : List.of("down", "plain", "target")) {
      LoopHarness queue = LoopHarness.simple();
      queue.duringCommit = () -> commits.add(name);
      queues.put(name, queue);
    }
    unavailable.add("down");
    Opened sender = senderTo(List.of("target", PartQueues.ANY));

    attempt(sender, false);
    assertThat(commits).containsExactly("target", "plain");
    attempt(sender, true);
    commits.clear();
    IntStream.range(0, 10).forEach(_ -> attempt(sender, true));
    assertThat(commits).isEmpty();
    unavailable.clear();
    attempt(sender, true);

    assertThat(commits).contains("down");
    assertThat(outgoing.isEmpty()).isTrue();
    assertThat(requireNonNull(queues.get("plain")).storedKeys()).isEmpty();
    assertThat(requireNonNull(queues.get("plain")).loop.usesJobFormat()).isFalse();
  }

  private Opened senderTo(List<String> targets) {
    store.create(LoopHarness.KEY);
    Opened opened =
        (Opened)
            store
                .open(Map.of(LoopHarness.KEY, Epoch.NONE), new Claim("node", new UUID(0, 1), 1, 1))
                .getFirst();
    TurnChanges changes = new TurnChanges(1);
    changes.putState(
        new OutgoingCancellation(1, new Cancellation(List.of("job"), "", CancelScope.ALL), targets)
            .encode());
    store.commit(List.of(changes.batch(opened, new TurnToken(1))));
    return opened;
  }

  private void attempt(Opened sender, boolean isRetry) {
    clock.advance(Duration.ofSeconds(1));
    outgoing.apply(
        outgoing.task(isRetry, store, sender, network).get(), new TurnChanges(1), clock.micros());
  }
}
