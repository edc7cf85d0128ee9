package io.querator.client.work;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// A step whose code is executing. Owned by the thread that executes it.
final class RunningStep {
  private static final ThreadLocal<@Nullable RunningStep> CURRENT = new ThreadLocal<>();

  final Scope scope;

  /// The step in which this one is nested.
  final @Nullable RunningStep outer = CURRENT.get();

  /// The names that were used inside the step. They become free again if the step fails.
  final List<Records.Key> nested = new ArrayList<>();

  /// The attempt was ended inside the step, so what the step returns or throws is not its outcome.
  boolean unwound;

  RunningStep(Scope scope) {
    this.scope = scope;
  }

  /// Returns the innermost step that the current thread is executing.
  static @Nullable RunningStep current() {
    return CURRENT.get();
  }

  @Nullable Object call(Callable<?> code) throws Exception {
    try {
      CURRENT.set(this);
      return code.call();
    } finally {
      CURRENT.set(outer);
      if (outer != null) {
        outer.nested.addAll(nested);
      }
    }
  }
}
