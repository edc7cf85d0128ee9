package io.querator.service.health;

import io.querator.cluster.NodeId;
import io.querator.service.routing.Peers;
import io.querator.service.storage.StorageTrouble;
import java.util.List;

/// What this node learns about the problems and the load of other nodes.
public interface HealthPeers extends Peers {
  /// Returns the storage problems that another node included in its last statistics. Sends no
  /// message.
  List<StorageTrouble> troubles(NodeId other);

  /// Asks another node for its own findings and its load.
  ///
  /// @throws io.querator.cluster.link.PeerException if the node does not answer
  NodeReport report(NodeId other);
}
