package io.querator.queue;

import io.querator.storage.Strand;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The strands of one tenant and one priority: what competes for a share. Changed by [Strands] and
/// its [Ranking].
final class Lane {
  final int priority;
  final Tenant tenant;
  final Share share;

  /// For groups that are not among [#strands]. The strand without a group is never left out.
  final Walk walk;

  /// By number.
  final Map<Long, StrandWindow> strands = new HashMap<>();

  /// Those whose first row no group holds back, by its place.
  final TreeMap<Long, StrandWindow> free = new TreeMap<>();

  /// The sum of their [StrandWindow#free].
  int freeRows;

  /// Whether the [Line] of its priority has items; only in the lanes without a tenant.
  boolean hasPlain;

  /// Null while nothing of it may go.
  Ranking.@Nullable Entry entry;

  /// Whether it has not competed since it was empty.
  boolean fresh = true;

  Lane(int priority, Tenant tenant) {
    this.priority = priority;
    this.tenant = tenant;
    share = tenant.share(priority);
    long number = number();
    walk = new Walk(number + 1, Strand.lastOfTenant(number));
  }

  /// The lowest that its strands may have.
  long number() {
    return Strand.of(priority, tenant.key);
  }
}
