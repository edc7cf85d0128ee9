package io.querator.cluster.atomix;

import static io.querator.cluster.atomix.ScriptedSeed.APPEND;
import static io.querator.cluster.atomix.ScriptedSeed.POLL;
import static io.querator.cluster.atomix.ScriptedSeed.VOTE;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.cluster.atomix.ReplicaSupervisor.Status;
import io.querator.cluster.link.PeerException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A seed node with the real [GroupFilter] and [ReplicaSupervisor] around a small model of Raft. It
/// asserts the invariants of ADR 66 against the true state of both sides, and not against marks.
final class SimulatedSeed {
  private static final long TIMEOUT = RaftSettings.ELECTION_TIMEOUT.toNanos();
  private static final byte[] YES = {1};
  private static final byte[] NO = {0};

  final NodeId node;
  final Log log = new Log();
  boolean mayLead = true;
  boolean cutOff;

  /// While this is set, a replica that stops cannot close its files.
  boolean writesHang;

  private final Map<NodeId, SimulatedSeed> network;
  private final LongSupplier clock;
  private final SplittableRandom random;

  /// Null while the node is down.
  private @Nullable Run run;

  /// The replica that has the log open.
  private @Nullable Replica open;

  /// One process of the node.
  ///
  /// @param rivals when the leaders of other seed lists last called, by their names
  private record Run(
      Set<NodeId> seeds,
      GroupFilter filter,
      ReplicaSupervisor<Replica> supervisor,
      Map<NodeId, Long> rivals) {}

  /// Like Atomix, the model compares two logs only by their terms.
  final class Log extends MemoryLog {
    /// Makes every replica that opens this log hang.
    boolean poisoned;

    private long term;
    private long lastEntryTerm;

    /// Whether the last replica was stuck or long without a leader when it was stopped.
    private boolean useless;

    @Override
    public void setAside() {
      assertThat(open).as("a log is set aside only while it is closed").isNull();
      boolean foreign = run == null || !run.seeds().equals(voters);
      assertThat(foreign || corrupt || useless).as("a working log is kept").isTrue();
      wipe();
    }

    void wipe() {
      super.setAside();
      poisoned = false;
      term = 0;
      lastEntryTerm = 0;
    }
  }

  SimulatedSeed(
      NodeId node,
      Map<NodeId, SimulatedSeed> network,
      LongSupplier clock,
      SplittableRandom random) {
    this.node = node;
    this.network = network;
    this.clock = clock;
    this.random = random;
  }

  void start(Set<NodeId> seeds) {
    kill();
    var inputs = new GroupFilter.Inputs(this::leads, () -> mayLead, clock, random::nextLong);
    var filter = new GroupFilter(ScriptedSeed.settings(node, seeds), log, this::carry, inputs);
    boolean fits = seeds.equals(log.voters) && !log.corrupt;
    int setAside = log.setAside;
    var supervisor = new ReplicaSupervisor<>(seeds, log, filter, () -> new Replica(seeds));
    assertThat(fits && log.setAside > setAside).as("a restart keeps a working log").isFalse();
    run = new Run(seeds, filter, supervisor, new HashMap<>());
    var _ = supervisor.start();
  }

  void kill() {
    run = null;
    open = null;
  }

  boolean isUp() {
    return run != null;
  }

  boolean leads() {
    return running().filter(replica -> replica.leads).isPresent();
  }

  boolean votes() {
    return run != null && run.supervisor().state() == ReplicaSupervisor.State.VOTING;
  }

  void hang() {
    running().ifPresent(replica -> replica.stuck = true);
  }

  /// Runs the check that the supervisor makes once a second.
  void check() {
    if (run != null) {
      run.supervisor().check();
    }
  }

  /// Advances the model of Raft by one step.
  void act() {
    if (open != null && running().isEmpty() && !writesHang) {
      open.filesClosed.complete(true);
      open = null;
    }
    running().filter(replica -> !replica.stuck).ifPresent(Replica::act);
  }

  private Optional<Replica> running() {
    return run == null ? Optional.empty() : run.supervisor().running();
  }

  private byte[] carry(NodeId to, String subject, byte[] message, Duration timeout) {
    SimulatedSeed other = requireNonNull(network.get(to));
    Replica receiver = other.running().orElse(null);
    if (cutOff || other.cutOff || receiver == null || receiver.stuck) {
      throw new PeerException(PeerException.Kind.UNKNOWN, "no answer after " + timeout, null);
    }
    Run theirs = requireNonNull(other.run);
    requireNonNull(run).rivals().remove(to);
    theirs.rivals().remove(node);
    if (leads() && !theirs.seeds().equals(requireNonNull(run).seeds())) {
      theirs.rivals().put(node, clock.getAsLong());
    }
    return theirs
        .filter()
        .answer(node, subject, message, _ -> completedFuture(other.receive(subject, this)))
        .join();
  }

  private byte[] receive(String subject, SimulatedSeed sender) {
    assertThat(requireNonNull(sender.run).seeds())
        .as("Raft hears only its own seed list")
        .isEqualTo(requireNonNull(run).seeds());
    assertThat(sender.mayLead).as("a seed that must not lead sends nothing").isTrue();
    if (log.id != GroupMark.NO_LOG && sender.log.id != GroupMark.NO_LOG) {
      assertThat(sender.log.id).as("Raft hears only its own log").isEqualTo(log.id);
    }
    if (subject.equals(APPEND)) {
      assertThat(log.id).as("the id is stored before any entry").isNotEqualTo(GroupMark.NO_LOG);
    } else {
      assertThat(hasRival()).as("no vote is given beside a leader").isFalse();
    }
    return running().orElseThrow().accepts(subject, sender.log) ? YES : NO;
  }

  private boolean hasRival() {
    return requireNonNull(run).rivals().values().stream()
        .anyMatch(at -> clock.getAsLong() - at <= GroupFilter.SIGHTING.toNanos());
  }

  private final class Replica implements ReplicaSupervisor.Replica {
    private final Set<NodeId> voters;
    private final CompletableFuture<Boolean> filesClosed = new CompletableFuture<>();
    private boolean stuck = log.poisoned;
    private boolean leads;

    /// When this replica last heard a leader, or a majority as the leader.
    private long ledAt = clock.getAsLong();

    private long followedAt = ledAt;

    Replica(Set<NodeId> seeds) {
      assertThat(open).as("only one replica has the log open").isNull();
      voters = log.storedVoters().orElse(seeds);
      assertThat(voters).as("a replica has the configured voters").isEqualTo(seeds);
      log.voters = voters;
      open = this;
    }

    @Override
    public CompletableFuture<?> start() {
      return new CompletableFuture<>();
    }

    @Override
    public Status status() {
      return new Status(leads, stuck, log.lastEntryTerm);
    }

    @Override
    public CompletableFuture<?> stop() {
      log.useless = stuck || (!leads && clock.getAsLong() - followedAt >= 4 * TIMEOUT);
      return filesClosed;
    }

    void act() {
      long silence = clock.getAsLong() - ledAt;
      if (leads) {
        ledAt = hasMajority(APPEND) ? clock.getAsLong() : ledAt;
        leads = clock.getAsLong() - ledAt < 2 * TIMEOUT;
      } else if (silence >= TIMEOUT && random.nextBoolean() && hasMajority(POLL)) {
        log.term++;
        leads = hasMajority(VOTE);
        if (leads) {
          log.lastEntryTerm = log.term;
          ledAt = clock.getAsLong();
        }
      }
    }

    private boolean hasMajority(String subject) {
      int agreed = 1;
      for (NodeId to : voters.stream().filter(one -> !one.equals(node)).sorted().toList()) {
        try {
          boolean mustWait = !subject.equals(APPEND) && hasRival();
          agreed += requireNonNull(run).filter().call(to, subject, YES, Duration.ZERO)[0];
          assertThat(mustWait).as("no vote is counted beside a leader").isFalse();
          log.term = Math.max(log.term, requireNonNull(network.get(to)).log.term);
        } catch (PeerException e) {
          continue; // A seed that does not answer does not agree.
        }
      }
      return 2 * agreed > voters.size();
    }

    boolean accepts(String subject, Log sender) {
      if (subject.equals(POLL)) {
        return sender.lastEntryTerm >= log.lastEntryTerm;
      }
      boolean isNewTerm = sender.term > log.term;
      if (sender.term < log.term || (subject.equals(VOTE) && !isNewTerm)) {
        return false;
      }
      log.term = sender.term;
      leads = false;
      if (subject.equals(VOTE)) {
        return sender.lastEntryTerm >= log.lastEntryTerm;
      }
      log.lastEntryTerm = sender.lastEntryTerm;
      followedAt = clock.getAsLong();
      ledAt = followedAt;
      return true;
    }
  }
}
