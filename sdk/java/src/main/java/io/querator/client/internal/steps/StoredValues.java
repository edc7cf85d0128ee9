package io.querator.client.internal.steps;

import io.querator.client.internal.values.Json;
import io.querator.client.internal.values.JsonFields;
import io.querator.client.internal.values.ValueChange;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.work.Item;
import io.querator.client.work.JobHandle;
import io.querator.client.work.Reject;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks the declared types of steps, loops and signals, and stores and decodes their values.
public final class StoredValues {
  private StoredValues() {}

  /// Refuses, before any effect, a type as which a value could not be read back unchanged.
  ///
  /// @param what names the step or loop
  static void checkType(Attempt attempt, String what, Class<?> type) {
    if (type == Void.class || JobHandle.class.isAssignableFrom(type)) {
      return;
    }
    if (!attempt.rules.json().isReadable(type)) {
      throw attempt.reject(
          "%s cannot start, because no JSON can be read as %s; declare a record or an array"
              .formatted(what, type.getName()));
    }
    if (type.getTypeParameters().length > 0) {
      throw attempt.reject(
          "%s cannot start, because the raw type %s loses the types of its keys and elements; declare an array, or a record that contains the value"
              .formatted(what, type.getName()));
    }
  }

  /// Stores the value that a step has returned, and returns it as a replay would.
  static <V> V store(Attempt attempt, Step<V> step, @Nullable Object value) {
    Records records = attempt.workflow().records();
    QueueCheckpointRequest.Builder request = step.scope().request(step.name());
    String json = records.encode(request.getName(), value, "");
    V arrived;
    try {
      arrived = attempt.rules.json().parseStored(json, step.type(), attempt);
    } catch (RuntimeException e) {
      // The value is kept, so that the step does not run again once its type is corrected.
      records.write(request.setValue(json));
      throw misfit(attempt, step.toString(), e);
    }
    check(
        attempt,
        step + " has run, but its value",
        ValueChange.between(attempt.rules.json(), "value", value, arrived));
    String stored = records.write(request.setValue(json)).getValue();
    // The write of an earlier attempt may have arrived first.
    return stored.equals(json)
        ? arrived
        : decodeEarlier(attempt, step.toString(), stored, step.type());
  }

  /// Rejects the job if a value would change.
  static void check(Attempt attempt, String what, @Nullable ValueChange change) {
    if (change != null) {
      throw attempt.reject(what + " cannot be stored: " + change);
    }
  }

  /// Checks that a handler whose result cannot be null has set one, if it completes its job.
  public static void requireResult(Attempt attempt, Class<?> type) {
    if (!attempt.outputs.hasResult()
        && !attempt.outputs.isSplit()
        && !attempt.isWaiting()
        && !attempt.isHalted()) {
      check(
          attempt,
          "the result",
          new ValueChange(
              "result", "null cannot be read as " + type + "; return a value, or declare a class"));
    }
  }

  /// Reads a value that an earlier attempt has stored, possibly with other code.
  public static <V> V decodeEarlier(Attempt attempt, String what, String json, Class<V> type) {
    return withoutUnknown(attempt, what, readEarlier(attempt, what, json, type));
  }

  static <V> V decodeSaved(Attempt attempt, String what, Checkpoint saved, Class<V> type) {
    String json = Json.quoteUnlessValid(saved.getValue());
    if (attempt.workflow().records().isFresh(saved)) {
      return attempt.rules.json().parseStored(json, type, attempt);
    }
    return withoutUnknown(attempt, what, readEarlier(attempt, what, json, type));
  }

  static <V> V withoutUnknown(Attempt attempt, String what, JsonFields.Read<V> read) {
    if (!read.unknown().isEmpty()) {
      throw attempt
          .workflow()
          .unreadable()
          .reportUnknown(what, String.join(".", read.unknown().iterator().next()));
    }
    return read.value();
  }

  /// A value that does not fit ends the attempt, so that a step that succeeded never looks failed.
  ///
  /// @param fresh whether this attempt has stored the value
  static <V> JsonFields.Read<V> read(
      Attempt attempt, String what, String json, Class<V> type, boolean fresh) {
    if (!fresh) {
      return readEarlier(attempt, what, json, type);
    }
    try {
      return attempt.rules.json().readStored(json, type, attempt);
    } catch (RuntimeException e) {
      throw misfit(attempt, what, e);
    }
  }

  private static <V> JsonFields.Read<V> readEarlier(
      Attempt attempt, String what, String json, Class<V> type) {
    try {
      return attempt.rules.json().readStored(json, type, attempt);
    } catch (RuntimeException e) {
      throw attempt
          .workflow()
          .unreadable()
          .report(what, attempt.rules.json().fields.problem(e, json));
    }
  }

  private static Attempt.Unwind misfit(Attempt attempt, String what, RuntimeException error) {
    return attempt.reject(
        "%s has run, but its value does not fit its type: %s; correct the type, and redrive the job"
            .formatted(what, error.getMessage()));
  }

  /// Reads the signal that has ended a wait.
  ///
  /// @param fallback the value of the wait after its timeout
  public static <V> V awaitedSignal(
      Attempt attempt, Item.Signal signal, Class<V> type, @Nullable V fallback) {
    AcceptedSignals signals = attempt.workflow().steps().signals();
    V value =
        signal(attempt, signal, type, fallback, problem -> signals.refuse(signal.name(), problem));
    signals.accept(signal.name());
    return value;
  }

  /// Reads a signal of a failed job for its failure handler.
  public static <V> V signal(Attempt attempt, Item.Signal signal, Class<V> type) {
    return signal(attempt, signal, type, null, problem -> {});
  }

  private static <V> V signal(
      Attempt attempt,
      Item.Signal signal,
      Class<V> type,
      @Nullable V fallback,
      Consumer<String> onMisfit) {
    boolean wantsBoolean =
        type == Boolean.class || type == boolean.class || fallback instanceof Boolean;
    if (wantsBoolean && !(signal.value(Object.class) instanceof Boolean)) {
      onMisfit.accept("the value is not a boolean");
      throw undecodable(signal, "expected true or false, but found " + signal.text());
    }
    try {
      return attempt.rules.json().parseWithoutRounding(Json.quoteUnlessValid(signal.text()), type);
    } catch (RuntimeException e) {
      onMisfit.accept(attempt.rules.json().fields.problem(e, signal.text()));
      throw undecodable(signal, e.getMessage());
    }
  }

  private static Reject undecodable(Item.Signal signal, @Nullable String why) {
    return new Reject("cannot decode the signal '" + signal.name() + "': " + why);
  }
}
