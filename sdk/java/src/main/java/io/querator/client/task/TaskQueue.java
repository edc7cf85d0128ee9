package io.querator.client.task;

import io.querator.client.Limits;
import io.querator.client.internal.base.TaskRules;
import io.querator.client.message.QueuesPutRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;

/// A queue and its settings, from which tasks are defined. Immutable: each method returns a changed
/// copy, and none contacts a node.
public final class TaskQueue {
  private final QueuesPutRequest declaration;
  private final boolean keepIsDefault;

  private TaskQueue(QueuesPutRequest declaration, boolean keepIsDefault) {
    this.declaration = declaration;
    this.keepIsDefault = keepIsDefault;
  }

  /// Describes a queue with the defaults of `queues.put`.
  public static TaskQueue named(String name) {
    return new TaskQueue(QueuesPutRequest.newBuilder().setQueueName(name).build(), false);
  }

  /// Keeps jobs for this long after their end, up to 3,650 days. Results, aliases and checkpoints
  /// need this.
  public TaskQueue keep(Duration time) {
    String text = Timing.format("keep", time, Duration.ZERO, Limits.KEEP_MAX);
    return settings(queue -> queue.setKeep(text));
  }

  /// Like [#keep], but a worker leaves the queue as it is if that already keeps jobs.
  public TaskQueue keepByDefault(Duration time) {
    return new TaskQueue(keep(time).declaration, true);
  }

  /// Makes this a topic, whose subscriptions copy its jobs to other queues. A publisher that starts
  /// before the topic is declared then creates a topic, and not an ordinary queue.
  public TaskQueue topic() {
    return settings(queue -> queue.setTopic(true));
  }

  /// Turns on `strict_order`, with which a job that has a group never dies. It is retried until it
  /// succeeds or is cancelled, and its group waits meanwhile.
  public TaskQueue strictOrder() {
    return settings(queue -> queue.setStrictOrder(true));
  }

  /// Changes any other setting, as in `settings(queue -> queue.setLeaseTimeout("5m"))`.
  public TaskQueue settings(Consumer<QueuesPutRequest.Builder> change) {
    QueuesPutRequest.Builder changed = declaration.toBuilder();
    change.accept(changed);
    return new TaskQueue(
        changed.setQueueName(name()).build(),
        keepIsDefault && changed.getKeep().equals(declaration.getKeep()));
  }

  /// Defines a task.
  ///
  /// @param kind the task's name in all languages
  /// @param payload a record whose components are the task's arguments
  public <P extends Record, R> Task<P, R> task(String kind, Class<P> payload, Class<R> result) {
    return new Task<>(define(kind, payload, result));
  }

  /// Defines a task without a result.
  public <P extends Record> Task<P, Void> task(String kind, Class<P> payload) {
    return task(kind, payload, Void.class);
  }

  /// Like [#task(String, Class, Class)], for a payload that need not be a record.
  ///
  /// @param payload a class whose properties are the task's arguments
  public <P, R> ObjectTask<P, R> objectTask(String kind, Class<P> payload, Class<R> result) {
    if (payload.isArray()
        || payload.isEnum()
        || payload.getPackageName().startsWith("java.")
        || Collection.class.isAssignableFrom(payload)
        || Map.class.isAssignableFrom(payload)) {
      throw new IllegalArgumentException(
          "the payload of the task '%s' needs named fields, but is a %s; wrap it in a record or a class"
              .formatted(kind, payload.getTypeName()));
    }
    return define(kind, payload, result);
  }

  /// Like [#task(String, Class)], for a payload that need not be a record.
  public <P> ObjectTask<P, Void> objectTask(String kind, Class<P> payload) {
    return objectTask(kind, payload, Void.class);
  }

  private <P, R> ObjectTask<P, R> define(String kind, Class<P> payload, Class<R> result) {
    if (kind.isBlank()) {
      throw new IllegalArgumentException("a task needs a kind, such as 'invoice'");
    }
    return new ObjectTask<>(
        new ObjectTask.Signature<>(this, kind, payload, result, TaskRules.NONE));
  }

  public String name() {
    return declaration.getQueueName();
  }

  boolean keepIsDefault() {
    return keepIsDefault;
  }

  QueuesPutRequest declaration() {
    return declaration;
  }
}
