package io.querator.client.internal.values;

import io.querator.client.QueratorClient;
import io.querator.client.internal.base.TaskRules;
import io.querator.client.internal.steps.Attempt;
import io.querator.client.work.JobHandle;
import java.lang.reflect.Constructor;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Restores the [JobHandle]s in the values of steps.
final class StoredHandles {
  /// The only field of the JSON object that stands for a handle.
  static final String KEY = "querator:job";

  private static final Set<String> VALUE_PACKAGES =
      Set.of("java.lang", "java.math", "java.time", "java.util");

  private StoredHandles() {}

  /// @param declaredResult the handle's type argument, which is `Object` for a raw type
  static Object restore(
      Class<?> type,
      Attempt attempt,
      JobHandle.Address address,
      String kind,
      Class<?> declaredResult) {
    try {
      Constructor<?> constructor =
          type.getDeclaredConstructor(
              QueratorClient.class,
              JobHandle.Address.class,
              Class.class,
              String.class,
              TaskRules.class);
      constructor.setAccessible(true);
      return constructor.newInstance(
          attempt.store.client(),
          address,
          declaredResult == Object.class ? dataClass(address.result()) : declaredResult,
          kind,
          attempt.rules);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot restore a job handle as " + type.getName(), e);
    }
  }

  /// Returns null unless the name is that of a plain data type. Stored text must not be able to
  /// make Jackson call the setters of an arbitrary class.
  private static @Nullable Class<?> dataClass(String name) {
    try {
      Class<?> type = Class.forName(name, false, Thread.currentThread().getContextClassLoader());
      Class<?> element = type.isArray() ? type.getComponentType() : type;
      boolean isValue =
          VALUE_PACKAGES.contains(element.getPackageName())
              && (element == Object.class
                  || element == Void.class
                  || element.isPrimitive()
                  || element.isInterface()
                  || Comparable.class.isAssignableFrom(element));
      return element.isRecord() || element.isEnum() || isValue ? type : null;
    } catch (ClassNotFoundException e) {
      return null;
    }
  }
}
