/// `querator bench steady`: whether a queue with `keep` stays fast while its items expire, and
/// during a long transaction. Start with [SteadyBench].
@NullMarked
package io.querator.benchmarks.steady;

import org.jspecify.annotations.NullMarked;
