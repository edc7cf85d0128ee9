package io.querator.queue.inspect;

import io.querator.queue.ItemId;
import io.querator.queue.flow.limit.Throttle;
import io.querator.queue.model.Suspension;
import io.querator.storage.catalog.FlowLimit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Which tenants of a partition are served next, and why other tenants and groups are blocked. It
/// covers only cached items. Times are durations in microseconds.
///
/// @param queue the queue limit that blocks leases, if any
/// @param tooManyMarkers whether the limit on group head markers is reached, so that only groups
///   with a marker are served
/// @param tenants a sample of the tenants with waiting items. Those with leasable items come first,
///   in the order in which they are served
/// @param tenantCount the number of all tenants with waiting items
/// @param groups a sample of the blocked groups. Those that keep failing come first, and then those
///   with the most attempts
/// @param groupCount the number of all blocked groups
public record Lineup(
    Brake queue,
    boolean tooManyMarkers,
    List<TenantPlace> tenants,
    int tenantCount,
    List<GroupWait> groups,
    int groupCount) {
  /// The sample size for each of unblocked tenants, blocked tenants, and groups.
  public static final int NAMED_MAX = 20;

  static final Lineup NONE = new Lineup(Brake.NONE, false, List.of(), 0, List.of(), 0);

  public Lineup {
    tenants = List.copyOf(tenants);
    groups = List.copyOf(groups);
  }

  public enum Cause {
    NONE,
    PAUSED,
    MAX_LEASED,
    RATE,
    /// All waiting items of the tenant are in blocked groups.
    GROUPS
  }

  /// The reason why items cannot be leased.
  ///
  /// @param tokenMicros the time until the rate limit allows the next item
  public record Brake(Cause cause, long tokenMicros) {
    static final Brake NONE = new Brake(Cause.NONE, 0);

    static Brake of(Throttle throttle, long now) {
      FlowLimit limit = throttle.limit();
      if (throttle.room() > 0) {
        return NONE;
      }
      if (limit.paused()) {
        return new Brake(Cause.PAUSED, 0);
      }
      boolean full = limit.maxLeased() > 0 && throttle.leased() >= limit.maxLeased();
      return full || throttle.nextToken() == Long.MAX_VALUE
          ? new Brake(Cause.MAX_LEASED, 0)
          : new Brake(Cause.RATE, Math.max(0, throttle.nextToken() - now));
    }
  }

  /// A count of cached items.
  ///
  /// @param more whether there may be further items that are not cached
  public record Tally(long items, boolean more) {
    static final Tally ZERO = new Tally(0, false);

    Tally and(Tally other) {
      return new Tally(items + other.items, more || other.more);
    }
  }

  /// The state of one tenant.
  ///
  /// @param name empty for the items without a tenant
  /// @param priority the priority of the tenant's next item
  /// @param longest the client with the tenant's oldest lease; set only for [Cause#MAX_LEASED]
  public record TenantPlace(
      String name,
      int priority,
      double weight,
      FlowLimit limit,
      int leased,
      Tally waiting,
      Brake brake,
      @Nullable Holder longest) {}

  public record Holder(String client, long heldMicros) {}

  /// A blocked group.
  ///
  /// @param item the item that blocks the group
  /// @param attempt that item's current attempt, or its next attempt if it is delayed
  /// @param client the client that has leased the item, or null if the item is delayed
  /// @param leftMicros the time until the lease or the delay ends
  /// @param behind the group's other waiting items
  /// @param suspension null unless the blocking item is suspended
  /// @param keepsFailing see [io.querator.queue.flow.GroupHeadMarker#keepsFailing]
  public record GroupWait(
      String tenant,
      String group,
      ItemId item,
      int attempt,
      @Nullable String client,
      long leftMicros,
      Tally behind,
      @Nullable Suspension suspension,
      boolean keepsFailing) {}
}
