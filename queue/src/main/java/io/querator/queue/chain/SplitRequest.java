package io.querator.queue.chain;

import java.util.List;

/// How a worker splits an item.
///
/// @param timeoutMicros how long the item waits for its parts, or 0 for the queue's expire timeout

public record SplitRequest(List<FollowUp> parts, String memo, long timeoutMicros) {
  public SplitRequest {
    parts = List.copyOf(parts);
  }

  public long bytes() {
    return FollowUp.bytes(parts);
  }
}
