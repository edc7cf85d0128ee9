package io.querator.service.stats;

import io.querator.service.ownership.HistoryLosses;
import java.util.List;
import java.util.stream.Stream;

/// The problems that this node currently has with its storages. Thread-safe.
public record StorageTroubles(
    StorageHeartbeats heartbeats, SlowStorages slow, HistoryLosses losses) {
  public List<StorageTrouble> all() {
    return Stream.of(heartbeats.troubles(), slow.troubles(), losses.troubles())
        .flatMap(List::stream)
        .toList();
  }
}
