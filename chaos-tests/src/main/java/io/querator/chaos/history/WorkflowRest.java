package io.querator.chaos.history;

import java.util.List;

/// What a queue of the workflows contained at the end of the run.
///
/// @param unfinished the waiting, leased and scheduled items, as `queue.stats` counts them
/// @param outgoing as `queue.stats` counts them
/// @param kept as `queue.stats` counts them
/// @param listed the kept items that a search lists
public record WorkflowRest(
    String queue,
    int unfinished,
    int outgoing,
    int kept,
    List<Kept> listed,
    List<Subscription> subscriptions)
    implements Entry.Workflow {
  /// @param payload of the first item of a workflow, and otherwise empty. A search returns no
  ///   payloads, so this is taken from the item's reference
  /// @param endedAt in microseconds since 1970
  public record Kept(String origin, String payload, String kind, String group, long endedAt) {}

  /// A subscription as the client has put it, with the counts that `subscriptions.list` returned.
  ///
  /// @param put from the first call that put it until it was acknowledged
  /// @param kinds patterns that may end with `*`; empty for all kinds
  /// @param since in microseconds since 1970; 0 if the subscription starts when it is put
  /// @param until in microseconds since 1970; [Long#MAX_VALUE] if it has no end
  public record Subscription(
      String name,
      Span put,
      String to,
      List<String> kinds,
      long since,
      long until,
      int copied,
      int missed) {}
}
