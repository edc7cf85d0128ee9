package io.querator.cli.item;

import static java.util.Objects.requireNonNullElse;

import io.querator.cli.text.UsageException;
import io.querator.client.QueratorClient;
import io.querator.client.message.PartitionInfo;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueItem;
import io.querator.client.message.StorageItem;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Narrows a command to the items of a tenant, or of one group.
public final class GroupFilter {
  @Option(names = "--tenant", paramLabel = "NAME", description = "only items of this tenant")
  private @Nullable String tenant;

  @Option(
      names = "--group",
      paramLabel = "NAME",
      description = "only items of this group; without --tenant, only items that have no tenant")
  private @Nullable String group;

  /// @throws UsageException if a name is empty, which may come from an unset shell variable
  public boolean isGiven() {
    if ("".equals(tenant) || "".equals(group)) {
      throw new UsageException("--tenant and --group must not be empty");
    }
    return tenant != null || group != null;
  }

  public String tenant() {
    return requireNonNullElse(tenant, "");
  }

  public String group() {
    return requireNonNullElse(group, "");
  }

  /// Narrows the results of a search, which unlike a list finds the group in every tenant.
  boolean matches(StorageItem item) {
    return !isGiven() || item.getTenant().equals(tenant());
  }

  /// Counts the matching items of a queue by reading them, up to `most`.
  ///
  /// @param leased whether to include leased items
  public long count(QueratorClient client, QueueInfo queue, boolean leased, long most) {
    long items = 0;
    SeenJobs seen = new SeenJobs();
    for (PartitionInfo partition : queue.getPartitionsList()) {
      for (boolean scheduled : List.of(true, false)) {
        ItemCursor cursor =
            new ItemCursor(client, queue.getQueueName(), partition.getPartition(), scheduled)
                .only(this);
        while (!cursor.atEnd() && items < most) {
          items +=
              cursor.next().stream()
                  .map(QueueItem::getItem)
                  .filter(item -> leased || !item.getIsLeased())
                  .filter(seen::isFirst)
                  .count();
        }
      }
    }
    return Math.min(items, most);
  }

  /// Describes the filter for a message, such as ` of group 17 of tenant acme`.
  public String words() {
    return (group == null ? "" : " of group " + group)
        + (tenant == null ? "" : " of tenant " + tenant);
  }
}
