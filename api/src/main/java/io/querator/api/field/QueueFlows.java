package io.querator.api.field;

import io.querator.api.Refusals;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueTenant;
import io.querator.storage.Micros;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.TenantRule;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Converts a queue's `flow` settings from and to their API message.
public final class QueueFlows {
  private static final Duration PATIENCE_MIN = Duration.ofMillis(1);
  public static final int TENANTS_MAX = 1000;
  private static final double RATE_MIN = 0.0001;
  public static final double RATE_MAX = 1_000_000;
  private static final double WEIGHT_MIN = 0.001;
  public static final double WEIGHT_MAX = 1000;

  private QueueFlows() {}

  /// @throws io.querator.api.ReplyException if a field is out of its range
  public static Flow read(QueueFlow flow) {
    Duration patience = Durations.delay("patience", flow.getPatience());
    if (!flow.getPatience().isEmpty() && patience.compareTo(PATIENCE_MIN) < 0) {
      throw Refusals.invalid("patience is invalid; cannot be less than '1ms'");
    }
    FlowLimit limit =
        new FlowLimit(flow.getMaxLeased(), unsignedZero(flow.getRate()), flow.getBurst(), false);
    check("flow", limit);
    if (flow.getGroupBatch() < 0 || flow.getGroupBatch() > Limits.LEASE_ITEMS_MAX) {
      throw Refusals.invalid("flow is invalid; group_batch must be between 1 and 1000");
    }
    Duration asStored = Micros.duration(Micros.of(patience));
    return new Flow(asStored, limit, flow.getGroupBatch(), rules(flow.getTenantsList()));
  }

  private static List<TenantRule> rules(List<QueueTenant> tenants) {
    if (tenants.size() > TENANTS_MAX) {
      throw Refusals.invalid(
          "tenants is invalid; at most 1000 can be listed, and one without a name stands for all others");
    }
    Map<String, TenantRule> byName = new LinkedHashMap<>();
    for (QueueTenant tenant : tenants) {
      if (byName.put(tenant.getName(), rule(tenant)) != null) {
        throw Refusals.invalid("tenants is invalid; '" + tenant.getName() + "' is listed twice");
      }
    }
    return List.copyOf(byName.values());
  }

  private static TenantRule rule(QueueTenant tenant) {
    String name = tenant.getName();
    ItemFlows.checkName("tenant", name);
    String subject = "tenant '" + name + "'";
    if (!isAbsentOrBetween(tenant.getWeight(), WEIGHT_MIN, WEIGHT_MAX)) {
      throw Refusals.invalid(subject + " is invalid; weight must be between 0.001 and 1000");
    }
    FlowLimit limit =
        new FlowLimit(
            tenant.getMaxLeased(),
            unsignedZero(tenant.getRate()),
            tenant.getBurst(),
            tenant.getPaused());
    check(subject, limit);
    return new TenantRule(name, unsignedZero(tenant.getWeight()), limit);
  }

  private static void check(String subject, FlowLimit limit) {
    if (limit.maxLeased() < 0) {
      throw Refusals.invalid(subject + " is invalid; max_leased cannot be negative");
    }
    if (!isAbsentOrBetween(limit.rate(), RATE_MIN, RATE_MAX)) {
      throw Refusals.invalid(
          subject + " is invalid; rate must be between 0.0001 and 1000000 items a second");
    }
    if (limit.burst() < 0) {
      throw Refusals.invalid(subject + " is invalid; burst cannot be negative");
    }
    if (limit.burst() > 0 && limit.rate() == 0) {
      throw Refusals.invalid(subject + " is invalid; burst needs a rate");
    }
  }

  /// Returns whether the value is 0, which means absent, or is in range. NaN is neither.
  private static boolean isAbsentOrBetween(double value, double min, double max) {
    return value == 0 || (min <= value && value <= max);
  }

  /// Turns -0.0 into 0.0, because the `equals` of a record distinguishes them.
  private static double unsignedZero(double value) {
    return value == 0 ? 0 : value;
  }

  /// Converts the settings as they were given, without filling in defaults.
  public static QueueFlow write(Flow flow) {
    return QueueFlow.newBuilder()
        .setMaxLeased(flow.limit().maxLeased())
        .setRate(flow.limit().rate())
        .setBurst(flow.limit().burst())
        .setGroupBatch(flow.groupBatch())
        .setPatience(flow.patience().isZero() ? "" : GoDuration.format(flow.patience()))
        .addAllTenants(flow.tenants().stream().map(QueueFlows::write).toList())
        .build();
  }

  private static QueueTenant write(TenantRule rule) {
    QueueTenant.Builder tenant =
        QueueTenant.newBuilder()
            .setName(rule.name())
            .setWeight(rule.weight())
            .setMaxLeased(rule.limit().maxLeased())
            .setRate(rule.limit().rate())
            .setBurst(rule.limit().burst());
    return (rule.limit().paused() ? tenant.setPaused(true) : tenant).build();
  }
}
