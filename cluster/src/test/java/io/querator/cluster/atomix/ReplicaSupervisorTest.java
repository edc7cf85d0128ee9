package io.querator.cluster.atomix;

import static io.querator.cluster.atomix.ReplicaSupervisor.CHECKS_BETWEEN_FAILED_STARTS;
import static io.querator.cluster.atomix.ReplicaSupervisor.FOLLOWER_STUCK_CHECKS_MAX;
import static io.querator.cluster.atomix.ReplicaSupervisor.LEADERLESS_CHECKS_MAX;
import static io.querator.cluster.atomix.ReplicaSupervisor.LEADER_STUCK_CHECKS_MAX;
import static io.querator.cluster.atomix.ReplicaSupervisor.STOPPING_CHECKS_MAX;
import static io.querator.cluster.atomix.ScriptedSeed.nodes;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.cluster.NodeId;
import io.querator.cluster.atomix.ReplicaSupervisor.Replica;
import io.querator.cluster.atomix.ReplicaSupervisor.State;
import io.querator.cluster.atomix.ReplicaSupervisor.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReplicaSupervisorTest {
  private static final Set<NodeId> SEEDS = nodes("a b c");

  private final Map<NodeId, ScriptedSeed> network = new HashMap<>();
  private final ScriptedSeed seed = new ScriptedSeed("a", "a b c", network, () -> 0).withLog(1);
  private final ScriptedSeed other = new ScriptedSeed("b", "a b c", network, () -> 0);
  private final MemoryLog log = seed.log;

  // The tests set these fields to control the fake replicas.
  private boolean stuck;
  private long applied = 10;
  private CompletableFuture<Boolean> filesClosed = completedFuture(true);
  private @Nullable RuntimeException openError;

  private int opened;
  private int stops;

  private Replica open() {
    opened++;
    if (openError != null) {
      throw openError;
    }
    return new Replica() {
      @Override
      public CompletableFuture<?> start() {
        return completedFuture(true);
      }

      @Override
      public Status status() {
        return new Status(seed.leads, stuck, applied);
      }

      @Override
      public CompletableFuture<?> stop() {
        stops++;
        return filesClosed;
      }
    };
  }

  private ReplicaSupervisor<Replica> started() {
    var supervisor = new ReplicaSupervisor<Replica>(SEEDS, log, seed.filter, this::open);
    assertThat(supervisor.start()).isDone();
    return supervisor;
  }

  private static State after(int checks, ReplicaSupervisor<?> supervisor) {
    for (int i = 0; i < checks; i++) {
      supervisor.check();
    }
    return supervisor.state();
  }

  @Test
  void stopsCountingAsAVoterOnlyAfterMoreThanAnElection() {
    var supervisor = started();

    assertThat(after(LEADERLESS_CHECKS_MAX - 1, supervisor)).isEqualTo(State.VOTING);
    assertThat(after(1, supervisor)).isEqualTo(State.LEADERLESS);
    assertThat(after(100, supervisor)).isEqualTo(State.LEADERLESS);
    assertThat(supervisor.running()).isPresent();

    seed.leads = true;
    assertThat(after(1, supervisor)).isEqualTo(State.VOTING);
    assertThat(log.setAside).isZero();
  }

  @Test
  void keepsItsLogWhileTheDiskIsFull() {
    var supervisor = started();

    log.full = true;
    assertThat(after(1, supervisor)).isEqualTo(State.STOPPING);
    assertThat(after(100, supervisor)).isEqualTo(State.UNWRITABLE);
    assertThat(supervisor.running()).isEmpty();
    assertThat(supervisor.failure()).contains("No space left on device");

    log.full = false;
    assertThat(after(1, supervisor)).isEqualTo(State.VOTING);
    assertThat(supervisor.failure()).isEmpty();
    assertThat(log.setAside).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void opensAStuckLogAgainAndSetsItAsideOnlyIfThatDoesNotHelp(boolean leads) {
    int patience = leads ? LEADER_STUCK_CHECKS_MAX : FOLLOWER_STUCK_CHECKS_MAX;
    var supervisor = started();
    seed.leads = leads;
    stuck = true;

    assertThat(after(patience - 1, supervisor)).isNotEqualTo(State.STOPPING);
    assertThat(after(1, supervisor)).isEqualTo(State.STOPPING);
    assertThat(after(1, supervisor)).isEqualTo(State.VOTING);
    assertThat(log.setAside).isZero();

    assertThat(after(patience + 1, supervisor)).isEqualTo(State.VOTING);
    assertThat(log.setAside).isOne();
  }

  @Test
  void keepsALogThatHasMadeProgressBetweenTwoHangs() {
    var supervisor = started();
    seed.leads = true;
    stuck = true;
    after(LEADER_STUCK_CHECKS_MAX + 1, supervisor);

    applied++;
    after(LEADER_STUCK_CHECKS_MAX + 1, supervisor);

    assertThat(opened).isEqualTo(3);
    assertThat(log.setAside).isZero();
  }

  @Test
  void reportsAHangingWriteAndOpensNoSecondReplicaMeanwhile() {
    var supervisor = started();
    filesClosed = new CompletableFuture<>();
    log.full = true;
    after(1, supervisor);
    log.full = false;

    after(STOPPING_CHECKS_MAX - 1, supervisor);
    assertThat(supervisor.failure()).isEmpty();
    assertThat(after(1, supervisor)).isEqualTo(State.STOPPING);
    assertThat(supervisor.failure()).contains("a write hangs");
    assertThat(opened).isOne();

    filesClosed.complete(true);
    assertThat(after(1, supervisor)).isEqualTo(State.VOTING);
  }

  @ParameterizedTest
  @ValueSource(strings = {"replaced", "blocking"})
  void setsALogAsideThatKeepsAnElectionFromSucceeding(String obstacle) {
    var supervisor = started();
    if (obstacle.equals("replaced")) {
      other.withLog(2);
    } else {
      seed.mayLead = false;
    }
    other.sends(ScriptedSeed.POLL, seed);

    assertThat(after(LEADERLESS_CHECKS_MAX - 1, supervisor)).isEqualTo(State.VOTING);
    assertThat(after(1, supervisor)).isEqualTo(State.STOPPING);
    assertThat(log.setAside).isZero();

    assertThat(after(1, supervisor)).isEqualTo(State.VOTING);
    assertThat(log.setAside).isOne();
    assertThat(other.sends(ScriptedSeed.POLL, seed)).isTrue();
  }

  @Test
  void setsTheLogOfOtherSeedsAsideAtTheStart() {
    log.voters = nodes("a");

    started();

    assertThat(log.setAside).isOne();
    assertThat(opened).isOne();
  }

  @Test
  void setsACorruptLogAsideAtTheStartAndWhenItIsOpenedAgain() {
    log.corrupt = true;
    var supervisor = started();
    assertThat(log.setAside).isOne();

    log.full = true;
    after(1, supervisor);
    log.full = false;
    log.corrupt = true;

    assertThat(after(1, supervisor)).isEqualTo(State.VOTING);
    assertThat(log.setAside).isEqualTo(2);
  }

  @Test
  void takesAnErrorOfTheFileSystemForNoCorruption() {
    openError = new UncheckedIOException(new IOException("Permission denied"));

    assertThatThrownBy(this::started).isSameAs(openError);
    assertThat(log.setAside).isZero();
  }

  @Test
  void waitsLongBetweenAttemptsToOpenALog() {
    var supervisor = started();
    log.full = true;
    after(1, supervisor);
    log.full = false;
    openError = new UncheckedIOException(new IOException("Input/output error"));

    assertThat(after(CHECKS_BETWEEN_FAILED_STARTS, supervisor)).isEqualTo(State.FAILED);
    assertThat(supervisor.failure().orElseThrow()).contains("Input/output error");
    assertThat(opened).isEqualTo(2);

    openError = null;
    assertThat(after(1, supervisor)).isEqualTo(State.VOTING);
  }

  @Test
  void stopsAReplicaOnceAndStartsNoneAfterItIsClosed() {
    var supervisor = started();
    log.full = true;
    after(1, supervisor);
    log.full = false;

    assertThat(supervisor.close()).isDone();

    assertThat(after(100, supervisor)).isEqualTo(State.CLOSED);
    assertThat(stops).isOne();
    assertThat(opened).isOne();
  }
}
