package io.querator.connectors.sqs;

import io.querator.api.Caller;
import io.querator.api.RequestBody;

/// Establishes who sent an SQS request. It takes two steps, because a signature covers the body,
/// and the body of a request with an unknown key should not be read. Thread-safe.
///
/// Both steps refuse a request with an [SqsException], or with a native
/// [io.querator.api.ReplyException], which the adapter reports to the audit log and translates.
@FunctionalInterface
public interface SqsAuthenticator {
  /// Examines the headers, before the body is read.
  Claim claim(SqsRequest request);

  /// Who the sender claims to be.
  @FunctionalInterface
  interface Claim {
    /// Returns the caller, after the body has been read and before it is parsed.
    Caller verify(RequestBody body);
  }
}
