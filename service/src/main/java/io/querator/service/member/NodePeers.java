package io.querator.service.member;

import io.querator.service.catalog.CataloguePeers;
import io.querator.service.clusterstats.StatsPeers;
import io.querator.service.health.HealthPeers;
import io.querator.service.job.JobPeers;
import io.querator.service.join.JoinPeers;
import io.querator.service.lease.LeasePeers;

/// All messages about queues that this node sends to other nodes.
public interface NodePeers
    extends LeasePeers, CataloguePeers, JobPeers, JoinPeers, StatsPeers, HealthPeers {}
