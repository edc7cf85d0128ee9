package io.querator.api.codec;

import com.fasterxml.jackson.core.JsonToken;

/// What a field takes, for those who gave it something else.
final class ValueHints {
  /// The only request field named `partitions` is the read-only list in a queue's settings.
  private static final Hint PARTITIONS =
      new Hint(
          "requested_partitions", "set the number of partitions with requested_partitions", "1");

  private ValueHints() {}

  static Hint of(FieldTable field, JsonToken found) {
    String name = field.jsonName().getValue();
    if (name.equals("partitions")) {
      return PARTITIONS;
    }
    return switch (field.kind()) {
      case STRING ->
          new Hint(
              name,
              name.equals("utf8") && found.isStructStart()
                  ? "this is a text: give an object or a list in json"
                  : text(found),
              name.endsWith("timeout") ? "30s" : "");
      case JSON -> JsonText.HINT;
      case BYTES ->
          new Hint(
              name,
              "bytes are written in base64; queue.produce also takes json or utf8",
              "aGVsbG8h");
      case TIMESTAMP ->
          new Hint(
              name,
              "a time is a text with date, T, time, and Z or an offset such as +02:00 (RFC 3339)",
              "2030-01-01T10:00:00Z");
      case INT32 -> new Hint(name, "this is a whole number from -2147483648 to 2147483647", "10");
      case DOUBLE -> new Hint(name, "this is a number, without quotes", "1.5");
      case BOOL -> new Hint(name, "this is true or false, without quotes", "true");
      case MESSAGE, MAP -> new Hint(name, "this is an object, in braces", "{}");
    };
  }

  private static String text(JsonToken found) {
    return found.isStructStart()
        ? "this is a text: turn the value into one first, as JSON.stringify and json.dumps do"
        : "this is a text: put the value in double quotes";
  }

  static Hint list(FieldTable field) {
    String name = field.jsonName().getValue();
    return name.equals("partitions")
        ? PARTITIONS
        : new Hint(name, "this is a list, also of one: put it in [ ]", "");
  }

  static Hint map(FieldTable field) {
    return new Hint(
        field.jsonName().getValue(),
        "this is an object of names and texts, in braces",
        "{\"name\": \"value\"}");
  }

  static Hint entry(FieldTable map, String key, JsonToken found) {
    return new Hint(
        map.jsonName().getValue(), "the value of '" + key + "' is wrong; " + text(found), "");
  }

  static Hint unknown(String name, MessageTable message) {
    return new Hint(name, "the fields are " + String.join(", ", message.jsonNames()), "");
  }
}
