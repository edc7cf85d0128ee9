package io.querator.api;

import static java.util.Objects.requireNonNull;

import io.querator.access.AccessRefusal;
import io.querator.client.Outcome;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.client.message.Reply;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// An error response, which the transport sends as a [Reply]. It has no stack trace, because
/// clients can cause it at any rate and stack traces are expensive.
public class ReplyException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ReplyCode code;
  private final transient Map<String, String> details;

  /// @param message the text for the client, in the form `<what>; <detail>`
  /// @param details further information, which is sent in the map's iteration order
  public ReplyException(ReplyCode code, String message, Map<String, String> details) {
    super(requireNonNull(message, "message"), null, false, false);
    this.code = requireNonNull(code, "code");
    this.details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
  }

  public ReplyException(ReplyCode code, String message) {
    this(code, message, Map.of());
  }

  public ReplyException(ReplyCode code, RefusalCode why, String message) {
    this(code, message, Map.of(RefusalCode.DETAIL, why.text()));
  }

  public ReplyException(AccessRefusal refusal) {
    this(refusal.code(), refusal.text(), refusal.details());
  }

  /// Creates an error with status 454, which tells the client that it may retry.
  ///
  /// @param why the machine-readable reason
  /// @param message the human-readable reason
  /// @param outcome whether this attempt may have taken effect
  public static ReplyException retry(RefusalCode why, String message, Outcome outcome) {
    Map<String, String> details = new LinkedHashMap<>();
    details.put(RefusalCode.DETAIL, why.text());
    details.put(Outcome.DETAIL, outcome.text());
    return new ReplyException(ReplyCode.RETRY_REQUEST, message, details);
  }

  /// Returns the same error with further details.
  public ReplyException with(Map<String, String> more) {
    Map<String, String> all = new LinkedHashMap<>(details);
    all.putAll(more);
    return new ReplyException(code, text(), all);
  }

  /// Returns the machine-readable reason, or empty if the error has none.
  public Optional<RefusalCode> why() {
    return RefusalCode.of(details);
  }

  /// Whether the client may be told to retry. That includes the report of a deleted queue, because
  /// the `DeletionCheck` has yet to confirm it.
  public boolean mayBeRetried() {
    return code == ReplyCode.RETRY_REQUEST || saysDeleted();
  }

  public boolean saysDeleted() {
    return why().equals(Optional.of(RefusalCode.DELETED));
  }

  /// Whether the error says that the request may have taken effect.
  public boolean mayHaveRun() {
    return Outcome.UNKNOWN.text().equals(details.get(Outcome.DETAIL));
  }

  public ReplyCode code() {
    return code;
  }

  public String text() {
    return requireNonNull(getMessage());
  }

  public Map<String, String> details() {
    return details;
  }

  private boolean isAboutLostItems() {
    return why()
        .filter(why -> why == RefusalCode.NOT_LEASED || why == RefusalCode.NO_ITEM)
        .isPresent();
  }

  public Reply reply() {
    return Reply.newBuilder()
        .setCode(code.code())
        .setCodeText(code.text())
        .setMessage(text())
        .putAllDetails(details)
        .addAllLost(isAboutLostItems() ? LostIds.in(details) : List.of())
        .build();
  }
}
