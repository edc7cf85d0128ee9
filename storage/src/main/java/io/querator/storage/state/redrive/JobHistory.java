package io.querator.storage.state.redrive;

import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemChain.Event;
import java.util.Optional;
import java.util.function.Predicate;

/// Reads and extends the [ItemChain#events] of a job.
///
/// Each event is later than the events and failed attempts before it, even if the clocks of two
/// nodes differ. The time of a death therefore identifies that death.
public record JobHistory(ItemChain chain) {
  /// Returns the chain with an event for its last split.
  public ItemChain split(long now, int parts) {
    return chain.plus(new Event(Event.SPLIT, next(now), chain.step(), "", parts, 0));
  }

  public ItemChain died(long now, String reason, PartitionKey partition) {
    return chain.plus(new Event(Event.DIED, next(now), chain.step(), reason, 0, partition.bits()));
  }

  public ItemChain redriven(long now, boolean resumed) {
    String kind = resumed ? Event.RESUMED : Event.REDRIVEN;
    return chain.inNextRun().plus(new Event(kind, next(now), chain.step(), "", 0, 0));
  }

  /// Returns the time for the job's next event or failed attempt.
  public long next(long now) {
    long event = chain.events().isEmpty() ? 0 : chain.events().getLast().at();
    long failure = chain.failures().isEmpty() ? 0 : chain.failures().getLast().at();
    return Math.max(now, Math.max(event, failure) + 1);
  }

  /// Returns the death that ended the job's last run, if a queue with `keep` has recorded it. Any
  /// later deaths are those of its dead letter, in dead-letter queues.
  public Optional<Event> death() {
    return chain.events().reversed().stream()
        .takeWhile(Event::isDeath)
        .reduce((_, earlier) -> earlier);
  }

  /// Returns the job's last death in any of `partitions`.
  public Optional<Event> lastDeathIn(Predicate<PartitionKey> partitions) {
    return chain.events().reversed().stream()
        .filter(event -> event.isDeath() && partitions.test(new PartitionKey(event.partition())))
        .findFirst();
  }

  /// Returns when the job last died in `partition`, or 0 if that was not recorded.
  public long diedAt(PartitionKey partition) {
    return lastDeathIn(partition::equals).map(Event::at).orElse(0L);
  }

  /// Whether the job's last run has ended with a recorded death in `partition`.
  public boolean hasDiedIn(PartitionKey partition) {
    return death().filter(event -> event.partition() == partition.bits()).isPresent();
  }
}
