/// The stored form of checkpoints and signals. Start with
/// [io.querator.storage.state.checkpoint.CheckpointIndex]. All types are immutable.
@NullMarked
package io.querator.storage.state.checkpoint;

import org.jspecify.annotations.NullMarked;
