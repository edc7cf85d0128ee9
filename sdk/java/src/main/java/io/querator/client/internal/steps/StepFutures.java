package io.querator.client.internal.steps;

import static java.util.Objects.requireNonNull;

import io.querator.client.internal.base.DroppedWork;
import io.querator.client.internal.base.ReturnedValues;
import io.querator.client.internal.base.Throwables;
import io.querator.client.work.Item;
import io.querator.client.work.Reject;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Keeps a step from being stored as finished while its work is unfinished or has failed.
public final class StepFutures {
  /// By the class of a method reference, the type that its method returns, once that is known.
  private static final ClassValue<AtomicReference<@Nullable Class<?>>> RETURN_TYPES =
      new ClassValue<>() {
        @Override
        protected AtomicReference<@Nullable Class<?>> computeValue(Class<?> type) {
          return new AtomicReference<>();
        }
      };

  private StepFutures() {}

  public static boolean isFuture(Class<?> type) {
    return Future.class.isAssignableFrom(type) || CompletionStage.class.isAssignableFrom(type);
  }

  /// Returns null if the value is not a future.
  public static @Nullable Future<?> asFuture(@Nullable Object value) {
    if (value instanceof CompletionStage<?> stage) {
      return stage.toCompletableFuture();
    }
    return value instanceof Future<?> future ? future : null;
  }

  public static @Nullable Object await(Future<?> future) throws InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw Throwables.rethrow(Throwables.unwrap(e));
    } catch (InterruptedException e) {
      future.cancel(true);
      throw e;
    }
  }

  /// Drops the value of a step without a result, after waiting for it if it is a future. The
  /// handler never sees that value, so it is checked like the handler's own.
  public static @Nullable Void discard(Attempt attempt, @Nullable Object value)
      throws InterruptedException {
    Future<?> future = asFuture(value);
    if (future == null) {
      try {
        ReturnedValues.check("a step", value);
      } catch (Reject bug) {
        // A handler must not recover from this as it does from a step's own rejection.
        throw attempt.fail(bug);
      }
    } else {
      await(future);
    }
    return null;
  }

  /// Calls a method reference, whose value the JVM drops.
  public static @Nullable Object invoke(Attempt attempt, Item.ActionReference step)
      throws Exception {
    Class<?> type =
        requireNonNull(
            RETURN_TYPES
                .get(step.getClass())
                .updateAndGet(known -> known != null ? known : DroppedWork.returnType(step)));
    if (ReturnedValues.isLazy(type)) {
      throw attempt.reject(
          "a step cannot start, because it is a reference to a method that returns unfinished work (%s); call the method in a lambda, and finish the work there"
              .formatted(type.getName()));
    }
    if (isFuture(type)) {
      throw attempt.reject(
          "a step cannot start, because it is a reference to a method that returns a future; use onceFuture, or call the method in a lambda");
    }
    return step.call();
  }
}
