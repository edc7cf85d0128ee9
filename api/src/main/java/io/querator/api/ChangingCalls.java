package io.querator.api;

import io.querator.client.Call;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The calls that the audit log records: those that change something, except the calls of producers
/// and workers.
public final class ChangingCalls {
  /// Matches the calls that only read.
  private static final Pattern READS =
      Pattern.compile(
          ".*\\.(list|stats|info|overview|explain|failures|find|search|me|wait|parts|checkpoints|plan)");

  /// The calls of producers and workers, which are too frequent to log.
  private static final Set<Call<?, ?>> WORK =
      Set.of(
          Call.QUEUE_PRODUCE,
          Call.QUEUE_LEASE,
          Call.QUEUE_COMPLETE,
          Call.QUEUE_RETRY,
          Call.QUEUE_EXTEND,
          Call.QUEUE_RELEASE,
          Call.QUEUE_SPLIT,
          Call.QUEUE_CHECKPOINT,
          Call.QUEUE_CHECKPOINT_BATCH,
          Call.QUEUE_NEXT);

  private static final Set<String> PATHS =
      Call.all().stream()
          .filter(call -> !WORK.contains(call))
          .map(Call::path)
          .filter(path -> !READS.matcher(path).matches())
          .collect(Collectors.toUnmodifiableSet());

  private ChangingCalls() {}

  public static boolean contains(String path) {
    return PATHS.contains(path);
  }
}
