package io.querator.client.work;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/// Saves reading the JSON back for the most common payload: a record of scalars without
/// annotations. JSON keeps each of its components, so only its own accessors or constructor could
/// change it.
final class FlatRecords {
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

  private record Shape(Constructor<?> constructor, List<Method> accessors) {}

  private FlatRecords() {}

  /// Returns what would be read back from the JSON of `value`, or empty if only Jackson can say.
  static Optional<Object> copy(Object value) {
    Shape shape = SHAPES.get(value.getClass()).orElse(null);
    if (shape == null) {
      return Optional.empty();
    }
    try {
      Object[] components = new Object[shape.accessors().size()];
      for (int i = 0; i < components.length; i++) {
        components[i] = shape.accessors().get(i).invoke(value);
      }
      return Optional.of(shape.constructor().newInstance(components));
    } catch (ReflectiveOperationException refused) {
      return Optional.empty();
    }
  }

  private static Optional<Shape> shapeOf(Class<?> type) {
    Constructor<?>[] constructors = type.getDeclaredConstructors();
    List<Method> accessors =
        Stream.of(type.getRecordComponents()).map(RecordComponent::getAccessor).toList();
    boolean flat =
        type.getInterfaces().length == 0
            && constructors.length == 1
            && constructors[0].trySetAccessible()
            && accessors.stream()
                .allMatch(one ->
                    (one.getReturnType().isPrimitive() || SCALARS.contains(one.getReturnType()))
                        && one.trySetAccessible())
            && Stream.of(type.getDeclaredMethods())
                .noneMatch(one -> one.getName().matches("(get|is|set).+"))
            && lackAnnotations(type, constructors[0])
            && lackAnnotations(constructors[0].getParameters())
            && lackAnnotations(type.getDeclaredFields())
            && lackAnnotations(type.getDeclaredMethods());
    return flat ? Optional.of(new Shape(constructors[0], accessors)) : Optional.empty();
  }

  private static boolean lackAnnotations(AnnotatedElement... elements) {
    return Stream.of(elements).allMatch(element -> element.getAnnotations().length == 0);
  }
}
