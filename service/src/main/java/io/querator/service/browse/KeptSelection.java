package io.querator.service.browse;

import io.querator.queue.ItemId;
import io.querator.storage.PartitionKey;
import io.querator.storage.job.JobPhase;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Selects kept rows by what can be known without reading their content.
///
/// @param tenant see [io.querator.storage.state.KeptTenantRecord#tenantOf]; empty for all rows
/// @param outcomes only these ranges of a tenant's keys are read. The caller must still check the
///   outcome of each item
/// @param endedFrom the earliest end that matches, in microseconds since 1970
/// @param endedUntil the latest end that matches, or [Long#MAX_VALUE]
/// @param before if not null, only rows with lower ids match
public record KeptSelection(
    String tenant,
    List<JobPhase> outcomes,
    long endedFrom,
    long endedUntil,
    @Nullable ItemId before) {
  private static final long MICROS_PER_SECOND = 1_000_000;

  public KeptSelection {
    outcomes = List.copyOf(outcomes);
  }

  boolean hasTime(long placedAt) {
    return endedFrom <= placedAt && placedAt <= endedUntil;
  }

  /// Returns an id such that no row with this or a higher id matches, or null.
  @Nullable ItemId firstExcluded() {
    if (endedUntil == Long.MAX_VALUE) {
      return before;
    }
    ItemId tooNew = ItemId.of(new PartitionKey(0), endedUntil + MICROS_PER_SECOND, 0);
    return before != null && before.compareTo(tooNew) < 0 ? before : tooNew;
  }
}
