package io.querator.api.field;

import io.querator.api.Refusals;
import io.querator.client.message.QueueInfo;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.item.Subqueue;

/// Converts the flow-control fields of items and queues, which determine the order of delivery.
public final class FlowFields {
  private FlowFields() {}

  /// Validates an item's priority, and applies the default.
  ///
  /// @param given whether the request has set the field
  public static int priority(boolean given, int priority) {
    if (!given) {
      return Subqueue.PRIORITY_NORMAL;
    }
    if (priority < Subqueue.PRIORITY_FIRST || priority > Subqueue.PRIORITY_LAST) {
      throw Refusals.invalid("priority is invalid; must be between 1 and 5");
    }
    return priority;
  }

  /// @param before the value to keep if the request has no `flow` field
  public static Flow flow(QueueInfo info, Flow before) {
    return info.hasFlow() ? QueueFlows.read(info.getFlow()) : before;
  }

  /// Adds `flow` to a response, unless it has no settings.
  public static void write(Flow flow, QueueInfo.Builder info) {
    if (!flow.equals(Flow.NONE)) {
      info.setFlow(QueueFlows.write(flow));
    }
  }
}
