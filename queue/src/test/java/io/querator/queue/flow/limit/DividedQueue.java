package io.querator.queue.flow.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.ControlCommand;
import io.querator.queue.FlowHarness;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.QueueSettings;
import io.querator.queue.flow.FlowStats;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.PauseHistory;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Real partition loops of one queue, stepped by hand, and what their workers have got. It fails at
/// the delivery that exceeds a limit.
final class DividedQueue {
  final List<Owned> partitions = new ArrayList<>();

  /// As the catalogue has them.
  QueueSettings settings;

  /// For each version, how many partitions the queue had.
  private final Map<Long, Integer> counts = new HashMap<>();

  /// One bucket for the whole queue.
  private double tokens;

  /// A partition, and the items of it that workers hold.
  static final class Owned {
    final FlowHarness flow = new FlowHarness(Flow.NONE);
    final List<LeasedItem> held = new ArrayList<>();
  }

  DividedQueue(FlowLimit limit, int count) {
    settings = settings(limit, new LimitScope(0, false));
    define(limit, count);
  }

  private static QueueSettings settings(FlowLimit limit, LimitScope scope) {
    Duration day = Duration.ofDays(1);
    return new QueueSettings(
        "",
        day,
        day,
        0,
        "",
        RetryRule.NONE,
        false,
        new Flow(Duration.ZERO, limit, 0, List.of()),
        PauseHistory.NONE,
        scope,
        false,
        KeepRule.NONE,
        "",
        false,
        false,
        true,
        false);
  }

  FlowLimit limit() {
    return settings.flow().limit();
  }

  /// Only new partitions know of it.
  void define(FlowLimit limit, int count) {
    settings = settings(limit, new LimitScope(settings.scope().version() + 1, count > 1));
    counts.put(settings.scope().version(), count);
    tokens = Math.min(tokens, limit.tokensMax());
    while (partitions.size() < count) {
      partitions.add(new Owned());
      partitions.getLast().flow.loop.takeOver(settings);
    }
  }

  int count(QueueSettings known) {
    return counts.getOrDefault(known.scope().version(), 0);
  }

  LoopHarness loop(int partition) {
    return partitions.get(partition).flow.loop;
  }

  void produce(int partition, int items, String tenant) {
    partitions.get(partition).flow.produce(items, tenant + "//#");
  }

  /// @return how many items it gave
  int lease(int partition, int batch) {
    List<LeasedItem> items = loop(partition).lease(batch);
    partitions.get(partition).held.addAll(items);
    if (!items.isEmpty() && limit().maxLeased() > 0) {
      assertThat(partitions.stream().mapToInt(one -> one.held.size()).sum())
          .as("excess of max_leased")
          .isLessThanOrEqualTo(limit().maxLeased());
    }
    if (limit().rate() > 0) {
      tokens -= items.size();
      assertThat(tokens).as("excess of the rate").isGreaterThan(-1e-6);
    }
    return items.size();
  }

  void complete(int partition, int max) {
    Owned one = partitions.get(partition);
    List<LeasedItem> done = one.held.subList(0, Math.min(max, one.held.size()));
    assertThat(one.flow.complete(done)).isEmpty();
    done.clear();
  }

  void advance(int millis) {
    partitions.forEach(one -> one.flow.loop.advance(Duration.ofMillis(millis)));
    tokens = Math.min(limit().tokensMax(), tokens + limit().rate() * millis / 1000);
  }

  /// How a change gets to a partition.
  interface Way {
    /// @return null if no answer comes
    @Nullable PartAnswer send(int partition, PartChange change);
  }

  /// To the present owner.
  @Nullable PartAnswer send(int partition, PartChange change) {
    return loop(partition).call(new ControlCommand.ChangePart(change))
            instanceof Outcome.Done<PartAnswer>(var answer)
        ? answer
        : null;
  }

  /// The keeper of a node that knows the definition `known`.
  LimitCoordinator keeper(QueueSettings known, Way way) {

    return new LimitCoordinator(
        known,
        new LimitCoordinator.Partitions() {
          @Override
          public List<PartitionKey> keys() {
            return LongStream.range(0, count(known)).mapToObj(PartitionKey::new).toList();
          }

          @Override
          public @Nullable FlowStats stats(PartitionKey key) {
            return loop((int) key.bits()).loop.stats().flow();
          }

          @Override
          public Map<PartitionKey, PartAnswer> change(Map<PartitionKey, PartChange> changes) {
            Map<PartitionKey, PartAnswer> answers = new HashMap<>();
            changes.forEach((key, change) ->
                answers.compute(key, (_, _) -> way.send((int) key.bits(), change)));
            return answers;
          }
        });
  }
}
