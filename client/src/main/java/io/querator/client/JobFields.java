package io.querator.client;

import com.google.protobuf.Message;
import io.querator.client.release.AddedFields;
import java.util.Optional;

/// Remains because version 0.4.0 has published it.
///
/// @deprecated use [AddedFields#V0_4]
@Deprecated
public final class JobFields {
  /// Protobuf that only nodes of version 0.4.0 or newer accept.
  public static final String CONTENT_TYPE = "application/vnd.querator.v0.4+protobuf";

  /// These fields are the ones that have this number or a higher one.
  public static final int FIRST_NUMBER = 300;

  private JobFields() {}

  /// Returns the name of such a field, if the request uses one at any depth.
  public static Optional<String> usedBy(Message request) {
    return AddedFields.V0_4.usedBy(request);
  }
}
