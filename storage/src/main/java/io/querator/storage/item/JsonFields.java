package io.querator.storage.item;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and writes single fields by the rules of [io.querator.storage.encoding.StoredJson]: a
/// value that is 0, false, empty or null is not written.
final class JsonFields {
  private JsonFields() {}

  /// Like [#next], for a parser that is at the start of an object.
  static @Nullable String first(JsonParser json) throws IOException {
    if (!json.isExpectedStartObjectToken()) {
      throw new JsonParseException(json, "expected an object but found " + json.currentToken());
    }
    return advance(json);
  }

  /// Skips what is left of the current value, and moves to the next value that is not null.
  ///
  /// @return the name of that field, or null at the end of the object
  static @Nullable String next(JsonParser json) throws IOException {
    return advance(json.skipChildren());
  }

  private static @Nullable String advance(JsonParser json) throws IOException {
    String name = json.nextFieldName();
    while (name != null && json.nextToken() == JsonToken.VALUE_NULL) {
      name = json.nextFieldName();
    }
    return name;
  }

  static String text(JsonParser json) throws IOException {
    if (json.currentToken() != JsonToken.VALUE_STRING) {
      throw new JsonParseException(json, "expected a string but found " + json.currentToken());
    }
    return json.getText();
  }

  static void put(JsonGenerator json, String name, String value) throws IOException {
    if (!value.isEmpty()) {
      json.writeStringField(name, value);
    }
  }

  static void put(JsonGenerator json, String name, long value) throws IOException {
    if (value != 0) {
      json.writeNumberField(name, value);
    }
  }

  static void put(JsonGenerator json, String name, boolean value) throws IOException {
    if (value) {
      json.writeBooleanField(name, true);
    }
  }

  static void put(JsonGenerator json, String name, List<?> values) throws IOException {
    if (!values.isEmpty()) {
      json.writeObjectField(name, values);
    }
  }

  static void put(JsonGenerator json, String name, @Nullable Record value) throws IOException {
    if (value != null) {
      json.writeObjectField(name, value);
    }
  }
}
