package io.querator.client.push;

/// The headers with which an item directs its own push delivery.
public final class PushHeaders {
  /// The header of an item that names its URL. It is never sent.
  public static final String URL = "push-url";

  /// The header of an item that names the labels of its tenant's secrets. It is never sent.
  public static final String KEYS = "push-keys";

  /// The headers of an item with this prefix are HTTP headers for its tenant's endpoint.
  public static final String PREFIX = "push-header-";

  private PushHeaders() {}
}
