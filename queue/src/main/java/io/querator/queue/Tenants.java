package io.querator.queue;

import io.querator.storage.FlowLimit;
import io.querator.storage.Home;
import io.querator.storage.Strand;
import io.querator.storage.TenantRule;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The tenants that a partition knows, each under its rule. Owned by the partition loop.
///
/// One that has no items is forgotten when its bucket is full again.
final class Tenants {
  private static final long OVERTIME_MICROS = 1_000_000;

  private final Map<Long, Tenant> byKey = new HashMap<>();
  private final Map<Long, TenantRule> rules = new HashMap<>();
  private final Set<Tenant> working = new LinkedHashSet<>();
  private final SequencedSet<Tenant> idle = new LinkedHashSet<>();
  private final TreeSet<Tenant> withoutToken =
      new TreeSet<>(Comparator.<Tenant>comparingLong(t -> t.wakeAt).thenComparingLong(t -> t.key));
  private final int idleMax;

  /// An unknown tenant has had no delivery since.
  private long emptyAt;

  private long overtimeAt;
  private long now;
  private double lastMean;

  Tenants(int idleMax, long emptyAt) {
    this.idleMax = idleMax;
    this.emptyAt = emptyAt;
    now = emptyAt;
  }

  Collection<Tenant> all() {
    return byKey.values();
  }

  /// The lanes of the tenant of the rows that have `dueAt`.
  List<Lane> lanes(long dueAt) {
    Tenant tenant = byKey.get(Strand.tenant(dueAt));
    return tenant == null ? List.of() : tenant.lanes;
  }

  /// The tenant of the rows that have `dueAt`. It is to be [#filed] after each change.
  Tenant of(long dueAt) {
    long key = Strand.tenant(dueAt);
    Tenant tenant = byKey.get(key);
    if (tenant == null) {
      tenant = new Tenant(key, new Throttle(emptyAt), lastMean);
      applyRule(tenant);
      byKey.put(key, tenant);
    }
    return tenant;
  }

  void follow(List<TenantRule> changed) {
    rules.clear();
    changed.forEach(rule -> rules.putIfAbsent(Strand.key(rule.name(), ""), rule));
    all().forEach(this::applyRule);
  }

  /// Items without a tenant lie in any partition, so that no tenant's limit could hold for them.
  private void applyRule(Tenant tenant) {
    TenantRule rule = rules.getOrDefault(tenant.key, rules.getOrDefault(0L, TenantRule.NONE));
    tenant.weight = rule.weight() == 0 ? 1 : rule.weight();
    tenant.throttle.follow(tenant.key == 0 ? FlowLimit.NONE : rule.limit(), now);
  }

  void leased(Tenant tenant, int priority) {
    tenant.throttle.count(1);
    tenant.share(priority).begin(tenant.weight, now);
    working.add(tenant);
  }

  /// @param since as [Lease#since]
  void ended(Tenant tenant, int priority, long since) {
    tenant.throttle.count(-1);
    tenant.share(priority).end(tenant.weight, since, now);
    lastMean = tenant.share(priority).mean();
    if (tenant.throttle.leased() == 0) {
      working.remove(tenant);
    }
  }

  /// What is in the bucket of a tenant; empty if it is full.
  Optional<Double> tokens(Home home) {
    Tenant tenant = byKey.get(home.key());
    if (tenant == null) {
      tenant = new Tenant(home.key(), new Throttle(emptyAt), lastMean);
      applyRule(tenant);
    }
    tenant.throttle.fill(now);
    return tenant.throttle.isFull() ? Optional.empty() : Optional.of(tenant.throttle.tokens());
  }

  /// Whether the buckets of `some` tenants are full, and those of all that it does not know.
  boolean areFull(Predicate<Home> some) {
    for (TenantRule rule : rules.values()) {
      Throttle unknown = new Throttle(emptyAt);
      unknown.follow(rule.limit(), now);
      if (!unknown.isFull()) {
        return false;
      }
    }
    return byKey.keySet().stream()
        .map(Home::new)
        .filter(some)
        .allMatch(home -> tokens(home).isEmpty());
  }

  /// A tenant comes from a partition where it had `left` tokens. It is to be [#filed].
  Tenant lower(Home home, double left) {
    Tenant tenant = of(Strand.of(Strand.PRIORITY_NORMAL, home.key()));
    tenant.throttle.lower(left, now);
    return tenant;
  }

  /// Brings its bucket up to date, and notes what it waits for.
  void filed(Tenant tenant) {
    tenant.throttle.fill(now);
    long wakeAt = tenant.lanes.isEmpty() ? Long.MAX_VALUE : tenant.throttle.nextToken();
    if (wakeAt != tenant.wakeAt) {
      withoutToken.remove(tenant);
      tenant.wakeAt = wakeAt;
      if (wakeAt != Long.MAX_VALUE) {
        withoutToken.add(tenant);
      }
    }
    if (tenant.lanes.isEmpty() && tenant.throttle.leased() == 0) {
      idle.add(tenant);
    } else {
      idle.remove(tenant);
    }
  }

  /// When a tenant gets the token that it waits for, or [Long#MAX_VALUE].
  long nextToken() {
    return withoutToken.isEmpty() ? Long.MAX_VALUE : withoutToken.first().wakeAt;
  }

  /// @param changed is told of each tenant that has a token again, or a higher charge, and files it
  void letTimePass(long until, Consumer<Tenant> changed) {
    now = until;
    while (nextToken() <= now) {
      changed.accept(withoutToken.first());
    }
    if (now >= overtimeAt) {
      overtimeAt = now + OVERTIME_MICROS;
      for (Tenant tenant : working) {
        tenant.lanes.forEach(lane -> lane.share.addOvertime(tenant.weight, now));
        changed.accept(tenant);
      }
    }
    forgetIdle();
  }

  private void forgetIdle() {
    while (!idle.isEmpty()) {
      Throttle throttle = idle.getFirst().throttle;
      throttle.fill(now);
      if (!throttle.isFull()) {
        if (idle.size() <= idleMax) {
          return;
        }
        emptyAt = now;
      }
      byKey.remove(idle.removeFirst().key);
    }
  }
}
