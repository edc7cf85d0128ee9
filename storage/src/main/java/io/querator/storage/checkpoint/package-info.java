/// The stored form of checkpoints and signals. Start with
/// [io.querator.storage.checkpoint.CheckpointIndex]. All types are immutable.
@NullMarked
package io.querator.storage.checkpoint;

import org.jspecify.annotations.NullMarked;
