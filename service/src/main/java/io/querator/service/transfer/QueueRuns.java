package io.querator.service.transfer;

import io.querator.queue.CronRun;
import io.querator.queue.RunTargets;
import io.querator.service.AdmissionRules;
import io.querator.service.AdmissionRules.Source;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.item.ItemFlow;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Decides whether a schedule may add an item to its queue, and whether the item has to be sent to
/// another partition. Thread-safe.
public record QueueRuns(Queues queues, AdmissionRules admission) implements RunTargets {
  @Override
  public boolean admits(String name) {
    ServedQueue queue = queues.find(name);
    return queue != null && !admission.isOnHold() && admission.accepts(queue, Source.SCHEDULE, 1);
  }

  @Override
  public Optional<String> target(String name, ItemFlow flow) {
    ServedQueue queue = queues.find(name);
    return queue != null && queue.affinityKeys().mayBeginInFirst(AffinityKey.of(flow.subqueue()))
        ? Optional.empty()
        : Optional.of(name);
  }

  /// Waits for the result of a run that was started manually.
  ///
  /// @return empty if the run's partition has not answered in time. The item is still delivered to
  ///   it later
  public Optional<CronRun.Ended> await(CronRun run) {
    return switch (run) {
      case CronRun.Ended ended -> Optional.of(ended);
      case CronRun.Sent _ -> Optional.empty();
      case CronRun.Awaited(var result) ->
          result
              .orTimeout(TransferCalls.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
              .handle((ended, _) -> Optional.ofNullable(ended))
              .join();
    };
  }
}
