package io.querator.cli.work;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// What a job makes of an item.
sealed interface Verdict {
  record Done() implements Verdict {}

  /// To be retried with back-off.
  record Failed(String error) implements Verdict {}

  /// To be retried after a time.
  ///
  /// @param delay null: that of the command's option
  record Later(String error, @Nullable Duration delay) implements Verdict {}

  /// For the dead queue.
  record Dead(String error) implements Verdict {}

  /// Not the item's fault: the attempt does not count.
  record Untried() implements Verdict {}

  /// As [Untried], and no other item would do better: the worker ends.
  record Broken(int exitStatus, String problem) implements Verdict {}
}
