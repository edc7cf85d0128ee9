package io.querator.service;

import io.querator.cluster.Controller;
import io.querator.cluster.NodeId;
import io.querator.cluster.OwnershipCommand;
import io.querator.cluster.OwnershipCommand.BeginGeneration;
import io.querator.cluster.OwnershipCommand.PartitionDefinition;
import io.querator.cluster.OwnershipCommand.Tick;
import io.querator.cluster.OwnershipTable;
import io.querator.cluster.RenewalCall;
import io.querator.cluster.RenewalCall.Answer;
import io.querator.cluster.TableHistory;
import io.querator.cluster.atomix.RaftSettings;
import io.querator.cluster.member.ClusterMember;
import io.querator.cluster.member.MemberSettings;
import io.querator.cluster.member.OwnershipHost;
import io.querator.service.member.Membership;
import io.querator.storage.alarm.LimitedWait;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The leader of a cluster of one node, without Raft: the real table of owners gives that node all
/// partitions which its catalogue has.
public final class LoneNode {
  private static final NodeId NODE = new NodeId("node");

  /// Longer than the member waits for an answer before it asks again.
  private static final long ELAPSED_MILLIS = 1;

  private static final long PAUSE_MICROS = TimeUnit.MILLISECONDS.toMicros(2);

  /// For how many pauses an answer without news is withheld.
  private static final int PAUSES_MAX = 50;

  private final UUID controller = UUID.randomUUID();
  private final OwnershipTable table = new OwnershipTable();
  private final OwnershipHost host;
  private long index;

  private LoneNode(OwnershipHost host) {
    this.host = host;
  }

  /// Of the node in its cluster. The service does not close its member, so the caller must.
  public static Membership membership() {
    return membership(1);
  }

  /// Of a node that can do what `featureLevel` stands for.
  public static Membership membership(int featureLevel) {
    UUID incarnation = UUID.randomUUID();
    return new Membership(
        NODE,
        incarnation,
        new NoPeers(),
        host -> member(incarnation, featureLevel, new LoneNode(host)));
  }

  private static ClusterMember member(UUID incarnation, int featureLevel, LoneNode leader) {
    MemberSettings settings =
        new MemberSettings(
            NODE,
            incarnation,
            "api",
            "peer",
            "",
            Set.of(new NodeId("leader")),
            Path.of("unused"),
            MemberSettings.LEASE,
            RaftSettings.ELECTION_TIMEOUT,
            true,
            featureLevel,
            "1");
    ClusterMember member =
        new ClusterMember(
            settings,
            (_, _, message, _) -> {
              RenewalCall call = RenewalCall.decode(message);
              return new TableHistory().encode(call, leader.answer(call));
            },
            leader.host);
    member.join();
    return member;
  }

  private Answer answer(RenewalCall call) {
    for (int pauses = 0; pauses < PAUSES_MAX; pauses++) {
      Optional<Answer> news = news(call);
      if (news.isPresent()) {
        return news.get();
      }
      new LimitedWait<>(new CompletableFuture<Boolean>()).await(PAUSE_MICROS);
    }
    return new Answer.Current();
  }

  private synchronized Optional<Answer> news(RenewalCall call) {
    Optional<Collection<PartitionDefinition>> partitions = host.partitions();
    if (partitions.isEmpty()) {
      return Optional.empty();
    }
    if (table.view().generation() == 0) {
      host.highestGeneration().ifPresent(highest -> apply(new BeginGeneration(highest + 1)));
    }
    Controller.define(table.view(), partitions.get()).ifPresent(this::apply);
    apply(
        new Tick(
            controller, ELAPSED_MILLIS, MemberSettings.LEASE.toMillis(), List.of(call.renewal())));
    return call.isBehind(table.view())
        ? Optional.of(new Answer.Changed(table.view()))
        : Optional.empty();
  }

  private void apply(OwnershipCommand command) {
    index++;
    table.apply(index, command);
  }
}
