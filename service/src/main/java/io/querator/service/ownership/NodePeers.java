package io.querator.service.ownership;

import io.querator.service.catalog.CataloguePeers;
import io.querator.service.job.JobPeers;
import io.querator.service.join.JoinPeers;
import io.querator.service.lease.LeasePeers;
import io.querator.service.stats.HealthPeers;
import io.querator.service.stats.StatsPeers;

/// All messages about queues that this node sends to other nodes.
public interface NodePeers
    extends LeasePeers, CataloguePeers, JobPeers, JoinPeers, StatsPeers, HealthPeers {}
