package io.querator.api.push;

import io.querator.api.Refusals;
import io.querator.api.field.QueueFlows;
import io.querator.client.GoDuration;
import io.querator.client.message.Push;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.PushTarget;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.Pause;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.catalog.TenantRule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// Adds push delivery to a queue's definition, and converts it to its API message.
public final class PushDefinitions {
  /// Replaces the query of `url` in responses, because a query may hold a token.
  static final String HIDDEN_QUERY = "?...";

  /// Replaces a path for callers who may not call `push.put`. Slack and Discord put a secret there.
  static final String HIDDEN_PATH = "/...";

  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY_MAX = Duration.ofHours(6);
  private static final double RETRY_FACTOR = 4;
  private static final int TENANT_LEASED_MAX = 8;

  private PushDefinitions() {}

  /// Sets the target. Every failed request then counts as an attempt, and is followed by a
  /// back-off.
  static QueueDefinition start(QueueDefinition queue, PushTarget target) {
    RetryRule given = queue.retries();
    RetryRule retries =
        given.delay().isZero()
            ? new RetryRule(
                RETRY_DELAY,
                given.delayMax().compareTo(RETRY_DELAY) < 0 ? RETRY_DELAY_MAX : given.delayMax(),
                given.factor() == 0 ? RETRY_FACTOR : given.factor(),
                true)
            : new RetryRule(given.delay(), given.delayMax(), given.factor(), true);
    return queue.withPush(target, retries, flow(queue.flow(), target));
  }

  /// Checks a changed definition against its push target, and adds the limits that the target
  /// needs.
  public static QueueDefinition adapted(QueueDefinition after) {
    PushTarget target = after.push();
    // The receiver would get the payload of a cancelled item with the handler's job.
    if (target != null && !after.keeping().failureHandlers().isEmpty()) {
      throw Refusals.invalid(
          "failure_handlers is invalid; a pushed queue cannot have them, consume its dead-letter queue instead");
    }
    return target == null ? after : after.withFlow(flow(after.flow(), target));
  }

  /// With prefixes, every tenant needs a `max_leased`. It keeps a slow endpoint from taking all
  /// requests, and holds back the items of an endpoint that rests.
  private static Flow flow(Flow flow, PushTarget target) {
    if (target.prefixes().isEmpty()) {
      return flow;
    }
    List<TenantRule> rules = new ArrayList<>(flow.tenants());
    if (rules.stream().noneMatch(rule -> rule.name().isEmpty())) {
      rules.add(TenantRule.NONE);
    }
    if (rules.size() > QueueFlows.TENANTS_MAX) {
      throw Refusals.invalid(
          "tenants is invalid; at most 1000 can be listed, and one without a name stands for all others");
    }
    rules.replaceAll(PushDefinitions::limited);
    return new Flow(flow.patience(), flow.limit(), flow.groupBatch(), rules);
  }

  private static TenantRule limited(TenantRule rule) {
    FlowLimit limit = rule.limit();
    int maxLeased = limit.maxLeased() > 0 ? limit.maxLeased() : TENANT_LEASED_MAX;
    return new TenantRule(
        rule.name(),
        rule.weight(),
        new FlowLimit(maxLeased, limit.rate(), limit.burst(), limit.paused()));
  }

  /// Pauses leasing because the `url` of `target` is gone. An operator's note is kept.
  ///
  /// @return empty if leasing is already paused, or the queue has got other push settings
  static Optional<QueueDefinition> paused(QueueDefinition queue, PushTarget target) {
    Pause before = queue.pause();
    String note = before.note().isEmpty() ? "push: HTTP 410" : before.note();
    return before.lease() || !target.equals(queue.push())
        ? Optional.empty()
        : Optional.of(queue.withPause(new Pause(true, before.produce(), note)));
  }

  public static Push withoutPaths(Push push) {
    return push.toBuilder()
        .setUrl(withoutPath(push.getUrl()))
        .clearPrefixes()
        .addAllPrefixes(push.getPrefixesList().stream().map(PushDefinitions::withoutPath).toList())
        .build();
  }

  static String withoutPath(String url) {
    return url.replaceFirst("(://[^/?]+)/[^?]+", "$1" + HIDDEN_PATH);
  }

  /// Leaves out the secrets and the values of the headers.
  public static Push message(String queue, PushTarget target) {
    return Push.newBuilder()
        .setQueueName(queue)
        .setUrl(target.url().replaceFirst("\\?.*", HIDDEN_QUERY))
        .addAllPrefixes(target.prefixes())
        .setTimeout(GoDuration.format(target.timeout()))
        .setInFlight(target.inFlight())
        .setFormat(target.format())
        .addAllHeaderNames(new TreeSet<>(target.headers().keySet()))
        .build();
  }
}
