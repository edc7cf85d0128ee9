/// The per-item protocol for transfers, in which the target recognizes each item by its own keys.
///
/// A partition uses it only for stored rows from before its
/// [io.querator.storage.state.TransferStart]. Such a row may have been delivered already, and can
/// wait indefinitely for a missing queue. Read [LegacyDeliveries] first.
@NullMarked
package io.querator.queue.transfer.legacy;

import org.jspecify.annotations.NullMarked;
