/// The checkpoints and signals of a partition's jobs. Start with
/// [io.querator.queue.checkpoint.CheckpointTurn], and see ADR 0060. The partition loop owns all
/// mutable state in this package.
@NullMarked
package io.querator.queue.checkpoint;

import org.jspecify.annotations.NullMarked;
