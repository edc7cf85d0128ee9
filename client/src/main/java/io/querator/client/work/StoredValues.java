package io.querator.client.work;

import org.jspecify.annotations.Nullable;

/// Checks the declared types of steps, loops and signals, and decodes their values.
final class StoredValues {
  private StoredValues() {}

  /// Refuses, before any effect, a type as which a value could not be read back unchanged.
  ///
  /// @param what names the step or loop
  static void checkType(Attempt attempt, String what, Class<?> type) {
    if (type == Void.class || JobHandle.class.isAssignableFrom(type)) {
      return;
    }
    if (!Json.Stored.isReadable(type)) {
      throw attempt.reject(
          "%s cannot start, because no JSON can be read as %s; declare a record or an array"
              .formatted(what, type.getName()));
    }
    if (type.getTypeParameters().length > 0) {
      String problem =
          "the raw type %s loses the types of its keys and elements; declare an array, or a record that contains the value"
              .formatted(type.getName());
      if (attempt.strict) {
        throw attempt.reject(what + " cannot start, because " + problem);
      }
      Log.tolerated(problem, attempt.queue);
    }
  }

  /// A value that does not fit rejects the job, so that a step that succeeded never looks failed.
  static <V> V decode(Attempt attempt, String what, String json, Class<V> type) {
    try {
      return Json.Stored.parse(json, type, attempt.store);
    } catch (RuntimeException e) {
      throw attempt.reject(
          "%s has run, but its value does not fit its type: %s; correct the type, and redrive the job"
              .formatted(what, e.getMessage()));
    }
  }

  /// @param fallback the value of the wait after its timeout
  static <V> V signal(Attempt attempt, Item.Signal signal, Class<V> type, @Nullable V fallback) {
    boolean wantsBoolean =
        type == Boolean.class || type == boolean.class || fallback instanceof Boolean;
    if (wantsBoolean && !(signal.value(Object.class) instanceof Boolean)) {
      if (attempt.strict) {
        throw undecodable(signal, "expected true or false, but found " + signal.text());
      }
      Log.tolerated(
          "a wait for a boolean has received a signal that is neither true nor false",
          attempt.queue);
    }
    try {
      return signal.value(type);
    } catch (RuntimeException e) {
      throw attempt.strict ? undecodable(signal, e.getMessage()) : e;
    }
  }

  private static Reject undecodable(Item.Signal signal, @Nullable String why) {
    return Reject.stored("cannot decode the signal '" + signal.name() + "': " + why);
  }
}
