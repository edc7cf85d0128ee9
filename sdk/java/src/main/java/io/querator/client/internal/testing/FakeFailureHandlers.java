package io.querator.client.internal.testing;

import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.internal.client.ProduceChecks;
import io.querator.client.message.FailureHandler;
import io.querator.client.message.QueueInfo;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The setting `failure_handlers` of a fake queue, with a node's rules.
final class FakeFailureHandlers {
  private FakeFailureHandlers() {}

  /// Returns `settings` with the `stored` handlers, in which each `given` entry has replaced the
  /// one for its kind.
  static QueueInfo merge(
      QueueInfo settings,
      List<FailureHandler> stored,
      List<FailureHandler> given,
      boolean isPushed) {
    Map<String, FailureHandler> byKind = new TreeMap<>();
    stored.forEach(entry -> byKind.put(entry.getKind(), entry));
    Set<String> kinds = new HashSet<>();
    for (FailureHandler entry : given) {
      String kind = entry.getKind();
      require(!kind.isEmpty(), "each entry needs the kind of the jobs that it handles");
      require(kinds.add(kind), "the kind '" + kind + "' may occur only once");
      if (entry.getRemove()) {
        byKind.remove(kind);
      } else {
        String handler = entry.getHandler().isEmpty() ? kind + ".on_failure" : entry.getHandler();
        require(!handler.equals(kind), "the handler for '" + kind + "' needs a kind of its own");
        byKind.put(kind, entry.toBuilder().setHandler(handler).build());
      }
    }
    if (!byKind.isEmpty()) {
      require(
          byKind.size() <= Limits.FAILURE_HANDLERS_MAX,
          "a queue cannot have more than '" + Limits.FAILURE_HANDLERS_MAX + "'");
      require(
          !settings.getTopic(), "a topic's items do not fail, set it on the queues that subscribe");
      require(
          !settings.getKeep().isEmpty() && !GoDuration.parse(settings.getKeep()).isZero(),
          "set keep on the queue too, such as '24h'");
      require(!isPushed, "a pushed queue cannot have them, consume its dead-letter queue instead");
    }
    return settings.toBuilder()
        .clearFailureHandlers()
        .addAllFailureHandlers(byKind.values())
        .build();
  }

  private static void require(boolean condition, String problem) {
    ProduceChecks.require(condition, "failure_handlers is invalid; " + problem);
  }
}
