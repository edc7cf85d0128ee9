package io.querator.client.task;

import io.querator.client.work.Worker;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Finds arguments that would reach their handler as something else, because their type is not
/// declared. An `Instant` in a component of type `Object`, for example, arrives as a string. Only
/// the modes before 0.6 use this check. Thread-safe.
final class ArgumentChecks {
  private static final System.Logger LOG = System.getLogger(Worker.class.getPackageName());

  /// The accessors of a record's components that may contain such a value. Most records have none.
  /// A component with an annotation may have its own way of being read.
  private static final ClassValue<List<Method>> SUSPECTS =
      new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
          return Arrays.stream(type.getRecordComponents())
              .map(RecordComponent::getAccessor)
              .filter(accessor ->
                  accessor.getAnnotations().length == 0
                      && isSuspect(accessor.getGenericReturnType())
                      && accessor.trySetAccessible())
              .toList();
        }
      };

  private final boolean strict;
  private final Set<Method> warned = ConcurrentHashMap.newKeySet();

  ArgumentChecks(boolean strict) {
    this.strict = strict;
  }

  private static boolean isSuspect(Type type) {
    if (type instanceof ParameterizedType generic) {
      return Arrays.stream(generic.getActualTypeArguments()).anyMatch(ArgumentChecks::isSuspect);
    }
    return type instanceof WildcardType
        || (type instanceof Class<?> plain
            && (plain == Object.class || plain.isRecord() || plain.getTypeParameters().length > 0));
  }

  /// @param arguments has been written as JSON, so it contains no cycle
  void check(Record arguments) {
    for (Method accessor : SUSPECTS.get(arguments.getClass())) {
      try {
        check(accessor, accessor.invoke(arguments), accessor.getGenericReturnType());
      } catch (ReflectiveOperationException e) {
        throw new IllegalArgumentException(
            "cannot read the argument '" + accessor.getName() + "'", e);
      }
    }
  }

  private void check(Method argument, @Nullable Object value, Type declared) {
    if (value == null
        || value instanceof String
        || value instanceof Number
        || value instanceof Boolean
        || !isSuspect(declared)) {
      return;
    }
    if (value instanceof Map<?, ?> map) {
      map.forEach((key, each) -> {
        if (typeArgument(declared, 0) == Object.class && !(key instanceof String)) {
          report(argument, "a key of type " + key.getClass().getName());
        }
        check(argument, each, typeArgument(declared, 1));
      });
    } else if (declared == Object.class && !(value instanceof List)) {
      report(argument, "a " + value.getClass().getName());
    } else if (value instanceof Collection<?> all) {
      all.forEach(each -> check(argument, each, typeArgument(declared, 0)));
    } else if (value instanceof Record nested) {
      check(nested);
    }
  }

  private static Type typeArgument(Type type, int index) {
    Type[] all =
        type instanceof ParameterizedType generic ? generic.getActualTypeArguments() : new Type[0];
    Type argument = index < all.length ? all[index] : Object.class;
    return argument instanceof WildcardType wildcard ? wildcard.getUpperBounds()[0] : argument;
  }

  private void report(Method argument, String found) {
    String problem =
        "the argument '%s' of %s contains %s, which the handler would receive as another type; declare its type"
            .formatted(argument.getName(), argument.getDeclaringClass().getName(), found);
    if (strict) {
      throw new IllegalArgumentException(problem);
    }
    if (warned.add(argument)) {
      LOG.log(System.Logger.Level.WARNING, "strict mode would refuse this: " + problem);
    }
  }
}
