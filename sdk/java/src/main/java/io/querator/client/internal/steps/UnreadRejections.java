package io.querator.client.internal.steps;

import io.querator.client.internal.base.Log;
import io.querator.client.work.Internals;
import io.querator.client.work.Reject;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Keeps a job from completing while the [Reject] of a step is still in a future. Guarded by its
/// own lock.
///
/// A rejection on another thread counts as read when code asks for its message or failure, as
/// `Future.get` does. A handler usually sees only the first rejection of a fan-out, so that one
/// counts for the others. The handler's next step, or the next round, then begins a new fan-out.
///
/// Java does not show whether an exception was caught. Only a `CompletableFuture` and a dying
/// thread reveal that it was not, so any other unread rejection causes just a warning.
final class UnreadRejections {
  /// The JDK's methods that take an exception's message although no code has caught it.
  private static final Set<String> NOT_READERS =
      Set.of("encodeThrowable", "encodeRelay", "dispatchUncaughtException");

  private final Attempt attempt;
  private final Map<Step<?>, Integer> fanOuts = new HashMap<>();
  private final List<Thrown> thrown = new ArrayList<>();
  private final BitSet readFanOuts = new BitSet();
  private int fanOut;

  /// @param creator the step that has created the thread
  private record Thrown(
      Step<?> step,
      int fanOut,
      String reason,
      @Nullable RunningStep creator,
      AtomicBoolean escaped) {}

  UnreadRejections(Attempt attempt) {
    this.attempt = attempt;
  }

  synchronized void called(Step<?> step) {
    if (RunningStep.current() != null) {
      return;
    }
    if (Attempt.current().isEmpty()) {
      fanOuts.put(step, fanOut);
    } else if (readFanOuts.get(fanOut)) {
      fanOut++;
    }
  }

  synchronized Reject watch(Step<?> step, Reject reject) {
    Integer own = fanOuts.get(step);
    if (own != null) {
      Thrown one =
          new Thrown(
              step,
              own,
              Internals.endingOf(reject).error(),
              RunningStep.creatorOfThread(),
              new AtomicBoolean());
      thrown.add(one);
      Internals.onRead(reject, () -> read(one));
    }
    return reject;
  }

  private synchronized void read(Thrown one) {
    if (StackWalker.getInstance()
        .walk(frames -> frames.noneMatch(frame -> NOT_READERS.contains(frame.getMethodName())))) {
      readFanOuts.set(one.fanOut(), fanOut + 1);
    } else {
      one.escaped().set(true);
    }
  }

  /// A step is about to be stored, after which a replay would skip its inner steps.
  void checkInside(RunningStep outer) {
    takeUnread(one -> outer.equals(one.creator())).ifPresent(this::refuse);
  }

  /// The job or a round is about to end.
  void check(Scope scope) {
    synchronized (this) {
      fanOuts.keySet().removeIf(step -> step.scope().equals(scope));
      fanOut++;
    }
    takeUnread(one -> one.step().scope().equals(scope)).ifPresent(this::refuse);
  }

  private synchronized Optional<Thrown> takeUnread(Predicate<Thrown> selected) {
    if (thrown.isEmpty()) {
      return Optional.empty();
    }
    Optional<Thrown> unread =
        thrown.stream()
            .filter(selected)
            .filter(one -> !readFanOuts.get(one.fanOut()))
            .max(Comparator.comparing(one -> one.escaped().get()));
    thrown.removeIf(selected);
    return unread;
  }

  private void refuse(Thrown unread) {
    String remedy =
        "; call get() on its future, or failure() or getMessage() on the Reject that you catch";
    if (unread.escaped().get()) {
      throw attempt.reject(
          "nobody has read the rejection of %s (%s)%s"
              .formatted(unread.step(), unread.reason(), remedy));
    }
    Log.warnOnce(
        "nobody has read the rejection of a step on another thread, and its job continues" + remedy,
        attempt.queue);
  }
}
