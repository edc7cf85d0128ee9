package io.querator.connectors.sqs;

import io.querator.api.CallAccess;
import io.querator.api.Caller;
import io.querator.api.ReplyException;
import io.querator.api.RequestBody;
import io.querator.api.RequestContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An HTTP request that may be an SQS call, as the node's HTTP server presents it. Only the thread
/// of its connection uses it.
public interface SqsRequest {
  /// The HTTP method, such as `POST`.
  String method();

  /// The path as it was sent, without the query string.
  String path();

  /// The query string as it was sent, without the `?`, or an empty string.
  String query();

  /// Returns the first value of a header as text, or null if the request has none. The case of
  /// `name` does not matter.
  @Nullable String header(String name);

  /// Returns all values of a header as a signature covers them, with one character for each byte.
  List<String> rawHeaders(String name);

  /// Whether the connection uses TLS.
  boolean isEncrypted();

  /// The client's address and port, which no other open connection has.
  String connection();

  /// Checks the client's address and certificate, the host name, and that no page of another site
  /// has sent the request.
  ///
  /// @throws ReplyException with status 401 or 403
  void checkOrigin();

  /// Whether the request claims to have a signature.
  default boolean isSigned() {
    String authorization = header("Authorization");
    return authorization != null && authorization.startsWith("AWS4-");
  }

  /// Reads the body. It may be called only once.
  ///
  /// @throws ReplyException if the body is too large, or the node has no memory for it
  RequestBody readBody();

  /// Returns a new context for one native call.
  RequestContext context(Caller caller);

  /// Reports a refusal to the audit log. Native calls report their own refusals.
  ///
  /// @param access the permission check that failed, or null if none has begun
  void refused(Caller caller, @Nullable CallAccess access, ReplyException why);
}
