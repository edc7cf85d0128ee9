package io.querator.client.internal.base;

import static io.querator.client.work.Internals.attemptOf;
import static java.util.Objects.requireNonNull;

import io.querator.client.QueratorException;
import io.querator.client.internal.client.ProduceChecks;
import io.querator.client.internal.steps.Attempt;
import io.querator.client.internal.steps.StoredValues;
import io.querator.client.internal.values.JsonTypes;
import io.querator.client.internal.values.JsonValues;
import io.querator.client.internal.values.ValueChange;
import io.querator.client.work.Codec;
import io.querator.client.work.Failed;
import io.querator.client.work.Handler;
import io.querator.client.work.Internals;
import io.querator.client.work.Item;
import io.querator.client.work.NewItem;
import io.querator.client.work.Parts;
import io.querator.client.work.Worker;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The options that decide how values and errors are stored. The package of tasks uses this record,
/// which is not part of the API. Applications set the options on a task or a [Worker.Builder].
///
/// @param mapper the application's own mapper, or null for the default
public record TaskRules(boolean namedZones, boolean failureBody, @Nullable JsonValues mapper) {
  public static final TaskRules NONE = new TaskRules(false, false, null);
  public static final TaskRules NAMED_ZONES = new TaskRules(true, false, null);
  public static final TaskRules FAILURE_BODY = new TaskRules(false, true, null);

  /// Returns the options of the worker that has received the parts.
  public static TaskRules of(Parts parts) {
    return Internals.rulesOf(parts);
  }

  /// Returns the options that either side has turned on.
  public TaskRules plus(TaskRules other) {
    return new TaskRules(
        namedZones || other.namedZones,
        failureBody || other.failureBody,
        mapper != null ? mapper : other.mapper);
  }

  public TaskRules with(JsonValues own) {
    return new TaskRules(namedZones, failureBody, own);
  }

  public JsonValues json() {
    return mapper != null ? mapper : JsonValues.DEFAULT;
  }

  /// Like [Codec#json], with these options' mapper.
  public <T> Codec<T> codec(Class<T> type) {
    return payload -> json().readPayload(payload, type, null);
  }

  /// Refuses a class as which no payload can be read, or whose JSON names classes.
  public void checkPayloadType(Class<?> type) {
    JsonTypes.checkPayload(json(), type);
  }

  /// Like [#item(String, Object, Class)], for a value that has no declared type.
  public NewItem item(String root, Object value) {
    return item(root, value, ValueChange.typeOf(value));
  }

  /// Returns an item whose payload is the JSON of a value that is going to be read as `type`.
  ///
  /// @param root begins the path in a message, such as `payload`
  /// @throws IllegalArgumentException if the value would not arrive as it was sent
  public NewItem item(String root, Object value, Class<?> type) {
    return Internals.taskItem(encode(root, value, type), mapper == null);
  }

  public byte[] encode(String root, Object value, Class<?> type) {
    byte[] json = json().encode(requireNonNull(value, root), namedZones);
    ValueChange change = ValueChange.inJson(json(), root, value, json, type);
    if (change != null) {
      throw new IllegalArgumentException(change.toString());
    }
    return json;
  }

  /// Refuses the item of a task if it was written without this worker's mapper.
  public void checkMapper(NewItem item) {
    if (mapper != null && Internals.usesDefaultMapper(item)) {
      throw new IllegalArgumentException(
          "task.item(payload) does not use the mapper of this worker's tasks; call tasks.item(task, payload)");
    }
  }

  /// Refuses an item that a node with the default limits would refuse.
  public static void checkLimits(NewItem item) {
    try {
      ProduceChecks.check(List.of(item), Internals.keyOf(List.of(item)));
    } catch (QueratorException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /// Returns a failure handler with these options.
  public <P> Failed.Handler<P> applyTo(Failed.Handler<P> handler) {
    DroppedWork.refuse(requireNonNull(handler, "handler"));
    return (failed, item) -> {
      addTo(item);
      handler.handle(failed, item);
    };
  }

  /// Adds these options to those of the worker, for one attempt.
  private void addTo(Item<?> item) {
    attemptOf(item).rules = plus(attemptOf(item).rules);
  }

  /// Returns a handler with these options, whose result is checked against its declared type.
  public <P> Handler<P> applyTo(Handler<P> handler, Class<?> result) {
    DroppedWork.refuse(requireNonNull(handler, "handler"));
    return item -> {
      addTo(item);
      Attempt attempt = attemptOf(item);
      attempt.resultType = result == Void.class || result == void.class ? null : result;
      handler.handle(item);
      if (attempt.resultType != null && result.isPrimitive()) {
        StoredValues.requireResult(attempt, result);
      }
    };
  }
}
