/// What the benchmarks share. A [Site] has a temporary database, a [NodeGroup] runs several nodes,
/// and [Range] declares a numeric option.
@NullMarked
package io.querator.benchmarks.harness;

import org.jspecify.annotations.NullMarked;
