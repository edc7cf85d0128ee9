package io.querator.service;

import io.querator.cluster.NodeId;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.budget.Reservation;
import io.querator.queue.inspect.LeaseHolder;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.service.catalog.QueueSeals;
import io.querator.service.clusterstats.QueueActivity;
import io.querator.service.health.NodeReport;
import io.querator.service.job.Job;
import io.querator.service.job.JobQuery;
import io.querator.service.join.PartSearch;
import io.querator.service.lease.ForwardedLeases;
import io.querator.service.lease.WaitingCall;
import io.querator.service.member.NodePeers;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.WorkHistory;
import io.querator.service.storage.StorageTrouble;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.QueueRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// There are no other nodes.
public final class NoPeers implements NodePeers {
  @Override
  public List<NodeId> others() {
    return List.of();
  }

  @Override
  public List<Stay> stays(NodeId other) {
    return List.of();
  }

  @Override
  public Map<NodeId, CompletableFuture<Boolean>> announce(String queue) {
    return Map.of();
  }

  @Override
  public void notifyLeasing(String queue) {
    // nothing is ready elsewhere
  }

  @Override
  public LeaseAnswer lease(
      Target target, Waiter waiter, long deadline, ForwardedLeases.Request request) {
    return new LeaseAnswer.Ended(Reason.MOVED);
  }

  @Override
  public Answer register(NodeId registrar, WaitingCall call) {
    return Answer.UNKNOWN;
  }

  @Override
  public void unregister(NodeId registrar, WaitingCall call) {
    // nobody was told
  }

  @Override
  public Answer yields(NodeId holder, WaitingCall call) {
    return Answer.YES;
  }

  @Override
  public void notifyWaiting(String queue) {
    // nobody is told
  }

  @Override
  public Hinted hint(NodeId waiting, String queue, PartitionKey partition, int ready) {
    return Hinted.NOBODY;
  }

  @Override
  public boolean withdraw(NodeId node, long number) {
    throw new IllegalStateException("nothing is leased elsewhere");
  }

  @Override
  public <R> Outcome<R> execute(Target target, Command<R> command, long deadline) {
    return new NotExecuted<>(Reason.MOVED);
  }

  @Override
  public Optional<List<QueueStats>> stats(NodeId other, String queue) {
    return Optional.empty();
  }

  @Override
  public List<LeaseHolder> holders(NodeId other, String queue) {
    return List.of();
  }

  @Override
  public PartSearch.Found findParts(
      Target target, PartSearch search, Reservation memory, long deadline) {
    return PartSearch.Found.UNAVAILABLE;
  }

  @Override
  public QueueActivity activity(NodeId other, String queue, WorkHistory.Reach reach) {
    return QueueActivity.NONE;
  }

  @Override
  public NodeReport report(NodeId other) {
    return NodeReport.EMPTY;
  }

  @Override
  public List<StorageTrouble> troubles(NodeId other) {
    return List.of();
  }

  @Override
  public QueueSeals.Answer seal(NodeId owner, QueueRecord queue, Duration timeout) {
    return QueueSeals.Answer.NOTHING_SEALED;
  }

  @Override
  public Outcome<Boolean> checkEmpty(Target target, long deadline) {
    return new Outcome.Done<>(false);
  }

  @Override
  public Outcome<Map<ItemId, Job>> locate(
      NodeId owner, PartitionSlot slot, JobQuery query, long deadline) {
    return new NotExecuted<>(Reason.MOVED);
  }
}
