package io.querator.client.internal.steps;

import static java.util.Objects.requireNonNullElse;

import io.querator.client.GoDuration;
import io.querator.client.internal.values.Json;
import io.querator.client.work.GiveBack;
import io.querator.client.work.Reject;
import io.querator.client.work.RetryLater;
import io.querator.client.work.Verdict;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The value of a checkpoint `querator:failed:N:STEP`. See [FailedRecords].
///
/// A copy of its error is made without Java's deserialization and without the application's
/// constructors. The stored data can only select a subclass of [Throwable], and set its fields.
///
/// @param bases the names of the superclasses, nearest first
record FailedRecord(
    String type,
    @Nullable String message,
    Map<String, @Nullable Object> attributes,
    @Nullable List<String> bases,
    @Nullable FailedRecord cause) {
  /// Marks the attribute for a field that holds an HTTP status as an object of a library.
  private static final String STATUS_PREFIX = "status:";

  /// Exceptions of the JDK whose fields are closed to reflection, with the properties that their
  /// constructors take. They are given by name, so that the client does not need their modules.
  private static final Map<String, List<String>> PROPERTIES =
      Map.of(
          "java.sql.SQLException", List.of("Message", "SQLState", "ErrorCode"),
          "java.nio.file.FileSystemException", List.of("File", "OtherFile", "Reason"),
          "java.lang.NullPointerException", List.of("Message"));

  /// Returns a copy of the stored class, or else of its nearest superclass that can be created.
  Throwable toThrowable(@Nullable ClassLoader loader) {
    List<String> names = new ArrayList<>(List.of(type));
    names.addAll(requireNonNullElse(bases, List.of()));
    for (String name : names) {
      try {
        Throwable copy = create(Class.forName(name, false, loader).asSubclass(Throwable.class));
        setFields(copy);
        if (cause != null && copy.getCause() == null && !(copy instanceof Verdict)) {
          copy.initCause(cause.toThrowable(loader));
        }
        return copy;
      } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
        // A deploy may have removed or changed the class, so its superclass is tried next.
      }
    }
    return new IllegalStateException(type + ": " + message);
  }

  private void setFields(Throwable copy) throws ReflectiveOperationException {
    for (Field field : fields(copy.getClass())) {
      if (attributes.containsKey(field.getName()) && field.trySetAccessible()) {
        field.set(copy, Json.convert(attributes.get(field.getName()), field.getGenericType()));
      } else {
        setStatus(copy, field);
      }
    }
  }

  /// Restores a field such as Spring's `HttpStatusCode` with the `valueOf(int)` of its type.
  private void setStatus(Throwable copy, Field field) throws ReflectiveOperationException {
    if (attributes.get(STATUS_PREFIX + field.getName()) instanceof Integer status
        && field.trySetAccessible()) {
      for (Method factory : field.getType().getMethods()) {
        if (factory.getName().equals("valueOf")
            && Modifier.isStatic(factory.getModifiers())
            && List.of(factory.getParameterTypes()).equals(List.of(int.class))
            && factory.trySetAccessible()) {
          field.set(copy, factory.invoke(null, status));
        }
      }
    }
  }

  private Throwable create(Class<? extends Throwable> type) throws ReflectiveOperationException {
    if (type == Reject.class) {
      return new Reject(message);
    }
    if (type == RetryLater.class || type == GiveBack.class) {
      Duration delay =
          attributes.get("delay") instanceof String text && !text.isEmpty()
              ? GoDuration.parse(text)
              : null;
      if (type == GiveBack.class) {
        return new GiveBack(requireNonNullElse(delay, Duration.ZERO));
      }
      return delay == null ? new RetryLater(message) : new RetryLater(delay, message);
    }
    Class<?> base = knownBase(type);
    if (base == Throwable.class) {
      return inherit(type, base.getConstructor(String.class)).newInstance(message);
    }
    List<Class<?>> parameters = new ArrayList<>();
    for (String property : properties(base)) {
      parameters.add(base.getMethod("get" + property).getReturnType());
    }
    return inherit(type, base.getConstructor(parameters.toArray(Class<?>[]::new)))
        .newInstance(properties(base).stream().map(attributes::get).toArray());
  }

  private static Stream<Class<?>> hierarchy(Class<?> type) {
    return Stream.<Class<?>>iterate(type, each -> each != Throwable.class, Class::getSuperclass);
  }

  private static Class<?> knownBase(Class<?> type) {
    return hierarchy(type)
        .filter(each -> !properties(each).isEmpty())
        .findFirst()
        .orElse(Throwable.class);
  }

  private static List<String> properties(Class<?> type) {
    return PROPERTIES.getOrDefault(type.getName(), List.of());
  }

  /// Returns the fields that [#create] does not set.
  private static List<Field> fields(Class<?> type) {
    return hierarchy(type)
        .filter(each -> each != Verdict.class && properties(each).isEmpty())
        .flatMap(each -> Arrays.stream(each.getDeclaredFields()))
        .filter(field -> !Modifier.isStatic(field.getModifiers()))
        .toList();
  }

  /// Returns a constructor that creates a `type`, but runs only the code of its superclass.
  ///
  /// The JDK provides this to libraries in the module `jdk.unsupported` (JEP 260). A custom runtime
  /// may lack that module, in which case the copy has another class.
  @SuppressWarnings("unchecked") // The factory's constructor creates the type that it was given.
  private static <E> Constructor<E> inherit(Class<E> type, Constructor<?> base)
      throws ReflectiveOperationException {
    Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
    return (Constructor<E>)
        factory
            .getMethod("newConstructorForSerialization", Class.class, Constructor.class)
            .invoke(factory.getMethod("getReflectionFactory").invoke(null), type, base);
  }
}
