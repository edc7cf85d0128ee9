package io.querator.connectors.sqs;

import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.client.RefusalCode;

/// Translates the errors of native calls to those of SQS.
final class NativeErrors {
  private NativeErrors() {}

  /// @param hasCredentials whether the request has an `Authorization` header
  static SqsException translate(ReplyException refusal, boolean hasCredentials) {
    if (is(refusal, RefusalCode.NO_QUEUE) || is(refusal, RefusalCode.DELETED)) {
      return SqsException.noSuchQueue();
    }
    if (is(refusal, RefusalCode.NO_PERMISSION)) {
      String needed = "This action needs the permission " + refusal.details().get("permission");
      return hasCredentials
          ? SqsError.ACCESS_DENIED.because("Access to the resource is denied. " + needed + ".")
          : SqsError.MISSING_AUTHENTICATION_TOKEN.because(
              "Request is missing Authentication Token. " + needed + ".");
    }
    return error(refusal).because(SqsException.quoted(refusal.text()));
  }

  private static SqsError error(ReplyException refusal) {
    if (Refusals.isTooManyQueues(refusal)) {
      return SqsError.OVER_LIMIT;
    }
    if (is(refusal, RefusalCode.OVERLOADED) || is(refusal, RefusalCode.QUOTA)) {
      return SqsError.REQUEST_THROTTLED;
    }
    if (is(refusal, RefusalCode.STOPPING)) {
      return SqsError.SERVICE_UNAVAILABLE;
    }
    return switch (refusal.code()) {
      case BAD_REQUEST, CLIENT_CONTENT_ERROR, REQUEST_FAILED -> SqsError.INVALID_PARAMETER_VALUE;
      case UNAUTHORIZED ->
          is(refusal, RefusalCode.NO_CERTIFICATE)
              ? SqsError.ACCESS_DENIED
              : SqsError.INVALID_CLIENT_TOKEN_ID;
      case FORBIDDEN -> SqsError.ACCESS_DENIED;
      case RETRY_REQUEST ->
          refusal.mayHaveRun() ? SqsError.INTERNAL_ERROR : SqsError.SERVICE_UNAVAILABLE;
      default -> SqsError.INTERNAL_ERROR;
    };
  }

  static boolean is(ReplyException refusal, RefusalCode why) {
    return refusal.why().orElse(null) == why;
  }

  /// Whether the error ends by itself when a failover is complete.
  static boolean isTransient(ReplyException refusal) {
    return switch (refusal.why().orElse(null)) {
      case FAILING, MOVED, NOT_FINISHED, UNAVAILABLE, NO_LEADER -> true;
      case null, default -> false;
    };
  }
}
