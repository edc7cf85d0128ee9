package io.querator.service.health;

import io.querator.cluster.Member;
import io.querator.cluster.member.ReplacedProcess;
import io.querator.service.finding.Finding;

/// Reports two live processes with one node name. The leader ignores the older one, and lists it as
/// a [ReplacedProcess].
public final class DuplicateNodes {
  public static final String KIND = "duplicate_node";
  public static final String REMEDY =
      "Stop the node that was replaced. If you need both, restart one with another name.";

  private DuplicateNodes() {}

  static Finding finding(ReplacedProcess old) {
    Member successor = old.successor();
    return Finding.critical(
            KIND,
            "Two running nodes are named %s. The cluster uses %s (process %s), and ignores the older one, %s (process %s)."
                .formatted(
                    successor.id(),
                    successor.api(),
                    successor.incarnation(),
                    old.api(),
                    old.incarnation()),
            REMEDY)
        .lasting(old.age());
  }
}
