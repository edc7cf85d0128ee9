package io.querator.service.job;

import io.querator.queue.ItemId;
import java.util.List;

/// What a [JobLocator] asks of one partition.
///
/// @param ids origins or current ids
/// @param alias used in place of `ids` unless it is empty
/// @param scans whether to search the rows that no index leads to
/// @param failsOnDamage whether the lookup fails if a missing job may be in a damaged row
public record JobQuery(List<ItemId> ids, String alias, boolean scans, boolean failsOnDamage) {
  public JobQuery {
    ids = List.copyOf(ids);
  }
}
