package io.querator.client;

import com.google.protobuf.Message;
import io.querator.client.release.AddedFields;
import java.util.Optional;

/// Remains because version 0.4.0 has published it.
///
/// @deprecated use [AddedFields#V0_3]
@Deprecated
public final class NewFields {
  /// Protobuf that only nodes of version 0.3.0 or newer accept.
  public static final String CONTENT_TYPE = "application/vnd.querator.v0.3+protobuf";

  private NewFields() {}

  /// The tests of version 0.4.0 call this in the compatibility checks.
  static Optional<String> usedBy(Message request) {
    return AddedFields.V0_3.usedBy(request);
  }
}
