package io.querator.node.api;

import io.querator.service.NodeService;
import io.querator.service.ServedQueue;
import io.querator.service.Whose;
import org.jspecify.annotations.Nullable;

/// The `tenant` and `group` to which a request limits itself.
record NameFilters(NodeService service) {
  /// Before the request goes to an owner: an older one would pass over the names, and take all
  /// items.
  void check(String tenant, String group) {
    if (!tenant.isEmpty() || !group.isEmpty()) {
      ItemFlows.checkName("tenant", tenant);
      ItemFlows.checkName("group", group);
      new FeatureLevel(service.member()).checkTenantsAndGroups();
    }
  }

  /// Null if both are empty.
  @Nullable Whose of(ServedQueue queue, String tenant, String group) {
    if (tenant.isEmpty() && group.isEmpty()) {
      return null;
    }
    boolean dead =
        service.queues().all().stream()
            .anyMatch(other -> other.record().definition().deadQueue().equals(queue.name()));
    return new Whose(tenant, group, dead);
  }
}
