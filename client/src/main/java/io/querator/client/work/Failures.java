package io.querator.client.work;

import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;

/// Tells failed calls apart by what can be done about them.
final class Failures {
  // What only proxies answer.
  private static final int TIMED_OUT = 408;
  private static final int TOO_LARGE = 413;
  private static final int TOO_MANY = 429;

  private Failures() {}

  /// Whether the same request would be refused again.
  static boolean isLasting(QueratorException failure) {
    return isOfAccess(failure)
        || failure.code() == ReplyCode.NOT_IMPLEMENTED.code()
        // A node may learn late that a lease call was cut.
        || (isOfContent(failure) && !failure.is(RefusalCode.DUPLICATE_CLIENT));
  }

  /// Whether more time may help: nodes were away or busy, or a proxy did not reach them.
  static boolean isPassing(QueratorException failure) {
    return failure.code() == QueratorException.NO_ANSWER
        || failure.code() == TIMED_OUT
        || failure.code() == TOO_MANY
        || failure.code() > ReplyCode.NOT_IMPLEMENTED.code()
        || failure.code() == ReplyCode.RETRY_REQUEST.code()
        || failure.is(RefusalCode.STOPPING);
  }

  static boolean isOfAccess(QueratorException failure) {
    return failure.code() == ReplyCode.UNAUTHORIZED.code()
        || failure.code() == ReplyCode.FORBIDDEN.code();
  }

  static boolean isOfContent(QueratorException failure) {
    return failure.code() == ReplyCode.BAD_REQUEST.code()
        || failure.code() == TOO_LARGE
        || failure.code() == ReplyCode.CLIENT_CONTENT_ERROR.code();
  }
}
