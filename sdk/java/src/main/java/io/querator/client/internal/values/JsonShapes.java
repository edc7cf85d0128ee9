package io.querator.client.internal.values;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Recognizes the records and enums that the default mapper writes and reads back part by part.
final class JsonShapes {
  private JsonShapes() {}

  static boolean keepsEveryConstant(Class<?> type) {
    try {
      return !type.isAnnotationPresent(JsonTypeInfo.class)
          && Stream.of(type.getEnumConstants())
              .allMatch(constant -> constant.equals(Json.parse(Json.text(constant), type)));
    } catch (RuntimeException unreadable) {
      return false;
    }
  }

  /// Whether a record's annotations at most rename its components.
  static boolean keepsEveryComponent(Class<?> type, Constructor<?> constructor) {
    Set<String> names = new HashSet<>();
    List<AnnotatedElement> others = new ArrayList<>(List.of(type.getDeclaredMethods()));
    others.addAll(List.of(type, constructor));
    RecordComponent[] components = type.getRecordComponents();
    for (int i = 0; i < components.length; i++) {
      String name = components[i].getName();
      Method accessor = components[i].getAccessor();
      others.remove(accessor);
      List<Annotation> own = relevant(accessor);
      boolean consistent =
          own.equals(relevant(constructor.getParameters()[i]))
              && Stream.of(type.getDeclaredFields())
                  .filter(field -> field.getName().equals(name))
                  .allMatch(field -> own.equals(relevant(field)));
      Set<String> used = new HashSet<>(Set.of(name));
      for (Annotation annotation : own) {
        if (annotation instanceof JsonProperty property
            && property.access() == JsonProperty.Access.AUTO) {
          used.add(property.value().isEmpty() ? name : property.value());
        } else if (annotation instanceof JsonAlias alias) {
          used.addAll(List.of(alias.value()));
        } else {
          return false;
        }
      }
      if (!consistent || !used.stream().allMatch(names::add)) {
        return false;
      }
    }
    return others.stream().allMatch(element -> relevant(element).isEmpty());
  }

  /// Leaves out the annotations that change no value, such as those of Bean Validation.
  private static List<Annotation> relevant(AnnotatedElement element) {
    return Stream.of(element.getAnnotations())
        .filter(one ->
            one.annotationType().getName().matches("(com.fasterxml|tools.jackson|java.beans).*")
                || one.annotationType().isAnnotationPresent(JacksonAnnotationsInside.class))
        .filter(
            one -> !(one instanceof JsonIgnoreProperties ignored && ignored.value().length == 0))
        .toList();
  }
}
