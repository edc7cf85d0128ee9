package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.node.contract.TestReceiver;
import io.querator.release.LastRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The released versions, whose data this build must open.
public enum Release {
  V0_1_0,
  V0_2_0,
  V0_3_0,
  V0_4_0,
  V0_5_0,
  V0_6_0,
  V0_7_0,
  V0_8_0;

  public static final Release LAST = values()[values().length - 1];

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

  /// Whether its recording has an [OpenDeadLetter].
  boolean hasOpenDeadLetter() {
    return this == V0_2_0;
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

  /// Returns the packaged node that `record.sh` was given, or else builds the last release.
  public Path jar() throws IOException, InterruptedException {
    if (System.getProperty("querator.jar") instanceof String given) {
      return Path.of(given);
    }
    LastRelease last = LastRelease.of(Path.of("../.."));
    assertThat(version()).as("the only release that tests build").isEqualTo(last.version());
    return last.jar();
  }
}
