/// `querator bench features`, which times every feature through HTTP.
///
/// [io.querator.benchmarks.features.Feature] is the table of workloads, and
/// [io.querator.benchmarks.features.Trial] runs one of them on a
/// [io.querator.benchmarks.features.Subject], which is a node with its database. To time another
/// feature, add a row to the table.
@NullMarked
package io.querator.benchmarks.features;

import org.jspecify.annotations.NullMarked;
