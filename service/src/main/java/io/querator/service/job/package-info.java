/// Finds a job by its origin, its current id or its alias, in any partition and on any node.
///
/// Read [JobLocator] first. All work runs on the caller's thread, outside the partition loop.
@NullMarked
package io.querator.service.job;

import org.jspecify.annotations.NullMarked;
