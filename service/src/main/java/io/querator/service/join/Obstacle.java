package io.querator.service.join;

import java.util.Locale;
import java.util.stream.Stream;

/// Why a join makes no progress, from the most to the least certain cause.
public enum Obstacle {
  PART_DEAD,
  PART_MISSING,
  /// A part waits in a group that one of its ancestors blocks, which is a deadlock.
  PART_BEHIND_ANCESTOR,
  /// A part has parts of its own, and that join is blocked.
  PART_BLOCKED,
  PART_PAUSED,
  PART_NO_WORKER,
  /// Parts have failed or been put off, and no part has ended for some time.
  NO_PROGRESS;

  /// Returns the code of the obstacle in the API.
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// A code that only a newer node knows becomes [#NO_PROGRESS].
  public static Obstacle of(String text) {
    return Stream.of(values())
        .filter(one -> one.text().equals(text))
        .findFirst()
        .orElse(NO_PROGRESS);
  }
}
