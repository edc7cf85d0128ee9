/// Collects the statistics of queues from all nodes, and merges them. Thread-safe.
///
/// Read [ClusterStats] first.
@NullMarked
package io.querator.service.clusterstats;

import org.jspecify.annotations.NullMarked;
