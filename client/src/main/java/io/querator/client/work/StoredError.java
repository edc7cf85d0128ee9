package io.querator.client.work;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The record of an error that a handler has caught from a step. All SDKs share its first five
/// fields.
///
/// @param complete whether the message and all fields were stored
/// @param permanent whether the job has waited since. Its name in JSON is `final`
/// @param bases the names of the superclasses, nearest first
record StoredError(
    String type,
    @Nullable String message,
    Map<String, @Nullable Object> attributes,
    boolean complete,
    boolean permanent,
    @Nullable List<String> bases,
    @Nullable StoredError cause) {
  StoredError asPermanent() {
    return new StoredError(type, message, attributes, complete, true, bases, cause);
  }
}
