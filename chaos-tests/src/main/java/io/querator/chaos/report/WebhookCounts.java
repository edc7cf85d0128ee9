package io.querator.chaos.report;

import io.querator.chaos.history.Entry;
import java.util.List;

/// What became of the items that the cluster pushed.
///
/// @param arrived the webhooks that the receiver accepted
/// @param repeated how many of those it accepted more than once
public record WebhookCounts(long acknowledged, long arrived, long repeated) {
  static WebhookCounts of(List<Entry> history) {
    long acknowledged = 0;
    long arrived = 0;
    long repeated = 0;
    for (Entry entry : history) {
      if (entry instanceof Entry.Webhook webhook) {
        long accepted = webhook.requests().stream().filter(Entry.WebhookRequest::accepted).count();
        acknowledged += webhook.acknowledged() ? 1 : 0;
        arrived += accepted > 0 ? 1 : 0;
        repeated += accepted > 1 ? 1 : 0;
      }
    }
    return new WebhookCounts(acknowledged, arrived, repeated);
  }

  /// A further line for the report, or nothing if the run had no webhooks.
  String line() {
    return acknowledged + arrived == 0
        ? ""
        : "\n  push: %s webhooks acknowledged; %s arrived, %s of them more than once"
            .formatted(acknowledged, arrived, repeated);
  }
}
