package io.querator.api.field;

import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.Texts;
import io.querator.client.Limits;
import io.querator.client.message.QueueInfo;
import io.querator.storage.catalog.FailureHandler;
import io.querator.storage.catalog.KeepRule;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Converts the setting `failure_handlers` of a queue.
final class FailureHandlerFields {
  private static final String FIELD = "failure_handlers";
  private static final String DEFAULT_SUFFIX = ".on_failure";

  private FailureHandlerFields() {}

  /// Returns the handlers of `before`, with the request's entries in place of those for their
  /// kinds. Each worker registers only its own handlers, so an entry that is absent stays.
  static List<FailureHandler> updated(QueueInfo info, KeepRule before) {
    Map<String, FailureHandler> handlers = new HashMap<>();
    before.failureHandlers().forEach(one -> handlers.put(one.kind(), one));
    Set<String> given = new HashSet<>();
    for (io.querator.client.message.FailureHandler entry : info.getFailureHandlersList()) {
      Texts.checkSize(FIELD + ".kind", entry.getKind(), Limits.HANDLED_KIND_BYTES_MAX);
      Texts.checkSize(FIELD + ".handler", entry.getHandler(), Limits.HANDLER_KIND_BYTES_MAX);
      // Consumers of items without a kind would take the handler's job for the failed job itself.
      if (entry.getKind().isEmpty()) {
        throw invalid("each entry needs the kind of the jobs that it handles");
      }
      if (!given.add(entry.getKind())) {
        throw invalid("the kind '" + entry.getKind() + "' may occur only once");
      }
      String handler =
          entry.getHandler().isEmpty() ? entry.getKind() + DEFAULT_SUFFIX : entry.getHandler();
      if (entry.getRemove()) {
        handlers.remove(entry.getKind());
      } else if (handler.equals(entry.getKind())) {
        throw invalid("the handler for '" + handler + "' needs a kind of its own");
      } else {
        handlers.put(
            entry.getKind(), new FailureHandler(entry.getKind(), handler, entry.getFinal()));
      }
    }
    return List.copyOf(handlers.values());
  }

  /// Checks the handlers against the other settings that the queue is going to have.
  static void check(KeepRule rule, KeepRule before) {
    if (rule.failureHandlers().isEmpty()) {
      return;
    }
    if (rule.failureHandlers().size() > Limits.FAILURE_HANDLERS_MAX) {
      throw invalid("a queue cannot have more than '" + Limits.FAILURE_HANDLERS_MAX + "'");
    }
    if (rule.topic()) {
      throw invalid("a topic's items do not fail, set it on the queues that subscribe");
    }
    if (!rule.keeps()) {
      throw before.failureHandlers().isEmpty()
          ? invalid("set keep on the queue too, such as '24h'")
          : Refusals.invalid("keep is invalid; remove the failure_handlers of the queue first");
    }
  }

  private static ReplyException invalid(String why) {
    return Refusals.invalid(FIELD + " is invalid; " + why);
  }

  static void write(List<FailureHandler> handlers, QueueInfo.Builder info) {
    handlers.forEach(one ->
        info.addFailureHandlersBuilder()
            .setKind(one.kind())
            .setHandler(one.handler())
            .setFinal(one.undoes()));
  }
}
