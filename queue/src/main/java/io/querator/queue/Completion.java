package io.querator.queue;

import java.util.List;
import java.util.Map;

/// What a worker sends along with a completed item.

public record Completion(String result, List<FollowUp> then) {
  public static final Completion NONE = new Completion("", List.of());

  public Completion {
    then = List.copyOf(then);
  }

  /// Returns the number of follow-ups in all `completions`.
  public static int items(Map<ItemId, Completion> completions) {
    return completions.isEmpty()
        ? 0
        : completions.values().stream().mapToInt(one -> one.then.size()).sum();
  }

  /// Returns an upper bound for the size of all `completions`.
  public static long bytes(Map<ItemId, Completion> completions) {
    return completions.isEmpty()
        ? 0
        : completions.values().stream()
            .mapToLong(one -> 3L * one.result.length() + FollowUp.bytes(one.then))
            .sum();
  }
}
