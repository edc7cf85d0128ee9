/// Moves items from one partition to another exactly once: dead letters, redrives, cron runs,
/// follow-ups, parts, copies and reports.
///
/// The item first becomes a row of one of the [TransferLanes]. Then:
///
/// 1. A background task chooses target partitions for the next rows ([TransferTasks]).
/// 2. The sender commits a numbered batch for each target ([OutgoingTransfers]), and then sends it.
/// 3. The target commits the items together with a receipt ([IncomingTransfers]).
/// 4. The sender deletes the rows and the batch.
///
/// If the answer is lost, the sender cancels the batch. The receipt then shows whether the target
/// had accepted it. A subscription's copies usually have no rows, and begin at step 2. See ADR
/// 0040.
@NullMarked
package io.querator.queue.transfer;

import org.jspecify.annotations.NullMarked;
