package io.querator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.Ownership.State;
import io.querator.cluster.OwnershipCommand.BeginGeneration;
import io.querator.cluster.OwnershipCommand.Define;
import io.querator.cluster.OwnershipCommand.Drain;
import io.querator.cluster.OwnershipCommand.PartitionDefinition;
import io.querator.cluster.OwnershipCommand.Tick;
import io.querator.cluster.Renewal.Fate;
import io.querator.cluster.Renewal.Report;
import io.querator.storage.PartitionKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Seeds of different versions apply the same Raft log, so they must compute the same table.
@Tag("slow")
class ReleasedDecisionsTest {
  /// What [#replay] returns with the classes of every release.
  private static final long RELEASED = -5_398_128_369_274_669_674L;

  private static final int NODES = 8;
  private static final List<NodeId> NAMES =
      IntStream.range(0, NODES).mapToObj(i -> new NodeId("node-" + i)).toList();

  private final Random random = new Random(1);
  private final OwnershipTable table = new OwnershipTable();
  private final boolean[] silent = new boolean[NODES];

  @Test
  void computesTheSameTablesAsTheReleasedVersions() {
    assertThat(replay()).isEqualTo(RELEASED);
    assertThat(table.view().moves()).isGreaterThan(200);
    assertThat(table.view().failovers()).isNotEmpty();
  }

  /// Applies a fixed history, and returns a hash of the snapshots after all commands.
  long replay() {
    table.apply(1, new BeginGeneration(1));
    long hash = 0;
    for (int index = 2; index < 2_000; index++) {
      table.apply(index, command());
      hash = 31 * hash + Arrays.hashCode(table.encode());
    }
    return hash;
  }

  private OwnershipCommand command() {
    int kind = random.nextInt(100);
    if (kind < 3) {
      return define();
    }
    if (kind < 5) {
      return new Drain(NAMES.get(random.nextInt(NODES)), random.nextInt(3) == 0);
    }
    if (kind < 8) {
      silent[random.nextInt(NODES)] = random.nextInt(4) == 0;
    }
    List<Renewal> renewals = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      if (!silent[i]) {
        renewals.add(renewal(i));
      }
    }
    return new Tick(new UUID(0, 1), random.nextInt(300), 1_500, renewals);
  }

  private Define define() {
    long queue = random.nextLong();
    List<PartitionDefinition> added = new ArrayList<>();
    for (int i = random.nextInt(20); i >= 0; i--) {
      added.add(new PartitionDefinition(new PartitionKey(random.nextLong()), queue));
    }
    return new Define(
        added, table.view().partitions().stream().limit(2).map(Ownership::key).toList());
  }

  /// The node has finished a third of what it has to open and close.
  private Renewal renewal(int number) {
    UUID process = new UUID(1, number);
    List<Report> reports = new ArrayList<>();
    for (Ownership entry : table.view().partitions()) {
      if (entry.isOf(NAMES.get(number), process)
          && entry.state() != State.SERVING
          && random.nextInt(3) == 0) {
        Fate fate = entry.state() == State.ASSIGNED ? Fate.OPENED : Fate.RELEASED;
        reports.add(new Report(entry.key(), entry.version(), entry.epoch() + 1, fate));
      }
    }
    return new Renewal(NAMES.get(number), process, "api", "peer", true, 2, "1", 1, reports);
  }
}
