package io.querator.storage.memory;

import io.querator.storage.Markers;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/// Keeps markers in memory. Thread-safe.
public final class MemoryMarkers implements Markers {
  private final Map<UUID, Long> times = new ConcurrentHashMap<>();

  @Override
  public void add(Marker marker) {
    times.put(marker.id(), marker.millis());
  }

  @Override
  public boolean advance(Marker last, long millis) {
    Long stored = times.get(last.id());
    return stored != null
        && last.millis() <= stored
        && stored <= millis
        && times.replace(last.id(), stored, millis);
  }

  @Override
  public boolean contains(Marker marker) {
    return times.getOrDefault(marker.id(), Long.MIN_VALUE) >= marker.millis();
  }

  @Override
  public void deleteBefore(long millis) {
    times.values().removeIf(time -> time < millis);
  }
}
