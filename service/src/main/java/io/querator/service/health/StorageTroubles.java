package io.querator.service.health;

import io.querator.service.ownership.HistoryLosses;
import io.querator.service.stats.SlowStorages;
import io.querator.service.storage.StorageHeartbeats;
import io.querator.service.storage.StorageTrouble;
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
