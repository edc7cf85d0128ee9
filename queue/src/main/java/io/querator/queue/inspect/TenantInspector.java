package io.querator.queue.inspect;

import io.querator.queue.flow.FlowControl;
import io.querator.queue.flow.SubqueueWindow;
import io.querator.queue.flow.Tenant;
import io.querator.queue.flow.TenantBacklog;
import io.querator.queue.inspect.Lineup.Brake;
import io.querator.queue.inspect.Lineup.Cause;
import io.querator.queue.inspect.Lineup.Holder;
import io.querator.queue.inspect.Lineup.Tally;
import io.querator.queue.inspect.Lineup.TenantPlace;
import io.querator.queue.memory.Lease;
import io.querator.queue.memory.LeaseTable;
import io.querator.queue.memory.PriorityBacklog;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Subqueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Reports the order in which tenants are served, and what blocks them. Owned by the partition
/// loop; lives for one turn, and changes nothing.
record TenantInspector(TurnContext turn, FlowControl flow) {
  /// With more leased items than this, the search for a tenant's oldest lease is skipped as too
  /// slow.
  private static final int LEASED_MAX = 20_000;

  /// Returns the highest-priority leasable backlog of each tenant, in the order in which they are
  /// served.
  Stream<TenantBacklog> next() {
    return IntStream.rangeClosed(Subqueue.PRIORITY_FIRST, Subqueue.PRIORITY_LAST)
        .boxed()
        .flatMap(priority -> flow.subqueues.ranking(priority).backlogs())
        .filter(backlog ->
            backlog.tenant.backlogs.stream()
                .noneMatch(other -> other.entry != null && other.priority < backlog.priority));
  }

  /// Returns the highest-priority backlog of each tenant that has waiting items, in no particular
  /// order.
  List<TenantBacklog> waiting() {
    Map<Tenant, TenantBacklog> firsts = new LinkedHashMap<>();
    for (TenantBacklog backlog : flow.subqueues.backlogs()) {
      if (backlog.hasPlain || !backlog.subqueues.isEmpty() || !backlog.scan.isDone()) {
        firsts.merge(
            backlog.tenant, backlog, (one, other) -> one.priority < other.priority ? one : other);
      }
    }
    return List.copyOf(firsts.values());
  }

  /// Chooses the sample to report: the tenants that are served next, then tenants at a limit, and
  /// then tenants whose groups are all blocked.
  List<TenantBacklog> choose(List<TenantBacklog> waiting) {
    Stream<TenantBacklog> blocked =
        Stream.of(Cause.PAUSED, Cause.MAX_LEASED, Cause.RATE, Cause.GROUPS)
            .flatMap(cause ->
                waiting.stream().filter(backlog -> brake(backlog.tenant).cause() == cause));
    return Stream.concat(next().limit(Lineup.NAMED_MAX), blocked.limit(Lineup.NAMED_MAX)).toList();
  }

  /// Describes the tenants of `backlogs`. A tenant is omitted if it has no row left to read its
  /// name from.
  List<TenantPlace> places(List<TenantBacklog> backlogs) {
    Map<Long, String> names = names(backlogs);
    Map<Long, Holder> longest = longest(backlogs);
    List<TenantPlace> places = new ArrayList<>();
    for (TenantBacklog backlog : backlogs) {
      String name = names.get(backlog.tenant.key);
      if (name != null) {
        places.add(place(backlog, name, longest));
      }
    }
    return places;
  }

  TenantPlace place(TenantBacklog backlog, String name) {
    return place(backlog, name, longest(List.of(backlog)));
  }

  private TenantPlace place(TenantBacklog backlog, String name, Map<Long, Holder> longest) {
    Tenant tenant = backlog.tenant;
    Tally waiting = tenant.backlogs.stream().map(this::tally).reduce(Tally.ZERO, Tally::and);
    return new TenantPlace(
        name,
        backlog.priority,
        tenant.weight,
        tenant.throttle.limit(),
        tenant.throttle.leased(),
        waiting,
        brake(tenant),
        longest.get(tenant.key));
  }

  private Brake brake(Tenant tenant) {
    for (TenantBacklog backlog : tenant.backlogs) {
      if (backlog.entry != null) {
        return Brake.NONE;
      }
    }
    return tenant.throttle.room() > 0
        ? new Brake(Cause.GROUPS, 0)
        : Brake.of(tenant.throttle, turn.now());
  }

  private Tally tally(TenantBacklog backlog) {
    Tally tally = new Tally(0, !backlog.scan.isDone());
    for (SubqueueWindow subqueue : backlog.subqueues.values()) {
      tally = tally.and(new Tally(subqueue.rows.size(), subqueue.more));
    }
    if (!backlog.hasPlain) {
      return tally;
    }
    PriorityBacklog plain = turn.memory().backlogs.of(Subqueue.of(backlog.priority));
    return tally.and(new Tally(plain.window.size(), plain.hasBeyond()));
  }

  /// Returns the tenants' names by tenant key. Names are stored only in rows, and a tenant at its
  /// limit may have no cached rows, so this may query the store.
  private Map<Long, String> names(List<TenantBacklog> backlogs) {
    List<ItemHead> rows = new ArrayList<>();
    List<DueRange> unread = new ArrayList<>();
    for (TenantBacklog backlog : backlogs) {
      if (backlog.tenant.key != 0) {
        backlog.subqueues.values().stream()
            .filter(subqueue -> !subqueue.rows.isEmpty())
            .findAny()
            .ifPresentOrElse(
                subqueue -> rows.add(subqueue.first()),
                () ->
                    unread.add(
                        new DueRange(
                            new Due(backlog.number(), Long.MIN_VALUE),
                            Subqueue.lastOfTenant(backlog.number()))));
      }
    }
    turn.rows().firsts(unread, 1).forEach(rows::addAll);
    Map<Long, String> names = new HashMap<>(Map.of(0L, ""));
    Map<Long, ItemFlow> flows = turn.rows().flows(rows.stream().map(ItemHead::position).toList());
    for (ItemHead row : rows) {
      ItemFlow named = flows.get(row.position());
      if (named != null) {
        names.put(row.tenant(), named.tenant());
      }
    }
    return names;
  }

  /// Returns the holder of the oldest lease, by tenant key, for the tenants that have reached
  /// `max_leased`.
  private Map<Long, Holder> longest(List<TenantBacklog> backlogs) {
    Set<Long> full =
        backlogs.stream()
            .filter(backlog -> brake(backlog.tenant).cause() == Cause.MAX_LEASED)
            .map(backlog -> backlog.tenant.key)
            .collect(Collectors.toSet());
    LeaseTable leases = turn.memory().leases;
    if (full.isEmpty() || leases.items() > LEASED_MAX) {
      return Map.of();
    }
    PartitionInspector inspector = new PartitionInspector(turn);
    Map<Long, Holder> longest = new HashMap<>();
    leases.forEach(head -> {
      long tenant = head.tenant();
      if (full.contains(tenant)) {
        Lease lease = leases.get(head.position());
        longest.merge(
            tenant,
            new Holder(lease.client, turn.now() - inspector.since(lease)),
            (one, other) -> one.heldMicros() < other.heldMicros() ? other : one);
      }
    });
    return longest;
  }
}
