package io.querator.client.work;

import java.lang.invoke.MethodType;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Method;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Keeps a step from being stored as finished while its future can still fail.
final class StepFutures {
  /// By the class of a method reference, whether its method returns a future, once that is known.
  private static final ClassValue<AtomicReference<@Nullable Boolean>> RETURNS_FUTURE =
      new ClassValue<>() {
        @Override
        protected AtomicReference<@Nullable Boolean> computeValue(Class<?> type) {
          return new AtomicReference<>();
        }
      };

  private StepFutures() {}

  static boolean isFuture(Class<?> type) {
    return Future.class.isAssignableFrom(type) || CompletionStage.class.isAssignableFrom(type);
  }

  static @Nullable Object await(Future<?> future) throws InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw Throwables.rethrow(Throwables.unwrap(e));
    } catch (InterruptedException e) {
      future.cancel(true);
      throw e;
    }
  }

  /// Drops the value of a step without a result, after waiting for it if it is a future.
  static @Nullable Void discard(Attempt attempt, @Nullable Object value)
      throws InterruptedException {
    if (value != null && isFuture(value.getClass())) {
      if (attempt.rules.since06()) {
        await(
            value instanceof CompletionStage<?> stage
                ? stage.toCompletableFuture()
                : (Future<?>) value);
      } else {
        warn(attempt);
      }
    }
    return null;
  }

  /// Calls a method reference, whose value the JVM drops.
  static @Nullable Object invoke(Attempt attempt, Item.ActionReference step) throws Exception {
    if (Boolean.TRUE.equals(
        RETURNS_FUTURE
            .get(step.getClass())
            .updateAndGet(known -> known != null ? known : returnsFuture(step)))) {
      if (attempt.rules.since06()) {
        throw attempt.reject(
            "a step cannot start, because it is a reference to a method that returns a future; use onceFuture, or call the method in a lambda");
      }
      warn(attempt);
    }
    return step.call();
  }

  private static void warn(Attempt attempt) {
    Log.warnOnce(
        "a step returns a future, and is stored as finished even if that fails; use onceFuture, or Strictness.V0_6",
        attempt.queue);
  }

  /// Returns false if the method cannot be inspected, as in a module that is not open.
  private static boolean returnsFuture(Item.ActionReference step) {
    try {
      Method describe = step.getClass().getDeclaredMethod("writeReplace");
      return describe.trySetAccessible()
          && describe.invoke(step) instanceof SerializedLambda target
          && isFuture(
              MethodType.fromMethodDescriptorString(
                      target.getImplMethodSignature(), step.getClass().getClassLoader())
                  .returnType());
    } catch (ReflectiveOperationException | TypeNotPresentException unknown) {
      return false;
    }
  }
}
