package io.querator.client.internal.worker;

import static java.util.Objects.requireNonNullElse;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Limits what one batch writes to the log, so that an outage does not cause a line for each of its
/// items. Thread-safe.
public final class BatchLog {
  private static final int ITEMS_MAX = 10;

  private final Set<String> warnedIds = new HashSet<>();
  private int lastFailures;
  private @Nullable Throwable traced;

  /// Whether warnings about this item are logged, which is so for the first ten items with one.
  public synchronized boolean admitsWarning(String id) {
    return warnedIds.contains(id) || (warnedIds.size() < ITEMS_MAX && warnedIds.add(id));
  }

  /// Last failures have a limit of their own, so that warnings cannot hide them from error
  /// trackers.
  public synchronized boolean admitsLastFailure() {
    return ++lastFailures <= ITEMS_MAX;
  }

  /// Whether this error is logged with its stack trace, which is so for the first that is offered.
  synchronized boolean traces(Throwable error) {
    traced = requireNonNullElse(traced, error);
    return hasTraced(error);
  }

  synchronized boolean hasTraced(Throwable error) {
    return error == traced;
  }
}
