package io.querator.benchmarks.simulation;

import io.querator.benchmarks.simulation.Costs.Work;
import io.querator.cluster.Holdings;
import io.querator.cluster.Holdings.Step;
import io.querator.cluster.NodeId;
import io.querator.cluster.OwnershipList;
import io.querator.cluster.OwnershipTable;
import io.querator.cluster.OwnershipView;
import io.querator.cluster.Release;
import io.querator.cluster.Renewal;
import io.querator.cluster.RenewalCall;
import io.querator.cluster.RenewalCall.Answer;
import io.querator.storage.PartitionKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/// A member of a simulated cluster.
///
/// The [Holdings], the heartbeats' encoding and the node's copy of the table are the product's.
/// This class replaces the threads of `Renewals` with events, and replaces opening and closing
/// partitions in a database with delays.
final class SimulatedNode {
  // These three are the values that `Renewals` uses.
  private static final Duration CALL_TIMEOUT = Duration.ofMillis(600);
  private static final Duration GATHER = Duration.ofMillis(2);
  private static final int REPORT_CALLS_MAX = 4;

  private final Environment environment;
  private final Timeline time;
  private final SimulatedLeader leader;
  private final NodeId id;
  private final UUID incarnation;
  private final Holdings holdings;
  private final Set<PartitionKey> open = new HashSet<>();
  private OwnershipView view = new OwnershipTable().view();

  /// The value of [Holdings#news] at the last heartbeat.
  private long reported;

  private boolean gathering;
  private int reportCalls;
  private long databaseFreeAt;
  private boolean hung;

  SimulatedNode(Environment environment, SimulatedLeader leader, int number) {
    this.environment = environment;
    this.leader = leader;
    time = environment.time;
    id = new NodeId("querator-" + number);
    incarnation = new UUID(1, number);
    holdings = new Holdings(id, incarnation);
  }

  NodeId id() {
    return id;
  }

  OwnershipView view() {
    return view;
  }

  /// Returns the partitions that this node serves.
  Set<PartitionKey> open() {
    return open;
  }

  void sendHeartbeats() {
    call(this::sendHeartbeats);
  }

  /// Stops the node without telling any other node.
  void hang() {
    hung = true;
    open.forEach(environment::stoppedServing);
  }

  /// Sends a heartbeat, and runs `next` after the response or the timeout.
  private void call(Runnable next) {
    if (hung) {
      return;
    }
    OwnershipList known = view.partitions();
    RenewalCall call = new RenewalCall(renewal(), view.generation(), view.index());
    byte[] request = call.knowing(known).encode();
    long deadline = time.nanos() + CALL_TIMEOUT.toNanos();
    AtomicBoolean answered = new AtomicBoolean();
    time.after(
        Environment.LATENCY,
        () ->
            leader.hear(
                request,
                deadline,
                response -> {
                  answered.set(true);
                  receive(response, known);
                  next.run();
                }));
    time.at(
        deadline,
        () -> {
          if (!answered.get()) {
            next.run();
          }
        });
  }

  private Renewal renewal() {
    reported = holdings.news();
    String host = id + ".querator.default.svc";
    return new Renewal(
        id,
        incarnation,
        host + ":2319",
        host + ":2330",
        true,
        Release.CURRENT.featureLevel(),
        Release.CURRENT.name(),
        view.generation(),
        holdings.reports());
  }

  private void receive(byte[] response, OwnershipList known) {
    if (!hung) {
      act(
          environment
              .costs()
              .measure(Work.FOLLOWING, () -> follow(Answer.decode(response, known))));
    }
  }

  private List<Step> follow(Answer answer) {
    if (answer instanceof Answer.Changed(var latest) && latest.index() > view.index()) {
      view = latest;
      return holdings.follow(latest);
    }
    return List.of();
  }

  private void act(List<Step> steps) {
    for (Step step : steps) {
      switch (step) {
        case Step.Open opening -> open(opening);
        case Step.Close(var key) -> close(key);
      }
    }
    reportSoon();
  }

  private void open(Step.Open step) {
    databaseFreeAt = Math.max(databaseFreeAt, time.nanos()) + Environment.OPEN.toNanos();
    time.at(
        databaseFreeAt,
        () -> {
          open.add(step.key());
          environment.startedServing(step.key());
          act(holdings.opened(step.key(), step.decision(), step.seen() + 1));
        });
  }

  private void close(PartitionKey key) {
    open.remove(key);
    environment.stoppedServing(key);
    time.after(Environment.CLOSE, () -> act(holdings.closed(key)));
  }

  /// Sends an extra heartbeat if there are new reports, after waiting briefly for more of them.
  private void reportSoon() {
    if (!gathering && holdings.news() != reported) {
      gathering = true;
      time.after(GATHER, this::report);
    }
  }

  private void report() {
    gathering = false;
    if (holdings.news() != reported && reportCalls < REPORT_CALLS_MAX) {
      reportCalls++;
      call(() -> {
        reportCalls--;
        reportSoon();
      });
    }
  }
}
