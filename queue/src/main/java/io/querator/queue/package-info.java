/// The logic of produce, lease, complete and retry. This module is a library on top of
/// [io.querator.storage.PartitionStore], without HTTP or database code.
///
/// This package has the types that other modules use, including the arguments and results of
/// commands. Read [Partition] and [Command] first.
@NullMarked
package io.querator.queue;

import org.jspecify.annotations.NullMarked;
