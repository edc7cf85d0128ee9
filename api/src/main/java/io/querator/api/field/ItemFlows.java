package io.querator.api.field;

import io.querator.api.Refusals;
import io.querator.api.Texts;
import io.querator.client.Limits;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.StorageItem;
import io.querator.queue.model.Unique;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemFlow;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Validates and reads an item's priority, tenant, group and deduplication settings.
public final class ItemFlows {
  private static final Duration TIME_MIN = Duration.ofMillis(1);

  private ItemFlows() {}

  /// A unique key with the scope `partition` belongs to the item's [Unique] rule, not to its flow.
  public static ItemFlow of(QueueProduceItem item) {
    int priority = FlowFields.priority(item.hasPriority(), item.getPriority());
    ItemFlow flow =
        checked(new ItemFlow(priority, item.getTenant(), item.getGroup(), item.getUniqueKey()));
    if (hasPartitionScope(item)) {
      return new ItemFlow(priority, flow.tenant(), flow.group());
    }
    boolean needsKey = isUnique(item) && flow.uniqueKey().isEmpty() && !flow.group().isEmpty();
    return needsKey ? flow.withKeyOfKind(item.getKind()) : flow;
  }

  private static boolean isUnique(QueueProduceItem item) {
    return item.getReplace()
        || switch (item.getUnique()) {
          case "" -> !item.getUniqueKey().isEmpty();
          case "off" -> false;
          default -> true;
        };
  }

  private static boolean hasPartitionScope(QueueProduceItem item) {
    return switch (item.getUniqueScope()) {
      case "", "group" -> false;
      case "partition" -> {
        boolean hasPeriod = !Set.of("", "waiting", "done", "off").contains(item.getUnique());
        if (item.getUniqueKey().isEmpty() || !hasPeriod || item.getReplace()) {
          throw Refusals.invalid(
              "unique_scope is invalid; 'partition' needs a unique_key and a duration in 'unique', and no 'replace'");
        }
        yield true;
      }
      default -> throw Refusals.invalid("unique_scope is invalid; must be 'group' or 'partition'");
    };
  }

  public static ItemFlow of(StorageItem item) {
    int priority = FlowFields.priority(item.hasPriority(), item.getPriority());
    return checked(new ItemFlow(priority, item.getTenant(), item.getGroup(), item.getUniqueKey()));
  }

  /// The unique key serves as the group if there is none, so that all duplicates of an item reach
  /// the same partition.
  private static ItemFlow checked(ItemFlow given) {
    if (given.equals(ItemFlow.PLAIN)) {
      return ItemFlow.PLAIN;
    }
    checkName("tenant", given.tenant());
    checkName("group", given.group());
    checkName("unique_key", given.uniqueKey());
    String group = given.group().isEmpty() ? given.uniqueKey() : given.group();
    return new ItemFlow(given.priority(), given.tenant(), group, given.uniqueKey());
  }

  /// Returns whether the item has a tenant, a group or a unique key.
  public static boolean isKeyed(QueueProduceItem item) {
    return !item.getTenant().isEmpty()
        || !item.getGroup().isEmpty()
        || !item.getUniqueKey().isEmpty();
  }

  public static boolean isKeyed(StorageItem item) {
    return !item.getTenant().isEmpty()
        || !item.getGroup().isEmpty()
        || !item.getUniqueKey().isEmpty();
  }

  /// @param field the field's name in the error message
  /// @param name the name of a tenant or a group, or a unique key
  public static void checkName(String field, String name) {
    Texts.checkNoNul(field, name);
    if (name.codePointCount(0, name.length()) > Limits.FLOW_NAME_CHARACTERS_MAX) {
      throw Refusals.invalid(field + " is invalid; cannot be greater than '500' characters");
    }
  }

  /// Returns the item's deduplication rule, or null if the item is always added.
  public static @Nullable Unique unique(QueueProduceItem item) {
    long maxDelayMicros = maxDelayMicros(item);
    if (!isUnique(item)) {
      return null;
    }
    if (item.getGroup().isEmpty() && item.getUniqueKey().isEmpty()) {
      throw Refusals.invalidField(
          "group is invalid; 'unique' and 'replace' need one, which says what items are the same",
          "unique_key",
          "give a unique_key or a group");
    }
    String text = item.getUnique();
    boolean replace = item.getReplace();
    Unique unique =
        switch (text) {
          case "", "waiting", "off" -> new Unique(Unique.While.WAITING, 0, replace, maxDelayMicros);
          case "done" -> new Unique(Unique.While.NOT_DONE, 0, replace, maxDelayMicros);
          default ->
              new Unique(
                  Unique.While.WITHIN,
                  windowMicros(text),
                  replace,
                  maxDelayMicros,
                  hasPartitionScope(item) ? item.getUniqueKey() : "");
        };
    boolean protects = !item.hasProtectStarted() || item.getProtectStarted();
    return protects ? unique.protectingStarted() : unique;
  }

  private static long windowMicros(String text) {
    Duration window = Durations.parse("unique", text, "waiting, done, 10m or 24h");
    if (window.compareTo(TIME_MIN) < 0 || window.compareTo(Limits.UNIQUE_MAX) > 0) {
      throw Refusals.invalid("unique is invalid; a time must be between '1ms' and '24h'");
    }
    return Micros.of(window);
  }

  private static long maxDelayMicros(QueueProduceItem item) {
    if (item.getMaxDelay().isEmpty()) {
      return 0;
    }
    Duration delay = Durations.delay("max_delay", item.getMaxDelay());
    if (delay.compareTo(TIME_MIN) < 0) {
      throw Refusals.invalid("max_delay is invalid; cannot be less than '1ms'");
    }
    if (!item.getReplace()) {
      throw Refusals.invalid("max_delay is invalid; give it together with 'replace'");
    }
    return Micros.of(delay);
  }
}
