package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.querator.node.contract.TestReceiver;
import io.querator.storage.TestDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The released versions, whose data and nodes this build must work with.
public enum Release {
  V0_1_0,
  V0_2_0,
  V0_3_0,
  V0_4_0,
  V0_5_0,
  V0_6_0,
  V0_7_0,
  V0_8_0;

  /// The exit status of `bin/released-jar` in a clone without history.
  private static final int NO_HISTORY = 3;

  /// Such as `0.2.0`.
  public String version() {
    return name().substring(1).replace('_', '.');
  }

  /// Whether it has the features that [FeatureQueues] uses.
  boolean hasFlowControl() {
    return this != V0_1_0;
  }

  /// Whether it has the features that [ChainQueues], [ConnectorQueues] and [OpenOutboxBatch] use.
  boolean hasChainsAndConnectors() {
    return compareTo(V0_3_0) >= 0;
  }

  /// Whether it has the features that [JobQueues] uses.
  boolean hasJobs() {
    return compareTo(V0_4_0) >= 0;
  }

  /// Whether it has the features that [WorkflowQueues] uses, and writes a [RecordedMarker].
  boolean hasLoopsAndMarkers() {
    return compareTo(V0_5_0) >= 0;
  }

  /// Whether it has the features that [RepairQueues] uses.
  boolean hasRepairs() {
    return compareTo(V0_6_0) >= 0;
  }

  /// Whether its recording has [EventQueues] and an [OpenTransfer].
  boolean hasEvents() {
    return compareTo(V0_8_0) >= 0;
  }

  /// Whether its recording has a [RecordedRaftLog]. The log does not depend on the kind of
  /// database, so only one kind has it.
  boolean hasFullRaftLog(TextDatabase.Kind kind) {
    return this == V0_6_0 && kind == TextDatabase.Kind.POSTGRES;
  }

  /// The flags of the node that writes this release's recording, and of the node that reads it.
  List<String> flags(TextDatabase database) {
    List<String> flags = new ArrayList<>(database.flags());
    if (hasChainsAndConnectors()) {
      flags.addAll(OpenOutboxBatch.flags(database));
      flags.add(TestReceiver.ALLOW);
    }
    if (hasLoopsAndMarkers()) {
      flags.addAll(RecordedMarker.flags());
    }
    return flags;
  }

  /// The packaged node, which is built on first use. Skips the test in a shallow clone.
  public Path jar() throws IOException, InterruptedException {
    Path log = TestDirectories.create("release").resolve("log");
    Process build =
        new ProcessBuilder("../../bin/released-jar", version())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    if (!build.waitFor(15, TimeUnit.MINUTES)) {
      build.descendants().forEach(ProcessHandle::destroyForcibly);
    }
    int status = build.waitFor();
    String output = Files.readString(log).strip();
    assumeTrue(status != NO_HISTORY, output);
    assertThat(status).as(output).isZero();
    return Path.of(output.lines().toList().getLast());
  }
}
