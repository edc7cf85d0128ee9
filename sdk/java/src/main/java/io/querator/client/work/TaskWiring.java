package io.querator.client.work;

import io.querator.client.QueueDeclaration;
import io.querator.client.internal.base.TaskRules;
import io.querator.client.internal.steps.QueueTimes;
import io.querator.client.message.QueuesPutRequest;

/// The settings of a worker that only the package of tasks may change. Not part of the API.
public record TaskWiring(Worker.Builder worker) {
  public void addRules(TaskRules rules) {
    worker.rules = rules.plus(worker.rules);
  }

  /// Like [Worker.Builder#handleTask], for any class.
  public <P> void handle(String queue, String kind, Class<P> type, Handler<P> handler) {
    worker.routeTask(queue, kind, type, handler);
  }

  /// Like [#handle], in a batch worker.
  public <P> void handleBatch(String queue, String kind, Class<P> type, BatchHandler<P> handler) {
    worker.routeTaskBatch(queue, kind, type, handler);
  }

  /// Like [Worker.Builder#handleFailures], for any class.
  public <P> void handleFailures(
      String queue, String kind, Class<P> type, Failed.Handler<P> handler) {
    worker.routeFailures(queue, kind, type, handler);
  }

  /// Gives the worker the settings to assume if its API key may not read those of the queue.
  public void assume(QueuesPutRequest declaration) {
    worker.declared.put(
        declaration.getQueueName(), new QueueDeclaration(declaration).applyTo(QueueTimes.ASSUMED));
  }

  /// @param declarations runs before the first lease, and must end when it is interrupted
  public void declareAtStart(Runnable declarations) {
    worker.declarations = declarations;
  }
}
