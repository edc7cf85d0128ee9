package io.querator.service.join;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The state of a part, sorted by how much attention it needs. Nodes exchange the [#text].
public enum PartState {
  /// A required part that is a dead letter. Its join waits until it is redriven.
  DEAD,
  /// The join waits for the part, but the part no longer exists.
  MISSING,
  FAILED,
  RETRYING,
  CANCELLING,
  LEASED,
  WAITING_FOR_PARTS,
  WAITING_FOR_SIGNAL,
  SLEEPING,
  DELAYED,
  WAITING,
  /// The part is on its way to its queue.
  OUTGOING,
  /// The part has just ended, and its report is on its way to the join.
  REPORTING,
  /// The search has ended before it found the part.
  UNKNOWN,
  /// The part has ended after its parent had stopped waiting, so its outcome was not recorded.
  GONE,
  CANCELLED,
  COMPLETED;

  private static final Map<String, PartState> BY_TEXT =
      Stream.of(values()).collect(Collectors.toUnmodifiableMap(PartState::text, state -> state));

  /// Returns the name of the state in the API.
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<PartState> of(String text) {
    return Optional.ofNullable(BY_TEXT.get(text));
  }

  public boolean isOpen() {
    return this != FAILED && this != GONE && this != CANCELLED && this != COMPLETED;
  }
}
