package io.querator.storage.state.cancel;

import io.querator.storage.encoding.StoredJson;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;
import java.util.List;

/// A cancellation that has not reached all partitions that may have parts of its jobs.
///
/// @param queues the queues to which the jobs have sent parts. See
///   [io.querator.storage.item.PartQueues]
public record OutgoingCancellation(long number, Cancellation cancellation, List<String> queues) {
  public OutgoingCancellation {
    queues = List.copyOf(queues);
  }

  public StateKey key() {
    return Cancellation.key(StateKind.OUTGOING_CANCELLATION, number);
  }

  public StateEntry encode() {
    return new StateEntry(key(), StoredJson.write(this));
  }

  public static OutgoingCancellation decode(StateEntry entry) {
    return StoredJson.read(entry.value(), OutgoingCancellation.class);
  }
}
