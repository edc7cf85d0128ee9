package io.querator.cli.item;

import io.querator.cli.text.DurationArgument;
import io.querator.cli.text.UsageException;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.message.QueueProduceItem;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// How produced items are deduplicated.
final class ItemFlowOptions {
  private static final Duration TIME_MIN = Duration.ofMillis(1);

  @Option(
      names = "--unique",
      paramLabel = "RULE",
      description =
          "waiting, done or a duration: skip an item while a duplicate is "
              + "waiting, is not done, or was added within that duration")
  private String unique = "";

  @Option(
      names = "--unique-key",
      paramLabel = "KEY",
      description =
          "the deduplication key, which implies --unique waiting; without it, the unique items of one group and kind are duplicates")
  private String uniqueKey = "";

  @Option(names = "--replace", description = "replace a waiting duplicate")
  private boolean replace;

  @Option(
      names = "--protect-started",
      negatable = true,
      description =
          "a duplicate that has begun its workflow counts as leased, even while it waits for a signal or sleeps; on by default")
  private @Nullable Boolean protectStarted;

  @Option(
      names = "--max-delay",
      paramLabel = "TIME",
      description =
          "with --replace, the longest time by which replacements may postpone the first " + "item")
  private @Nullable Duration maxDelay;

  void applyTo(QueueProduceItem.Builder item) {
    item.setUniqueKey(uniqueKey).setUnique(unique(unique)).setReplace(replace);
    if (protectStarted != null) {
      item.setProtectStarted(protectStarted);
    }
    if (maxDelay != null) {
      item.setMaxDelay(maxDelay(maxDelay));
    }
  }

  /// Validates a deduplication rule, and converts it to the API's format.
  static String unique(String rule) {
    try {
      return switch (rule) {
        case "", "waiting", "done", "off" -> rule;
        default ->
            GoDuration.format(
                DurationArgument.within(
                    "unique", DurationArgument.parse(rule), TIME_MIN, Limits.UNIQUE_MAX));
      };
    } catch (UsageException e) {
      throw new UsageException(
          "unique must be waiting, done, or a time from 1ms to 24h, not '" + rule + "'");
    }
  }

  /// Validates the delay, and converts it to the API's format.
  static String maxDelay(Duration time) {
    return GoDuration.format(
        DurationArgument.within("the max delay", time, TIME_MIN, Limits.DELAY_MAX));
  }

  /// @throws UsageException if a node would refuse these fields of the item
  static void check(QueueProduceItem item) {
    for (String name : List.of(item.getTenant(), item.getGroup(), item.getUniqueKey())) {
      if (name.codePointCount(0, name.length()) > Limits.FLOW_NAME_CHARACTERS_MAX
          || Text.containsNul(name)) {
        throw new UsageException(
            "a tenant, group or unique key has up to "
                + Limits.FLOW_NAME_CHARACTERS_MAX
                + " characters, without NUL");
      }
    }
    if (item.getGroup().isEmpty()
        && item.getUniqueKey().isEmpty()
        && (item.getReplace() || !item.getUnique().isEmpty())) {
      throw new UsageException(
          "unique and replace need a unique key or a group, to know which items are duplicates");
    }
    if (!item.getMaxDelay().isEmpty() && !item.getReplace()) {
      throw new UsageException("a max delay needs replace");
    }
  }
}
