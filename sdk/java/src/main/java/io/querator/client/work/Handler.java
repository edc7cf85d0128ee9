package io.querator.client.work;

import io.querator.client.Limits;
import io.querator.client.internal.base.DroppedWork;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.base.Ranges;
import io.querator.client.internal.base.ReturnedValues;
import io.querator.client.internal.base.Throwables;
import io.querator.client.internal.steps.Attempt;
import io.querator.client.internal.worker.AttemptLimit;
import java.io.Serializable;
import java.util.List;

/// Processes one item. The way the handler ends determines what happens to the item:
///
/// | the handler | the item is | the attempt counts |
/// |---|---|---|
/// | returns | completed, or [split][Item#split] if the handler has asked for that | |
/// | throws [RetryLater] | retried after that delay | yes |
/// | throws [GiveBack] | released for any worker | no |
/// | throws [Reject] | moved to the dead-letter queue | yes |
/// | throws anything else | retried after the queue's `retry_delay` | yes |
/// | was cancelled | see [Cancellation] | |
///
/// Wait for every future that the handler starts. A lambda or method reference that ends by
/// dropping a future or a `Stream` is refused when it is registered. The interface is
/// [Serializable] only for that check.
///
/// A handler must be thread-safe and idempotent, because several threads call it concurrently, and
/// an item is delivered again if its worker dies.
@FunctionalInterface
public interface Handler<T> extends Serializable {
  void handle(Item<T> item) throws Exception;

  /// Returns a handler that rejects an item when its attempt number `attempts` fails. Use it for a
  /// kind that should get fewer attempts than its queue allows.
  static <T> Handler<T> withMaxAttempts(int attempts, Handler<T> handler) {
    DroppedWork.refuse(handler);
    Ranges.check("maxAttempts", attempts, 1, Limits.QUEUE_MAX_ATTEMPTS_MAX);
    return new AttemptLimit<>(
        Math.min(attempts, AttemptLimit.of(handler)),
        item -> {
          if (item.attempts() > attempts) {
            // The last attempt has crashed its worker, or has run too long.
            String cause =
                item.failures().isEmpty() ? item.error() : item.failures().getLast().getError();
            throw new Reject(
                "all "
                    + attempts
                    + " attempts are used up"
                    + (item.error().isEmpty() ? "" : ": " + cause));
          }
          try {
            item.attempt().revealErrors(() -> handler.handle(item));
          } catch (Exception | Error e) {
            if (item.attempts() < attempts || e instanceof Attempt.Unwind) {
              throw e;
            }
            Throwable thrown = Throwables.normalize(e);
            if (thrown instanceof GiveBack giveBack) {
              throw giveBack;
            }
            if (!(thrown instanceof Verdict) && item.cancellation().isEmpty()) {
              Log.handlerFailed(item, thrown);
            }
            // Which steps a redrive repeats depends on the handler's error, and not on this
            // rejection.
            item.attempt().conclude(e);
            throw Reject.insteadOf(thrown);
          }
        });
  }

  /// Returns a handler that retries an item only after one of these exceptions, and rejects it
  /// after any other. A [Verdict] and a cancellation keep their meaning.
  static <T> Handler<T> retryingOn(List<Class<? extends Throwable>> types, Handler<T> handler) {
    DroppedWork.refuse(handler);
    List<Class<? extends Throwable>> retried = List.copyOf(types);
    return new AttemptLimit<>(
        AttemptLimit.of(handler),
        item -> {
          try {
            item.attempt().revealErrors(() -> handler.handle(item));
          } catch (Exception | Error e) {
            Throwable thrown = Throwables.normalize(e);
            if (thrown instanceof Verdict
                || thrown instanceof Attempt.Unwind
                || item.attempt().isBroken()
                || isListed(retried, e, thrown)) {
              throw e;
            }
            item.attempt().conclude(e);
            throw Reject.insteadOf(thrown);
          }
        });
  }

  private static boolean isListed(
      List<Class<? extends Throwable>> types, Throwable caught, Throwable normalized) {
    if (normalized instanceof ReturnedValues.FailureException) {
      // A returned verdict or list of failed items has no error that a type could match.
      Throwable cause = normalized.getCause();
      return cause == null || types.stream().anyMatch(type -> type.isInstance(cause));
    }
    return types.stream().anyMatch(type -> type.isInstance(normalized) || type.isInstance(caught));
  }
}
