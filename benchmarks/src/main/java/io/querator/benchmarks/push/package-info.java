/// `querator bench push`: the throughput and latency of push delivery.
@NullMarked
package io.querator.benchmarks.push;

import org.jspecify.annotations.NullMarked;
