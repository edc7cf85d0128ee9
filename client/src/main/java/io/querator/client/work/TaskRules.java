package io.querator.client.work;

import static java.util.Objects.requireNonNull;

import io.querator.client.QueueDeclaration;
import io.querator.client.message.QueuesPutRequest;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The options that decide how values and errors are checked and stored. The package of tasks uses
/// this record; applications set the options on a task or a [Worker.Builder].
///
/// @param since06 whether the rules of [Strictness#V0_6] apply
public record TaskRules(boolean since06, boolean namedZones, boolean failureBody) {
  public static final TaskRules NONE = new TaskRules(false, false, false);
  public static final TaskRules SINCE_06 = new TaskRules(true, false, false);
  public static final TaskRules NAMED_ZONES = new TaskRules(false, true, false);
  public static final TaskRules FAILURE_BODY = new TaskRules(false, false, true);

  /// The modes before 0.6 only warn, which is not worth comparing every value of a type.
  private static final int SAMPLES_MAX = 100;

  private static final ClassValue<AtomicInteger> SAMPLES =
      new ClassValue<>() {
        @Override
        protected AtomicInteger computeValue(Class<?> type) {
          return new AtomicInteger();
        }
      };

  public static TaskRules of(Strictness strictness) {
    return switch (strictness) {
      case V0_6 -> SINCE_06;
    };
  }

  /// Returns the options that either side has turned on.
  public TaskRules plus(TaskRules other) {
    return new TaskRules(
        since06 || other.since06, namedZones || other.namedZones, failureBody || other.failureBody);
  }

  /// Writes a value as JSON. The item remembers for [#check] whether the value would change.
  ///
  /// @param root begins the path in a message, such as `payload`
  public NewItem item(String root, Object value) {
    byte[] json = Json.encode(requireNonNull(value, root), namedZones);
    return NewItem.ofJson(json, findChange(root, value, json, ValueChange.typeOf(value)));
  }

  @Nullable ValueChange findChange(String root, Object value, byte[] json, Class<?> type) {
    return compares(type) ? ValueChange.inJson(root, value, json, type) : null;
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
    refuse(item.change, queue);
    return item;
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

  /// Gives a worker the settings to assume if its API key may not read those of the queue.
  public static void assume(Worker.Builder worker, QueuesPutRequest declaration) {
    worker.declared.put(
        declaration.getQueueName(),
        new QueueDeclaration(declaration).existingQueue(QueueTimes.ASSUMED));
  }
}
