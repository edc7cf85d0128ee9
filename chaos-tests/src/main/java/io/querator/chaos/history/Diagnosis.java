package io.querator.chaos.history;

import java.time.Duration;
import java.util.List;

/// A run of `querator doctor`, and the paging metric right after it.
///
/// @param node the node that the command asked
/// @param healed whether all faults had been repaired, and the cluster had been given time to
///   notice
/// @param status the command's exit status, or -1 if it did not end in time
/// @param problems its critical findings, or its error
/// @param notServing the highest `cluster_partitions_not_serving` of the nodes
/// @param alerts its warnings and critical findings
/// @param seeds the seed nodes at that time
/// @param owners the nodes that still owned partitions afterwards, according to `node`
public record Diagnosis(
    Span span,
    String node,
    boolean healed,
    int status,
    List<Problem> problems,
    long notServing,
    List<Alert> alerts,
    List<String> seeds,
    List<String> owners)
    implements Entry.Operations {
  /// How long the calls to a partition may fail before the cluster must report it.
  public static final Duration DUE_AFTER = Duration.ofSeconds(30);

  /// How long a node or failover may be broken before the cluster must report it. A node takes
  /// about 10 s to notice that its service thread hangs.
  public static final Duration BROKEN_FOR = Duration.ofSeconds(20);

  /// @param check the part of `doctor` that reports it, such as `cluster`
  /// @param kind such as `node_hung`, or empty if the finding does not come from a node
  public record Alert(String check, String kind, String text) {}

  /// @param cause empty if the finding gives none
  public record Problem(String text, String cause, List<Partition> partitions) {}

  public record Partition(String queue, int index) {}

  public boolean reportsNothing() {
    return status == 0 && notServing == 0;
  }
}
