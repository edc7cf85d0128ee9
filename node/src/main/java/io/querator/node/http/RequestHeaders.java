package io.querator.node.http;

import java.util.Optional;

/// The headers and path of a request.
@FunctionalInterface
public interface RequestHeaders {
  RequestHeaders NONE = name -> Optional.empty();

  /// Returns a header's value, or empty if it is missing. The name is case-insensitive.
  Optional<String> value(String name);

  /// Whether the client wants messages in protobuf, not in JSON.
  default boolean wantsProtobuf() {
    return AcceptHeader.preferred(value("Accept").orElse(null)) == BodyFormat.PROTOBUF;
  }

  /// The path of the request, without query, exactly as it was sent.
  default String path() {
    return "";
  }
}
