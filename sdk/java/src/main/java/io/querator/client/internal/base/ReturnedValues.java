package io.querator.client.internal.base;

import io.querator.client.internal.steps.StepFutures;
import io.querator.client.work.Reject;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps a job from completing if its handler has returned a failure or unfinished work. The Spring
/// Boot starter uses this class, which is not part of the API.
///
/// It looks at the value, and one level into records, arrays and the JDK's own containers. Other
/// collections are left alone, because iterating them may query a database.
public final class ReturnedValues {
  /// The name under which a handler for AWS Lambda lists its failed items.
  private static final String LAMBDA_FAILURES = "batchItemFailures";

  /// Types that do nothing until they are consumed. The client does not depend on their libraries.
  private static final Set<String> LAZY_TYPES =
      Set.of(
          "java.util.stream.BaseStream",
          "java.util.concurrent.Flow$Publisher",
          "org.reactivestreams.Publisher",
          "io.reactivex.rxjava3.core.CompletableSource",
          "io.reactivex.rxjava3.core.MaybeSource",
          "io.reactivex.rxjava3.core.ObservableSource",
          "io.reactivex.rxjava3.core.SingleSource",
          "io.smallrye.mutiny.Uni");

  private static final ClassValue<Shape> SHAPES =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          return Shape.of(type);
        }
      };

  /// @param components the accessors of a record
  /// @param lambdaFailures the accessor of [#LAMBDA_FAILURES], as in Lambda's `SQSBatchResponse`
  private record Shape(boolean lazy, List<Method> components, @Nullable Method lambdaFailures) {
    static Shape of(Class<?> type) {
      RecordComponent[] components =
          type.isRecord() ? type.getRecordComponents() : new RecordComponent[0];
      return new Shape(
          hasLazyType(type),
          Arrays.stream(components)
              .map(RecordComponent::getAccessor)
              .filter(method -> !method.getReturnType().isPrimitive() && method.trySetAccessible())
              .toList(),
          Stream.of(LAMBDA_FAILURES, "getBatchItemFailures")
              .flatMap(name -> accessor(type, name).stream())
              .findFirst()
              .orElse(null));
    }

    private static boolean hasLazyType(@Nullable Class<?> type) {
      return type != null
          && (LAZY_TYPES.contains(type.getName())
              || hasLazyType(type.getSuperclass())
              || Arrays.stream(type.getInterfaces()).anyMatch(Shape::hasLazyType));
    }

    private static Optional<Method> accessor(Class<?> type, String name) {
      try {
        return Optional.of(type.getMethod(name)).filter(Method::trySetAccessible);
      } catch (NoSuchMethodException | LinkageError e) {
        // The second case is a class whose methods name an optional library that is missing.
        return Optional.empty();
      }
    }
  }

  /// Fails an attempt in place of the error that was returned, which is its cause.
  public static final class FailureException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private FailureException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  private ReturnedValues() {}

  /// Checks what a handler has returned.
  ///
  /// @throws Reject if the value is or contains unfinished work
  /// @throws IllegalStateException if it is or contains a failure
  public static void check(@Nullable Object value) {
    check("the handler", value);
  }

  /// @param source names the code that has returned the value
  public static void check(String source, @Nullable Object value) {
    if (value == null) {
      return;
    }
    List<Object> parts = withContents(value);
    for (Object part : parts) {
      if (isUnfinished(part)) {
        if (part instanceof BaseStream<?, ?> stream) {
          // The stream may hold a file or a connection.
          stream.close();
        }
        throw new Reject(
            "%s returned unfinished work (%s); finish it first, for example with join(), toList() or block()"
                .formatted(source, describe(value, part)));
      }
    }
    for (Object part : parts) {
      Throwable failure = failureOf(part);
      if (failure != null) {
        String problem =
            "%s returned a failure (%s); throw the exception, or call join() or get() on each future"
                .formatted(source, describe(value, part));
        // A verdict among the causes would decide the outcome, although nobody has thrown it.
        throw Throwables.verdictIn(failure).isPresent()
            ? new FailureException(problem + ": " + Throwables.describe(failure), null)
            : new FailureException(problem, failure);
      }
    }
    if (lambdaFailures(value) instanceof List<?> failed && !failed.isEmpty()) {
      throw new FailureException(
          "%s returned %s with %s; throw an exception, or call item.fail(error) in a batch handler"
              .formatted(source, LAMBDA_FAILURES, failed.get(0)),
          null);
    }
  }

  /// Whether values of this type do nothing until they are consumed.
  public static boolean isLazy(Class<?> type) {
    return SHAPES.get(type).lazy();
  }

  private static List<Object> withContents(Object value) {
    Collection<?> contents =
        switch (value) {
          case Object[] array -> Arrays.asList(array);
          case Collection<?> all when isOfJdk(all) -> all;
          case Map<?, ?> map when isOfJdk(map) -> map.values();
          case Optional<?> optional -> optional.stream().toList();
          default ->
              SHAPES.get(value.getClass()).components().stream()
                  .map(accessor -> read(accessor, value))
                  .toList();
        };
    List<Object> parts = new ArrayList<>(List.of(value));
    for (Object part : contents) {
      if (part != null) {
        parts.add(part);
      }
    }
    return parts;
  }

  private static boolean isUnfinished(Object part) {
    Future<?> future = StepFutures.asFuture(part);
    return future == null ? isLazy(part.getClass()) : !future.isDone();
  }

  private static @Nullable Throwable failureOf(Object part) {
    Future<?> future = StepFutures.asFuture(part);
    if (future == null) {
      return part instanceof Throwable error ? error : null;
    }
    return switch (future.state()) {
      case FAILED -> future.exceptionNow();
      case CANCELLED -> new CancellationException("the future was cancelled");
      case SUCCESS, RUNNING -> null;
    };
  }

  private static @Nullable Object lambdaFailures(Object value) {
    if (value instanceof Map<?, ?> map && isOfJdk(map)) {
      // A sorted map with other keys would throw in `get`.
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        if (LAMBDA_FAILURES.equals(entry.getKey())) {
          return entry.getValue();
        }
      }
    }
    Method accessor = SHAPES.get(value.getClass()).lambdaFailures();
    return accessor == null ? null : read(accessor, value);
  }

  private static boolean isOfJdk(Object value) {
    return value.getClass().getModule().equals(Object.class.getModule());
  }

  private static @Nullable Object read(Method accessor, Object value) {
    try {
      return accessor.invoke(value);
    } catch (ReflectiveOperationException e) {
      throw Throwables.rethrow(Throwables.unwrap(e));
    }
  }

  @SuppressWarnings("ReferenceEquality") // The application's `equals` need not run.
  private static String describe(Object value, Object part) {
    String type = part.getClass().getName();
    return value == part ? type : type + " in " + value.getClass().getTypeName();
  }
}
