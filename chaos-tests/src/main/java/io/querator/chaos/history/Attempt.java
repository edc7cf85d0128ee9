package io.querator.chaos.history;

import java.util.List;

/// A worker has handled an item of a workflow, and has made the call that completes, splits or
/// rejects it.
///
/// The `token` is part of everything that the call stores: the result, the memo, and the payload of
/// each follow-up or part. The checker can therefore see which attempt took effect, even if its
/// worker was killed before the response.
///
/// @param span from the start of the handler to the end of the call. For a worker process, it ends
///   before the call begins
/// @param token a name that no other attempt has
/// @param result of the call. It is always unknown for a worker process
public record Attempt(Span span, String token, Delivery item, Decision decision, Result result)
    implements Entry.Workflow {
  /// The [Delivery#part] of an item that is not a part.
  public static final int NO_PART = -1;

  private static final String BY = " by ";

  /// A leased item.
  ///
  /// @param payload unique in a run, except in a subscription's copies
  /// @param parent the origin of the item that it came from, or empty
  public record Delivery(
      String queue,
      int partition,
      String payload,
      String kind,
      String group,
      String origin,
      String parent,
      int part,
      Join join) {}

  /// What a leased item knows about its last split.
  ///
  /// @param step 0 if the item has not split
  /// @param memo the token of the attempt that split it
  /// @param parts as `queue.parts` listed them
  public record Join(
      int step, String memo, int total, int completed, int failed, List<Part> parts) {
    public static final Join NONE = new Join(0, "", 0, 0, 0, List.of());
  }

  /// A part that has ended.
  ///
  /// @param text its result, or its error if it has failed
  public record Part(int number, String origin, boolean completed, String text) {}

  public enum Action {
    COMPLETE,
    SPLIT,
    REJECT
  }

  /// What the handler has decided.
  ///
  /// @param text the result, the memo or the error
  /// @param sent the follow-ups or parts
  /// @param timeoutMillis of a split, and otherwise 0
  public record Decision(Action action, String text, List<Sent> sent, long timeoutMillis) {}

  /// A follow-up or part.
  public record Sent(String queue, String payload, String kind, String group) {}

  /// Returns a result or error that names its attempt.
  public static String withToken(String value, String token) {
    return value + BY + token;
  }

  /// The reverse of [#withToken].
  public static String withoutToken(String text) {
    int end = text.lastIndexOf(BY);
    return end < 0 ? text : text.substring(0, end);
  }
}
