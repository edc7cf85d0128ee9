package io.querator.cluster.atomix;

import io.atomix.cluster.ClusterMembershipEventListener;
import io.atomix.cluster.ClusterMembershipService;
import io.atomix.cluster.Member;
import io.atomix.cluster.MemberId;
import io.atomix.utils.net.Address;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The fixed set of seed nodes. Only Raft's own timeouts detect that a seed is down, because a
/// second failure detector would start elections on all seeds at the same moment.
final class FixedMembership implements ClusterMembershipService {
  /// A placeholder that is never used for a connection.
  private static final Address NOWHERE = Address.from("127.0.0.1", 1);

  private final Member local;
  private final Map<String, Member> members = new TreeMap<>();

  FixedMembership(MemberId own, Collection<MemberId> seeds) {
    seeds.forEach(seed -> members.put(seed.id(), Member.member(seed, NOWHERE)));
    local = Member.member(own, NOWHERE);
  }

  @Override
  public Member getLocalMember() {
    return local;
  }

  @Override
  public Set<Member> getMembers() {
    return Set.copyOf(members.values());
  }

  @Override
  public @Nullable Member getMember(MemberId memberId) {
    return members.get(memberId.id());
  }

  @Override
  public void addListener(ClusterMembershipEventListener listener) {
    // The membership never changes, so there are no events.
  }

  @Override
  public void removeListener(ClusterMembershipEventListener listener) {
    // Listeners are never registered.
  }
}
