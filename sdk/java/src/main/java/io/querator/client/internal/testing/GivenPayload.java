package io.querator.client.internal.testing;

import com.google.protobuf.MessageLite;
import io.querator.client.internal.values.Json;
import io.querator.client.internal.values.JsonValues;
import io.querator.client.internal.values.ValueChange;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A payload that a test gives to a batch handler as an object. Its JSON stands in for the bytes
/// from which a worker decodes the payload again for each call. Used by one thread.
final class GivenPayload<T> {
  private final T given;
  private final Class<?> type;

  /// Null if the payload has no JSON, in which case a change cannot be noticed.
  private final byte @Nullable [] json;

  private final @Nullable ValueChange lossInJson;
  private boolean used;

  GivenPayload(T given) {
    this.given = given;
    this.type = ValueChange.typeOf(given);
    this.json = given instanceof MessageLite ? null : jsonOf(given);
    this.lossInJson =
        json == null ? null : ValueChange.inJson(JsonValues.DEFAULT, "payload", given, json, type);
  }

  private static byte @Nullable [] jsonOf(Object payload) {
    try {
      return Json.encode(payload);
    } catch (RuntimeException | LinkageError e) {
      // A program with its own codec may have payloads that Jackson cannot write, or no Jackson.
      return null;
    }
  }

  /// Returns the given object, or a copy of its first state if an earlier call has changed it.
  @SuppressWarnings("unchecked") // The copy has been found to equal the given object.
  T forCall() {
    boolean first = !used;
    used = true;
    if (first || json == null || Arrays.equals(json, jsonOf(given))) {
      return given;
    }
    if (lossInJson != null) {
      throw new IllegalStateException(
          "the handler has changed a payload that runBatch cannot copy for the next call; test it with FakeQueue.drain, which uses the worker's codec");
    }
    return (T) Json.decode(json, type);
  }
}
