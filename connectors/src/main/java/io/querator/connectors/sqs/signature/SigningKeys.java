package io.querator.connectors.sqs.signature;

import io.querator.api.Caller;
import io.querator.api.ReplyException;
import io.querator.client.AwsAccessKeyId;

/// The API keys of a node, as the secrets with which SQS requests are signed. Thread-safe.
public interface SigningKeys {
  /// Returns the caller of a request without credentials. Its [Caller#enforced] says whether the
  /// node needs keys.
  Caller anonymous();

  /// Returns the API key that an id contains. This authenticates nobody, because ids are sent in
  /// the clear.
  ///
  /// @throws ReplyException with status 401 if the key is unknown or has expired, or if the id was
  ///   modified
  String secretOf(AwsAccessKeyId id);

  /// Returns the caller of a request that is proven to come from a holder of this API key.
  ///
  /// @throws ReplyException with status 401 if the key is no longer valid
  Caller callerWith(String apiKey);
}
