package io.querator.api.field;

import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ItemFilter;
import org.jspecify.annotations.Nullable;

/// Handles the `tenant` and `group` fields with which a request filters items.
public record NameFilters(Queues queues) {
  /// @throws io.querator.api.ReplyException if a name is invalid
  public static void check(String tenant, String group) {
    if (!tenant.isEmpty() || !group.isEmpty()) {
      ItemFlows.checkName("tenant", tenant);
      ItemFlows.checkName("group", group);
    }
  }

  /// Returns the filter, or null if both names are empty.
  public @Nullable ItemFilter of(ServedQueue queue, String tenant, String group) {
    if (tenant.isEmpty() && group.isEmpty()) {
      return null;
    }
    boolean dead = !queues.withDeadQueue(queue.name()).isEmpty();
    return new ItemFilter(tenant, group, dead);
  }
}
