package io.querator.access;

import static java.util.Objects.requireNonNull;

import io.querator.client.Permission;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import java.util.Map;

/// Rejects a call with an API error code and message.
///
/// It has no stack trace, because clients can trigger it at any rate.
public final class AccessRefusal extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ReplyCode code;
  private final transient Map<String, String> details;

  private AccessRefusal(ReplyCode code, String text, Map<String, String> details) {
    super(requireNonNull(text, "text"), null, false, false);
    this.code = requireNonNull(code, "code");
    this.details = Map.copyOf(details);
  }

  AccessRefusal(ReplyCode code, String text) {
    this(code, text, Map.of());
  }

  static AccessRefusal invalid(String text) {
    return new AccessRefusal(ReplyCode.BAD_REQUEST, text);
  }

  /// @param consequence what happens if the request is repeated with `force`
  static AccessRefusal needsForce(String text, String consequence) {
    return new AccessRefusal(
        ReplyCode.BAD_REQUEST, text, Map.of("field", "force", "advice", consequence));
  }

  static AccessRefusal missing(String what, String name) {
    return new AccessRefusal(
        ReplyCode.REQUEST_FAILED, what + " does not exist; '" + name + "' was not found");
  }

  public static AccessRefusal unknownKey() {
    return ofKey(RefusalCode.UNKNOWN_KEY, "api key does not exist");
  }

  static AccessRefusal expiredKey() {
    return ofKey(RefusalCode.EXPIRED_KEY, "api key has expired");
  }

  private static AccessRefusal ofKey(RefusalCode why, String text) {
    return new AccessRefusal(ReplyCode.UNAUTHORIZED, text, Map.of(RefusalCode.DETAIL, why.text()));
  }

  /// Creates the 403 error for a missing permission.
  ///
  /// @param caller the name under which the caller was identified
  public static AccessRefusal denied(Permission permission, String caller) {
    return new AccessRefusal(
        ReplyCode.FORBIDDEN,
        "access denied",
        Map.of(
            RefusalCode.DETAIL,
            RefusalCode.NO_PERMISSION.text(),
            "permission",
            permission.text(),
            "caller",
            caller));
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
}
