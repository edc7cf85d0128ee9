/// Watches the partitions, storages, seed nodes and load of the whole cluster.
///
/// Read [ClusterFindings] first.
@NullMarked
package io.querator.service.health;

import org.jspecify.annotations.NullMarked;
