package io.querator.queue;

import io.querator.storage.ItemHead;
import io.querator.storage.Strand;

/// What a partition has for lease calls; see [PartitionStats] for each number.
record Offer(boolean more, long oldestPlacedAt, int priority, long nextPlacedAt) {
  static Offer of(PartitionMemory memory) {
    Lines lines = memory.lines;
    long oldest = lines.oldestPlacedAt();
    if (!memory.hasFlow()) {
      return new Offer(lines.hasBeyond(), oldest, Strand.PRIORITY_NORMAL, oldest);
    }
    FlowControl flow = memory.flow();
    if (!flow.strands.byAge().isEmpty()) {
      oldest = Math.min(oldest, flow.strands.byAge().iterator().next().first().placedAt());
    }
    int first = Strand.PRIORITY_NORMAL;
    long next = Long.MAX_VALUE;
    for (int priority = Strand.PRIORITY_LAST; priority >= Strand.PRIORITY_FIRST; priority--) {
      ItemHead head = flow.first(priority);
      next = head == null ? next : flow.waitsSince(head);
      if (head != null || (lines.has(priority) && lines.of(Strand.of(priority)).hasBeyond())) {
        first = priority;
      }
    }
    boolean more = flow.throttle.room() > 0 && (lines.hasBeyond() || flow.reader.wants());
    return new Offer(more, oldest, first, next);
  }
}
