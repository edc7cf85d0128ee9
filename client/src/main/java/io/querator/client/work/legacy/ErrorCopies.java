package io.querator.client.work.legacy;

import static java.util.Objects.requireNonNullElse;

import io.querator.client.GoDuration;
import io.querator.client.work.Ending;
import io.querator.client.work.GiveBack;
import io.querator.client.work.Reject;
import io.querator.client.work.RetryLater;
import io.querator.client.work.Verdict;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Converts an exception to a [StoredError] and back.
///
/// A copy is made without Java's deserialization and without the application's constructors. The
/// stored data can only select a subclass of [Throwable], and set its fields from JSON.
final class ErrorCopies {
  private static final int MESSAGE_CHARS_MAX = 2_000;
  private static final int RECORD_BYTES_MAX = 32_000;
  private static final int DEPTH_MAX = 4;

  /// Marks the attribute for a field that holds an HTTP status as an object of a library.
  private static final String STATUS_PREFIX = "status:";

  /// Exceptions of the JDK whose fields are closed to reflection, with the properties that their
  /// constructors take. They are given by name, so that the client does not need their modules.
  private static final Map<String, List<String>> PROPERTIES =
      Map.of(
          "java.sql.SQLException", List.of("Message", "SQLState", "ErrorCode"),
          "java.nio.file.FileSystemException", List.of("File", "OtherFile", "Reason"),
          "java.lang.NullPointerException", List.of("Message"));

  /// @param complete whether it has the class, message and fields of the original
  record Copy(Throwable error, boolean complete) {}

  private final Host host;

  ErrorCopies(Host host) {
    this.host = host;
  }

  StoredError describe(Throwable error) {
    for (int causes = DEPTH_MAX; causes >= 0; causes--) {
      try {
        StoredError stored = describe(error, causes);
        host.checkStorable(stored, RECORD_BYTES_MAX);
        return stored;
      } catch (RuntimeException | ReflectiveOperationException e) {
        // The error is too large or cannot be inspected, which may be due to one of its causes.
      }
    }
    String text = host.describe(error);
    String message =
        new Ending(
                Ending.Kind.RETRIED,
                text.substring(0, Math.min(text.length(), MESSAGE_CHARS_MAX)),
                null)
            .error();
    return new StoredError(
        error.getClass().getName(), message, Map.of(), false, false, bases(error), null);
  }

  private StoredError describe(Throwable error, int causes) throws ReflectiveOperationException {
    Map<String, @Nullable Object> attributes = new LinkedHashMap<>();
    Class<?> base = knownBase(error.getClass());
    for (String property : properties(base)) {
      attributes.put(property, base.getMethod("get" + property).invoke(error));
    }
    if (error instanceof Verdict verdict) {
      attributes.put("delay", host.delayOf(verdict));
    }
    boolean complete = true;
    for (Field field : fields(error.getClass())) {
      if (field.trySetAccessible()
          && !attributes.containsKey(field.getName())
          && survivesJson(field, field.get(error))) {
        attributes.put(field.getName(), field.get(error));
      } else {
        complete = false;
        Integer status = field.trySetAccessible() ? host.statusOf(field.get(error)) : null;
        if (status != null) {
          attributes.put(STATUS_PREFIX + field.getName(), status);
        }
      }
    }
    Throwable cause = error.getCause();
    return new StoredError(
        error.getClass().getName(),
        error.getMessage(),
        attributes,
        complete,
        false,
        bases(error),
        cause == null || causes == 0 ? null : describe(cause, causes - 1));
  }

  private static List<String> bases(Throwable error) {
    return hierarchy(error.getClass()).skip(1).map(Class::getName).toList();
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

  private boolean survivesJson(Field field, @Nullable Object value) {
    try {
      return isData(value, DEPTH_MAX)
          && Objects.deepEquals(value, host.convert(value, field.getGenericType()));
    } catch (RuntimeException e) {
      return false;
    }
  }

  /// Other objects are not written, because their getters may have effects, such as reading a
  /// stream.
  private static boolean isData(@Nullable Object value, int depth) {
    if (value instanceof Map<?, ?> map) {
      return isData(map.keySet(), depth) && isData(map.values(), depth);
    }
    if (value instanceof Collection<?> all) {
      return depth > 0 && all.stream().allMatch(each -> isData(each, depth - 1));
    }
    return value == null
        || value.getClass().getPackageName().equals("java.time")
        || Stream.of(
                String.class,
                Number.class,
                Boolean.class,
                Character.class,
                Enum.class,
                Record.class,
                UUID.class,
                URI.class,
                byte[].class,
                String[].class)
            .anyMatch(type -> type.isInstance(value));
  }

  /// Returns a copy of the stored class, or else of its nearest superclass that can be created.
  Copy restore(StoredError stored, @Nullable ClassLoader loader) {
    List<String> names = new ArrayList<>(List.of(stored.type()));
    names.addAll(requireNonNullElse(stored.bases(), List.of()));
    for (String name : names) {
      try {
        Throwable copy =
            create(Class.forName(name, false, loader).asSubclass(Throwable.class), stored);
        boolean complete =
            setFields(copy, stored) && stored.complete() && name.equals(stored.type());
        if (stored.cause() != null && copy.getCause() == null && !(copy instanceof Verdict)) {
          copy.initCause(restore(stored.cause(), loader).error());
        }
        return new Copy(copy, complete && Objects.equals(copy.getMessage(), stored.message()));
      } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
        // A deploy may have removed or changed the class, so its superclass is tried next.
      }
    }
    return new Copy(new IllegalStateException(stored.type() + ": " + stored.message()), false);
  }

  /// @return whether every field had a stored value
  private boolean setFields(Throwable copy, StoredError stored)
      throws ReflectiveOperationException {
    boolean complete = true;
    for (Field field : fields(copy.getClass())) {
      if (stored.attributes().containsKey(field.getName()) && field.trySetAccessible()) {
        field.set(
            copy, host.convert(stored.attributes().get(field.getName()), field.getGenericType()));
      } else {
        complete = false;
        setStatus(copy, field, stored);
      }
    }
    return complete;
  }

  /// Restores a field such as Spring's `HttpStatusCode` with the `valueOf(int)` of its type.
  private static void setStatus(Throwable copy, Field field, StoredError stored)
      throws ReflectiveOperationException {
    if (stored.attributes().get(STATUS_PREFIX + field.getName()) instanceof Integer status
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

  private static Throwable create(Class<? extends Throwable> type, StoredError stored)
      throws ReflectiveOperationException {
    Map<String, @Nullable Object> values = stored.attributes();
    if (type == Reject.class) {
      return new Reject(stored.message());
    }
    if (type == RetryLater.class || type == GiveBack.class) {
      Duration delay =
          values.get("delay") instanceof String text && !text.isEmpty()
              ? GoDuration.parse(text)
              : null;
      if (type == GiveBack.class) {
        return new GiveBack(requireNonNullElse(delay, Duration.ZERO));
      }
      return delay == null
          ? new RetryLater(stored.message())
          : new RetryLater(delay, stored.message());
    }
    Class<?> base = knownBase(type);
    if (base == Throwable.class) {
      return inherit(type, base.getConstructor(String.class)).newInstance(stored.message());
    }
    List<Class<?>> parameters = new ArrayList<>();
    for (String property : properties(base)) {
      parameters.add(base.getMethod("get" + property).getReturnType());
    }
    return inherit(type, base.getConstructor(parameters.toArray(Class<?>[]::new)))
        .newInstance(properties(base).stream().map(values::get).toArray());
  }

  /// Returns a constructor that creates a `type`, but runs only the code of its superclass.
  ///
  /// The JDK provides this to libraries in the module `jdk.unsupported` (JEP 260). A custom runtime
  /// may lack that module, in which case the copy is incomplete.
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
