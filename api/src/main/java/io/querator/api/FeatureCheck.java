package io.querator.api;

import com.google.protobuf.Message;
import io.querator.client.Call;

/// Decides whether all nodes of the cluster have the features that a request uses.
public interface FeatureCheck {
  /// @throws ReplyException if a node is too old for the request
  <Q extends Message> void check(Call<Q, ?> call, Q request);
}
