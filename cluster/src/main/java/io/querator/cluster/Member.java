package io.querator.cluster;

import java.util.UUID;

/// A node that the table considers alive. All times are milliseconds of the table's clock.
///
/// @param storageSince when the node joined, or when `storageReachable` last changed
/// @param version the node's software version
/// @param heardAt the time of the last heartbeat
/// @param leaseUntil when the node is considered dead unless it sends another heartbeat
public record Member(
    NodeId id,
    UUID incarnation,
    String api,
    String peer,
    boolean storageReachable,
    long storageSince,
    int featureLevel,
    String version,
    long heardAt,
    long leaseUntil) {
  Member renewed(Renewal renewal, long now, long until) {
    long since = renewal.storageReachable() == storageReachable ? storageSince : now;
    return of(renewal, since, now, Math.max(leaseUntil, until));
  }

  Member until(long until) {
    return new Member(
        id,
        incarnation,
        api,
        peer,
        storageReachable,
        storageSince,
        featureLevel,
        version,
        heardAt,
        until);
  }

  /// Whether the membership lease ends no later than a lease that starts now. This can be false
  /// after the configured duration was reduced.
  boolean endsWithin(long now, long leaseMillis) {
    return leaseUntil <= now + leaseMillis;
  }

  /// Whether the members are equal apart from `heardAt` and `leaseUntil`.
  boolean saysTheSameAs(Member other) {
    return id.equals(other.id)
        && incarnation.equals(other.incarnation)
        && api.equals(other.api)
        && peer.equals(other.peer)
        && storageReachable == other.storageReachable
        && storageSince == other.storageSince
        && featureLevel == other.featureLevel
        && version.equals(other.version);
  }

  static Member of(Renewal renewal, long now, long until) {
    return of(renewal, now, now, until);
  }

  private static Member of(Renewal renewal, long storageSince, long now, long until) {
    return new Member(
        renewal.node(),
        renewal.incarnation(),
        renewal.api(),
        renewal.peer(),
        renewal.storageReachable(),
        storageSince,
        renewal.featureLevel(),
        renewal.version(),
        now,
        until);
  }
}
