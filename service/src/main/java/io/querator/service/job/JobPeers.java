package io.querator.service.job;

import io.querator.cluster.NodeId;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Peers;
import java.util.Map;

/// The message with which this node looks for jobs on other nodes.
public interface JobPeers extends Peers {
  /// Looks for jobs in a remote partition, see [PartitionJobs#answer].
  Outcome<Map<ItemId, Job>> locate(NodeId owner, PartitionSlot slot, JobQuery query, long deadline);
}
