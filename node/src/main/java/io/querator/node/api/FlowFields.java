package io.querator.node.api;

import io.querator.client.GoDuration;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueInfo;
import io.querator.storage.Micros;
import io.querator.storage.QueueDefinition.Flow;
import io.querator.storage.Strand;
import java.time.Duration;

/// The fields of items and queues that say which item is next.
final class FlowFields {
  private static final Duration PATIENCE_MIN = Duration.ofMillis(1);

  private FlowFields() {}

  /// @param given whether the item has the field
  static int priority(boolean given, int priority) {
    if (!given) {
      return Strand.PRIORITY_NORMAL;
    }
    if (priority < Strand.PRIORITY_FIRST || priority > Strand.PRIORITY_LAST) {
      throw Refusals.invalid("priority is invalid; must be between 1 and 5");
    }
    return priority;
  }

  /// @param before what holds if the field is absent
  static Flow flow(QueueInfo info, Flow before) {
    if (!info.hasFlow()) {
      return before;
    }
    String text = info.getFlow().getPatience();
    Duration patience = Durations.delay("patience", text);
    if (!text.isEmpty() && patience.compareTo(PATIENCE_MIN) < 0) {
      throw Refusals.invalid("patience is invalid; cannot be less than '1ms'");
    }
    return new Flow(Micros.duration(Micros.of(patience))); // as exact as it is stored
  }

  /// Tells of `flow` what was given.
  static void write(Flow flow, QueueInfo.Builder info) {
    if (!flow.equals(Flow.NONE)) {
      info.setFlow(QueueFlow.newBuilder().setPatience(GoDuration.format(flow.patience())));
    }
  }
}
