/// The calls that write and list checkpoints and signals. Start with
/// [io.querator.api.checkpoint.CheckpointCalls]. The handlers have no mutable state.
@NullMarked
package io.querator.api.checkpoint;

import org.jspecify.annotations.NullMarked;
