package io.querator.client.internal.values;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Saves reading the JSON back for the most common payloads: records that hold scalars, enums,
/// lists, sets, maps with string keys and further such records. JSON keeps each of their
/// components, so only their own accessors or constructors could change them.
final class PlainRecords {
  private static final Set<Class<?>> SCALARS =
      Set.of(
          String.class,
          Boolean.class,
          Integer.class,
          Long.class,
          Double.class,
          BigDecimal.class,
          UUID.class,
          Instant.class,
          LocalDate.class);

  private static final ClassValue<Optional<Shape>> SHAPES =
      new ClassValue<>() {
        @Override
        protected Optional<Shape> computeValue(Class<?> type) {
          return type.isRecord() ? shapeOf(type) : Optional.empty();
        }
      };

  private static final ClassValue<Boolean> PLAIN_ENUMS =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return type.isEnum() && JsonShapes.keepsEveryConstant(type);
        }
      };

  /// Stands for a value of which only Jackson can say how it would be read back.
  private static final Object UNKNOWN = new Object();

  private record Shape(Constructor<?> constructor, List<Method> accessors) {}

  private PlainRecords() {}

  /// Returns what would be read back from the JSON of `value`, or empty if only Jackson can say.
  static Optional<Object> copy(Object value) {
    try {
      return Optional.ofNullable(copy(value, value.getClass())).filter(copy -> copy != UNKNOWN);
    } catch (ReflectiveOperationException refused) {
      return Optional.empty();
    }
  }

  private static @Nullable Object copy(@Nullable Object value, Type declared)
      throws ReflectiveOperationException {
    if (declared instanceof ParameterizedType generic && generic.getRawType() == List.class) {
      return value == null ? null : copyList(value, generic.getActualTypeArguments()[0]);
    }
    if (declared instanceof ParameterizedType generic && generic.getRawType() == Map.class) {
      return value == null ? null : copyMap(value, generic.getActualTypeArguments());
    }
    if (declared instanceof ParameterizedType generic && generic.getRawType() == Set.class) {
      Object copy = value == null ? null : copyList(value, generic.getActualTypeArguments()[0]);
      return copy instanceof List<?> elements ? new HashSet<>(elements) : copy;
    }
    if (declared == Object.class) {
      return value instanceof String || value instanceof Boolean || value instanceof Integer
          ? value
          : UNKNOWN;
    }
    if (!(declared instanceof Class<?> type)
        || (value != null && !type.isPrimitive() && value.getClass() != type)) {
      return UNKNOWN;
    }
    if (type.isPrimitive() || SCALARS.contains(type) || (value != null && PLAIN_ENUMS.get(type))) {
      return value;
    }
    Optional<Shape> shape = SHAPES.get(type);
    if (shape.isEmpty()) {
      return UNKNOWN;
    }
    return value == null ? null : copyRecord(value, shape.get());
  }

  private static Object copyList(Object value, Type declared) throws ReflectiveOperationException {
    // A collection that is not of the JDK may have its own serializer.
    if (!(value instanceof Collection<?> list) || list.getClass().getClassLoader() != null) {
      return UNKNOWN;
    }
    List<@Nullable Object> copies = new ArrayList<>(list.size());
    for (Object element : list) {
      Object copy = copy(element, declared);
      if (copy == UNKNOWN) {
        return UNKNOWN;
      }
      copies.add(copy);
    }
    return copies;
  }

  private static Object copyMap(Object value, Type[] declared) throws ReflectiveOperationException {
    if (declared[0] != String.class
        || !(value instanceof Map<?, ?> map)
        || map.getClass().getClassLoader() != null) {
      return UNKNOWN;
    }
    Map<String, @Nullable Object> copies = new LinkedHashMap<>();
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      Object copy = copy(entry.getValue(), declared[1]);
      if (copy == UNKNOWN || !(entry.getKey() instanceof String key)) {
        return UNKNOWN;
      }
      copies.put(key, copy);
    }
    return copies;
  }

  private static Object copyRecord(Object value, Shape shape) throws ReflectiveOperationException {
    @Nullable Object[] components = new Object[shape.accessors().size()];
    for (int i = 0; i < components.length; i++) {
      Method accessor = shape.accessors().get(i);
      components[i] = copy(accessor.invoke(value), accessor.getGenericReturnType());
      if (components[i] == UNKNOWN) {
        return UNKNOWN;
      }
    }
    return shape.constructor().newInstance(components);
  }

  private static Optional<Shape> shapeOf(Class<?> type) {
    Constructor<?>[] constructors = type.getDeclaredConstructors();
    List<Method> accessors =
        Stream.of(type.getRecordComponents()).map(RecordComponent::getAccessor).toList();
    boolean plain =
        type.getInterfaces().length == 0
            && constructors.length == 1
            && constructors[0].trySetAccessible()
            && accessors.stream().allMatch(Method::trySetAccessible)
            && Stream.of(type.getDeclaredMethods())
                .noneMatch(one -> one.getName().matches("(get|is|set).+"))
            && JsonShapes.keepsEveryComponent(type, constructors[0]);
    return plain ? Optional.of(new Shape(constructors[0], accessors)) : Optional.empty();
  }
}
