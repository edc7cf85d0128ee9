package io.querator.client;

/// Remains because version 0.4.0 has published it.
///
/// @deprecated use [AddedFields#V0_3]

@Deprecated
public final class NewFields {
  /// Protobuf that only nodes of version 0.3.0 or newer accept.
  public static final String CONTENT_TYPE = "application/vnd.querator.v0.3+protobuf";

  private NewFields() {}
}
