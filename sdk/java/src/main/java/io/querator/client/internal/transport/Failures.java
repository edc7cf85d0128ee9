package io.querator.client.internal.transport;

import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.client.http.HttpSender;

/// Classifies failed calls by how the caller should react.
public final class Failures {
  // Statuses that only proxies send.
  private static final int TIMED_OUT = 408;
  private static final int TOO_LARGE = 413;
  private static final int TOO_MANY = 429;

  private Failures() {}

  /// Whether the same request would be refused again. Only a node can decide that: the page of a
  /// proxy may be the result of a deployment or of a firewall rule.
  public static boolean isLasting(QueratorException failure) {
    return isOfAccess(failure)
        || is(failure, ReplyCode.NOT_IMPLEMENTED)
        // A node may not have noticed yet that the previous lease call was disconnected.
        || (isOfContent(failure)
            && failure.isFromNode()
            && !failure.is(RefusalCode.DUPLICATE_CLIENT));
  }

  /// Whether more time may help: nodes were down or busy, or a proxy did not reach them.
  public static boolean isPassing(QueratorException failure) {
    return (failure.code() == QueratorException.NO_ANSWER && !HttpSender.isUntrusted(failure))
        || failure.code() == TIMED_OUT
        || failure.code() == TOO_MANY
        || failure.code() > ReplyCode.NOT_IMPLEMENTED.code()
        || failure.code() == ReplyCode.RETRY_REQUEST.code()
        || failure.is(RefusalCode.STOPPING);
  }

  public static boolean isOfAccess(QueratorException failure) {
    return is(failure, ReplyCode.UNAUTHORIZED) || is(failure, ReplyCode.FORBIDDEN);
  }

  public static boolean isOfContent(QueratorException failure) {
    return is(failure, ReplyCode.BAD_REQUEST)
        || failure.code() == TOO_LARGE
        || is(failure, ReplyCode.CLIENT_CONTENT_ERROR);
  }

  private static boolean is(QueratorException failure, ReplyCode code) {
    return failure.isFromNode() && failure.code() == code.code();
  }
}
