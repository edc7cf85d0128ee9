package io.querator.client.work;

import static java.util.Objects.requireNonNull;

import io.querator.client.QueratorException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The options that decide how values and errors are checked and stored. The package of tasks uses
/// this record; applications set the options on a task or a [Worker.Builder].
///
/// @param since06 whether the rules of [Strictness#V0_6] apply
/// @param mapper the application's own mapper, or null for the default
public record TaskRules(
    boolean since06, boolean namedZones, boolean failureBody, @Nullable JsonValues mapper) {
  public static final TaskRules NONE = new TaskRules(false, false, false, null);
  public static final TaskRules SINCE_06 = new TaskRules(true, false, false, null);
  public static final TaskRules NAMED_ZONES = new TaskRules(false, true, false, null);
  public static final TaskRules FAILURE_BODY = new TaskRules(false, false, true, null);

  /// The modes before 0.6 only warn, which is not worth comparing every value of a type.
  private static final int SAMPLES_MAX = 100;

  private static final ClassValue<AtomicInteger> SAMPLES =
      new ClassValue<>() {
        @Override
        protected AtomicInteger computeValue(Class<?> type) {
          return new AtomicInteger();
        }
      };

  /// How the payload of a task was written.
  record Written(boolean withDefaultMapper, @Nullable ValueChange change) {}

  /// Returns the options of the worker that has received the parts.
  public static TaskRules of(Parts parts) {
    return parts.rules;
  }

  public static TaskRules of(Strictness strictness) {
    return switch (strictness) {
      case V0_6 -> SINCE_06;
    };
  }

  /// Returns the options that either side has turned on.
  public TaskRules plus(TaskRules other) {
    return new TaskRules(
        since06 || other.since06,
        namedZones || other.namedZones,
        failureBody || other.failureBody,
        mapper != null ? mapper : other.mapper);
  }

  public TaskRules with(JsonValues own) {
    return new TaskRules(since06, namedZones, failureBody, own);
  }

  /// Masks the credentials in an error. The modes before 0.6 keep the text, which redrives match.
  String mask(String error) {
    return since06 ? Credentials.mask(error) : error;
  }

  /// Returns the exception that loggers and spans get.
  Throwable loggable(Throwable thrown) {
    return since06 ? Credentials.mask(thrown) : thrown;
  }

  JsonValues json() {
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

  /// Writes a value as JSON. The item remembers for [#check] whether the value would change.
  ///
  /// @param root begins the path in a message, such as `payload`
  public NewItem item(String root, Object value) {
    return item(root, value, ValueChange.typeOf(value));
  }

  /// Like [#item(String, Object)], for a value that is going to be read as `type`.
  public NewItem item(String root, Object value, Class<?> type) {
    byte[] json = json().encode(requireNonNull(value, root), namedZones);
    return NewItem.ofJson(json, new Written(mapper == null, findChange(root, value, json, type)));
  }

  @Nullable ValueChange findChange(String root, Object value, byte[] json, Class<?> type) {
    return compares(type) ? ValueChange.inJson(json(), root, value, json, type) : null;
  }

  /// Whether the next value of this type is compared with what its JSON gives back.
  boolean compares(Class<?> type) {
    if (since06) {
      return true;
    }
    AtomicInteger taken = SAMPLES.get(type);
    return taken.get() < SAMPLES_MAX && taken.incrementAndGet() <= SAMPLES_MAX;
  }

  /// Refuses an [#item] whose value would change. The modes before 0.6 only warn.
  public NewItem check(NewItem item, String queue) {
    if (item.written == null) {
      return item;
    }
    if (mapper != null && item.written.withDefaultMapper()) {
      throw new IllegalArgumentException(
          "task.item(payload) does not use the mapper of this worker's tasks; call tasks.item(task, payload)");
    }
    refuse(item.written.change(), queue);
    return item;
  }

  /// Refuses an item that a node with the default limits would refuse.
  public static void checkLimits(NewItem item) {
    try {
      ProduceChecks.check(List.of(item), NewItem.keyOf(List.of(item)));
    } catch (QueratorException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  void refuse(@Nullable ValueChange change, String queue) {
    if (change == null) {
      return;
    }
    if (since06) {
      throw new IllegalArgumentException(change.toString());
    }
    Log.outdated(change.withoutPositions(), queue);
  }

  /// Throws for a mistake in the program. The modes before 0.6 only warn.
  public void refuse(String problem, String queue) {
    if (since06) {
      throw new IllegalStateException(problem);
    }
    Log.outdated(problem, queue);
  }

  /// Adds these options to those of the worker, for one attempt.
  public void applyTo(Item<?> item) {
    item.attempt().rules = plus(item.attempt().rules);
  }

  /// Returns a handler with these options, whose result is checked against its declared type.
  public <P> Handler<P> applyTo(Handler<P> handler, Class<?> result) {
    return item -> {
      applyTo(item);
      Attempt attempt = item.attempt();
      attempt.resultType = result == Void.class || result == void.class ? null : result;
      handler.handle(item);
      if (attempt.resultType != null && result.isPrimitive()) {
        StoredValues.requireResult(attempt, result);
      }
    };
  }
}
