package io.querator.client.work.legacy;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The record of an error that a handler has caught from a step. All SDKs share its first five
/// fields.
///
/// @param complete whether the message and all fields were stored
/// @param permanent whether the job has waited since
/// @param bases the names of the superclasses, nearest first
record StoredError(
    String type,
    @Nullable String message,
    Map<String, @Nullable Object> attributes,
    boolean complete,
    @JsonProperty("final") boolean permanent,
    @Nullable List<String> bases,
    @Nullable StoredError cause) {
  StoredError asPermanent() {
    return new StoredError(type, message, attributes, complete, true, bases, cause);
  }
}
