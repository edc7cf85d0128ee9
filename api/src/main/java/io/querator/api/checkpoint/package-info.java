/// The calls that write and list checkpoints and signals. Start with
/// [io.querator.api.checkpoint.CheckpointCalls]. The only mutable state is in
/// [io.querator.api.checkpoint.RecentGiveBacks].
@NullMarked
package io.querator.api.checkpoint;

import org.jspecify.annotations.NullMarked;
