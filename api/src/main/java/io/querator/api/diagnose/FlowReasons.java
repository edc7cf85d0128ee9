package io.querator.api.diagnose;

import static io.querator.api.diagnose.Reasons.time;

import io.querator.client.message.LineupGroup;
import io.querator.client.message.LineupTenant;
import io.querator.client.message.QueueLineup;
import io.querator.client.message.QueueReason;
import io.querator.queue.inspect.Lineup;
import io.querator.service.stats.QueueStats;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.QueueDefinition;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Explains in sentences why limits and groups hold items back.
record FlowReasons(QueueLineup lineup, QueueDefinition definition) {
  static final String QUEUE_LIMIT = "queue_limit";
  static final String HELD_BACK = "held_back";
  static final String GROUP_BLOCKED = "group_blocked";

  /// The maximum number of tenants, and of groups, that are listed individually.
  private static final int LINES_MAX = 3;

  private static final String PART_ADVICE =
      "If that lasts, see whether all partitions are served, or raise the limits in flow.";

  List<QueueReason> all(QueueStats stats) {
    List<QueueReason> reasons = new ArrayList<>(ofNames());
    if (!lineup.getHeldBy().isEmpty()) {
      reasons.addFirst(queueLimit(stats.leased()));
    }
    return reasons;
  }

  /// Returns the reasons that concern tenants and groups, without the queue's own limit.
  List<QueueReason> ofNames() {
    List<QueueReason> reasons = new ArrayList<>();
    if (lineup.getTooManyHolds()) {
      reasons.add(
          Reasons.reason(
              "too_many_holds",
              0,
              "So many items of groups have come back in a partition that no other group may begin there.",
              "Fix what makes them fail, or delete them. The other groups continue when a tenth of them is gone."));
    }
    List<QueueReason> tenants =
        lineup.getTenantsList().stream().flatMap(one -> tenant(one).stream()).toList();
    tenants.stream().limit(LINES_MAX).forEach(reasons::add);
    more(tenants.size(), tenants.size() == Lineup.NAMED_MAX, "tenants are paused or at a limit")
        .ifPresent(reasons::add);
    // The groups that keep failing come first, and each of them needs someone's attention.
    long lines =
        Math.max(
            LINES_MAX,
            lineup.getGroupsList().stream().filter(LineupGroup::getKeepsFailing).count());
    lineup.getGroupsList().stream().limit(lines).map(this::group).forEach(reasons::add);
    int groups = lineup.getGroupsCount() + lineup.getMoreGroups();
    if (groups > lines) {
      more(groups, false, "groups wait").ifPresent(reasons::add);
    }
    return reasons;
  }

  private static Optional<QueueReason> more(int count, boolean atLeast, String what) {
    return count <= LINES_MAX
        ? Optional.empty()
        : Optional.of(
            Reasons.reason(
                HELD_BACK,
                count,
                "In all, %s%s %s.".formatted(atLeast ? "at least " : "", Words.number(count), what),
                "Ask with the id of an item to learn what it waits for."));
  }

  QueueReason queueLimit(long leased) {
    FlowLimit limit = definition.flow().limit();
    if (lineup.getHeldBy().equals(LineupMessages.RATE)) {
      return Reasons.reason(
          QUEUE_LIMIT,
          0,
          "The queue " + atRate(limit.rate(), lineup.getSeconds()),
          lineup.getSeconds() > 0 ? "Raise flow.rate if that is too slow." : PART_ADVICE);
    }
    String text = "The queue " + atMost(leased, limit.maxLeased());
    return leased < limit.maxLeased()
        ? Reasons.reason(
            QUEUE_LIMIT,
            leased,
            text + ", but a partition waits for a larger part of the limits.",
            PART_ADVICE)
        : Reasons.reason(
            QUEUE_LIMIT,
            leased,
            text + ".",
            "Wait until some are completed, or raise flow.max_leased.");
  }

  private static Optional<QueueReason> tenant(LineupTenant tenant) {
    String name = "Tenant " + Words.quoted(tenant.getName()) + " ";
    String longest =
        tenant.getClientId().isEmpty()
            ? ""
            : ", the longest for %s by %s"
                .formatted(time(tenant.getSeconds()), Words.quoted(tenant.getClientId()));
    return Optional.ofNullable(
        switch (tenant.getHeldBy()) {
          case LineupMessages.PAUSED ->
              Reasons.reason(
                  "tenant_paused",
                  tenant.getWaiting(),
                  name + "is paused.",
                  "End its pause in the queue's flow.tenants.");
          case LineupMessages.MAX_LEASED ->
              Reasons.reason(
                  "tenant_limit",
                  tenant.getWaiting(),
                  name + atMost(tenant.getLeased(), tenant.getMaxLeased()) + longest + ".",
                  "Wait until some are completed, or raise its max_leased in flow.tenants.");
          case LineupMessages.RATE ->
              Reasons.reason(
                  "tenant_limit",
                  tenant.getWaiting(),
                  name + atRate(tenant.getRate(), tenant.getSeconds()),
                  "Raise its rate in flow.tenants if that is too slow.");
          default -> null;
        });
  }

  private static String atMost(long leased, int max) {
    return "has %s of %s leased".formatted(Words.number(leased), Words.count(max, "item"));
  }

  private static String atRate(double rate, double seconds) {
    String next = seconds > 0 ? ": the next item may go in " + time(seconds) : "";
    return "is at its rate of %s a second%s."
        .formatted(BigDecimal.valueOf(rate).stripTrailingZeros().toPlainString(), next);
  }

  private QueueReason group(LineupGroup group) {
    // Retries only lead to dead-lettering if they count as attempts.
    boolean strict = definition.options().strictOrder();
    boolean ends = !strict && definition.maxAttempts() > 0 && definition.retries().counted();
    String attempt =
        Words.number(group.getAttempt())
            + (ends ? " of " + Words.number(definition.maxAttempts()) : "");
    String state =
        group.getIsLeased()
            ? "%s has it in attempt %s, and the lease ends in %s"
                .formatted(
                    group.getClientId().isEmpty() ? "an import" : Words.quoted(group.getClientId()),
                    attempt,
                    time(group.getSeconds()))
            : "attempt %s may begin in %s".formatted(attempt, time(group.getSeconds()));
    String behind =
        group.getBehind() == 0
            ? ""
            : " Behind it: %s%s."
                .formatted(
                    group.getAtLeast() ? "at least " : "", Words.count(group.getBehind(), "item"));
    if (group.getKeepsFailing()) {
      // A release does not count as an attempt.
      boolean hasFailed = group.getAttempt() > 1;
      return Reasons.reason(
              GROUP_BLOCKED,
              group.getBehind(),
              "The %s is blocked by item %s, which %s: %s.%s"
                  .formatted(
                      names(group.getTenant(), group.getGroup()),
                      group.getId(),
                      hasFailed ? "keeps failing" : "workers keep giving back",
                      state,
                      behind),
              (hasFailed
                      ? ""
                      : "The workers may have hit a rate limit, may be retrying one of its steps, or may not know its kind or arguments. ")
                  + "With strict_order, the group continues only when that item succeeds or is cancelled.")
          .toBuilder()
          .setId(group.getId())
          .build();
    }
    String advice =
        group.getIsLeased() && group.getAttempt() <= 1
            ? "Wait until it is completed."
            : "Look at its error, or delete it to let the group go on."
                + (ends || strict
                    ? ""
                    : " Without max_attempts and count_retries it may be tried for ever.");
    if (!group.getStatus().isEmpty()) {
      state = "that item is " + WorkflowReasons.activity(group.getStatus());
      advice = "The group continues when that item has ended or is cancelled.";
    }
    return Reasons.reason(
        "group",
        group.getBehind(),
        "The %s waits for item %s: %s.%s"
            .formatted(names(group.getTenant(), group.getGroup()), group.getId(), state, behind),
        advice);
  }

  /// Formats the names, for example as `group 'order-17' of tenant 'acme'`.
  static String names(String tenant, String group) {
    if (group.isEmpty()) {
      return "tenant " + Words.quoted(tenant);
    }
    return "group " + Words.quoted(group) + (tenant.isEmpty() ? "" : " of " + names(tenant, ""));
  }
}
