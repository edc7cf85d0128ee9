/// `querator bench chains`: what results, follow-ups, joins and topics cost. Start with
/// [ChainsBench].
@NullMarked
package io.querator.benchmarks.chains;

import org.jspecify.annotations.NullMarked;
