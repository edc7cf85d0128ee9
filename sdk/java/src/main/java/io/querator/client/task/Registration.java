package io.querator.client.task;

import static java.util.stream.Collectors.joining;

import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.message.FailureHandler;
import io.querator.client.message.QueuesPutRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The failure handlers that a worker has for one queue, and how they differ from those in the
/// queue's definition. Not thread-safe.
final class Registration {
  final String queue;

  private final List<FailureHandler> handlers = new ArrayList<>();

  /// The kinds of the worker's tasks and failure handlers.
  private final Set<String> served = new HashSet<>();

  Registration(String queue) {
    this.queue = queue;
  }

  void addTask(String kind) {
    served.add(kind);
  }

  /// Returns the kind of the handler's own jobs.
  String addHandler(ObjectTask<?, ?> task, boolean isFinal) {
    String kind = task.kind() + ".on_failure";
    if (handlers.stream().anyMatch(other -> other.getKind().equals(task.kind()))) {
      throw new IllegalArgumentException(
          task + " already has a failure handler; combine the two handlers");
    }
    handlers.add(
        FailureHandler.newBuilder()
            .setKind(task.kind())
            .setHandler(kind)
            .setFinal(isFinal)
            .build());
    served.add(kind);
    return kind;
  }

  boolean hasHandlers() {
    return !handlers.isEmpty();
  }

  /// Returns a request with the handlers that the queue lacks, or has with other settings.
  QueuesPutRequest changes(List<FailureHandler> stored) {
    return QueuesPutRequest.newBuilder()
        .setQueueName(queue)
        .addAllFailureHandlers(handlers.stream().filter(one -> !stored.contains(one)).toList())
        .build();
  }

  /// Logs the handlers that the worker has replaced, and those that it lacks. The latter stay
  /// registered, because a newer worker may have added them in a rolling deploy.
  void logDifferences(List<FailureHandler> stored) {
    for (FailureHandler old : stored) {
      String subject = "queue=" + queue + " kind=" + ChangeLog.quote(old.getKind());
      List<FailureHandler> own =
          handlers.stream().filter(one -> one.getKind().equals(old.getKind())).toList();
      own.forEach(
          now -> ChangeLog.compare("the worker changed a failure handler: " + subject, old, now));
      if (own.isEmpty() && served.contains(old.getKind()) && !served.contains(old.getHandler())) {
        ChangeLog.warn(
            "this worker lacks the failure handler that the queue has for its task; add it with onFailureFinal or onFailureResumable, or apply remove: true: "
                + subject);
      }
    }
  }

  /// Returns the exception with which a worker ends if a node has refused the `changes`.
  IllegalStateException refused(QueuesPutRequest changes, QueratorException refusal) {
    String message =
        "cannot register the failure handlers of the queue '%s': %s"
            .formatted(queue, refusal.getMessage());
    if (refusal.is(RefusalCode.NO_PERMISSION)) {
      message +=
          "; give the API key the permissions queue.create and queue.update, or give it queue.stats and add this to the queue in the file for querator apply: failure_handlers: "
              + changes.getFailureHandlersList().stream()
                  .map(one ->
                      "{kind: %s, final: %s}"
                          .formatted(ChangeLog.quote(one.getKind()), one.getFinal()))
                  .collect(joining(", ", "[", "]"));
    }
    return new IllegalStateException(message, refusal);
  }
}
