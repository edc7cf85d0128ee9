package io.querator.api.codec;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.CharBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Base64;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/// Rewrites one JSON document into protobuf's wire format.
final class JsonToWire {
  static final int NUMBER_LENGTH_MAX = 128;

  private static final int MAP_KEY_TAG = 1 << 3 | 2;
  private static final int MAP_VALUE_TAG = 2 << 3 | 2;
  private static final int SECONDS_TAG = 1 << 3;
  private static final int NANOS_TAG = 2 << 3;

  /// A JSON number. [BigDecimal] alone would also accept `+1`, `01` and `.5`.
  private static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?([eE][-+]?\\d+)?");

  private final JsonParser json;
  private final ByteString source;
  private final WireWriter out;
  private final ListGate gate;
  private int listed;
  private int nested;
  private int entries;
  private long named;

  /// @param source the bytes that `json` reads
  JsonToWire(JsonParser json, ByteString source, WireWriter out, ListGate gate) {
    this.json = json;
    this.source = source;
    this.out = out;
    this.gate = gate;
  }

  /// @return how many elements the lists of the outer message have
  /// @throws CodecException if the document is not a message of this type
  /// @throws IOException if it is not JSON
  int document(MessageTable table) throws IOException {
    JsonToken first = json.nextToken();
    if (first == null) {
      throw error("syntax error", "unexpected end of input, expected {", SyntaxHints.empty());
    }
    if (!isEmptyList(first)) {
      if (first != JsonToken.START_OBJECT) {
        throw expected("a message", first, SyntaxHints.noObject());
      }
      named = message(table, true);
    }
    if (json.nextToken() != null) {
      throw error("syntax error", "unexpected text after the message");
    }
    return listed;
  }

  /// See [Decoded#named]. Valid after [#document].
  long named() {
    return named;
  }

  /// @return a bit for each field that the object has
  private long message(MessageTable table, boolean outer) throws IOException {
    long seen = 0;
    for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
      FieldTable field = table.named(name);
      if (field == null) {
        throw error("unknown field", quoted(name), ValueHints.unknown(name, table));
      }
      long bit = 1L << field.ordinal();
      if ((seen & bit) != 0) {
        throw error("duplicate field", quoted(name));
      }
      seen |= bit;
      JsonToken token = json.nextToken();
      if (token == JsonToken.VALUE_NULL && field.kind() != FieldKind.JSON) {
        continue;
      }
      if (field.kind() == FieldKind.MAP) {
        map(field, token);
      } else if (field.repeated()) {
        list(field, token, outer);
      } else {
        value(field, token);
      }
    }
    return seen;
  }

  private void list(FieldTable field, JsonToken token, boolean outer) throws IOException {
    if (token != JsonToken.START_ARRAY) {
      throw expected("a list for field " + field.jsonName(), token, ValueHints.list(field));
    }
    for (JsonToken next = json.nextToken(); next != JsonToken.END_ARRAY; next = json.nextToken()) {
      int mark = out.position();
      value(field, next);
      if (outer && !gate.keep(++listed)) {
        out.rewind(mark);
      } else if (!outer) {
        gate.nested(++nested);
      }
    }
  }

  /// PHP and Lua write an empty object as an empty list.
  private boolean isEmptyList(JsonToken token) throws IOException {
    return token == JsonToken.START_ARRAY && json.nextToken() == JsonToken.END_ARRAY;
  }

  private void map(FieldTable field, JsonToken token) throws IOException {
    if (isEmptyList(token)) {
      return;
    }
    if (token != JsonToken.START_OBJECT) {
      throw expected("an object for field " + field.jsonName(), token, ValueHints.map(field));
    }
    Set<String> keys = new HashSet<>();
    for (String key = json.nextFieldName(); key != null; key = json.nextFieldName()) {
      gate.entry(++entries);
      if (!keys.add(key)) {
        throw error("duplicate map key", quoted(key));
      }
      out.varint(field.tag());
      int start = out.beginLength();
      out.varint(MAP_KEY_TAG);
      text(field, key.toCharArray(), 0, key.length());
      JsonToken value = json.nextToken();
      if (value != JsonToken.VALUE_STRING) {
        throw expected(
            "a string for field " + field.jsonName(), value, ValueHints.entry(field, key, value));
      }
      out.varint(MAP_VALUE_TAG);
      text(field, json.getTextCharacters(), json.getTextOffset(), json.getTextLength());
      out.endLength(start);
    }
  }

  private void value(FieldTable field, JsonToken token) throws IOException {
    out.varint(field.tag());
    switch (field.kind()) {
      case STRING -> {
        expect(JsonToken.VALUE_STRING, token, field);
        text(field, json.getTextCharacters(), json.getTextOffset(), json.getTextLength());
      }
      case JSON -> {
        ByteString text = JsonText.take(json, source);
        if (text == null) {
          throw invalid(field);
        }
        out.bytes(text);
      }
      case BYTES -> base64(field, token);
      case INT32 -> out.varint(int32(field, token));
      case DOUBLE -> out.fixed64(Double.doubleToRawLongBits(number(field, token)));
      case BOOL -> out.varint(bool(field, token));
      case TIMESTAMP -> timestamp(field, token);
      case MESSAGE -> {
        int start = out.beginLength();
        if (!isEmptyList(token)) {
          expect(JsonToken.START_OBJECT, token, field);
          message(field.messageTable(), false);
        }
        out.endLength(start);
      }
      case MAP -> throw new IllegalStateException("a map is not a value: " + field.jsonName());
    }
  }

  private void text(FieldTable field, char[] text, int offset, int length) {
    if (!out.utf8(text, offset, length)) {
      throw error("invalid UTF-8", "a surrogate stands alone in field " + field.jsonName());
    }
  }

  /// Accepts either alphabet, with or without padding. Line breaks are ignored, because Ruby and
  /// the `base64` command write them by default.
  private void base64(FieldTable field, JsonToken token) throws IOException {
    expect(JsonToken.VALUE_STRING, token, field);
    String text = json.getText();
    if (text.indexOf('\n') >= 0 || text.indexOf('\r') >= 0) {
      text = text.replace("\n", "").replace("\r", "");
    }
    boolean isUrlSafe = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
    try {
      byte[] bytes = (isUrlSafe ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text);
      out.varint(bytes.length);
      out.bytes(bytes, 0, bytes.length);
    } catch (IllegalArgumentException _) {
      throw invalid(field);
    }
  }

  private void timestamp(FieldTable field, JsonToken token) throws IOException {
    expect(JsonToken.VALUE_STRING, token, field);
    try {
      Instant time =
          TimestampText.parse(
              CharBuffer.wrap(
                  json.getTextCharacters(), json.getTextOffset(), json.getTextLength()));
      int start = out.beginLength();
      out.varint(SECONDS_TAG);
      out.varint(time.getEpochSecond());
      out.varint(NANOS_TAG);
      out.varint(time.getNano());
      out.endLength(start);
    } catch (DateTimeException _) {
      throw invalid(field);
    }
  }

  /// Accepts a whole number in any notation, such as `1.0` or `1e2`, with or without quotes.
  private int int32(FieldTable field, JsonToken token) throws IOException {
    if (!token.isNumeric()) {
      expect(JsonToken.VALUE_STRING, token, field);
    }
    if (json.getTextLength() > NUMBER_LENGTH_MAX
        || (!token.isNumeric() && !NUMBER.matcher(json.getText()).matches())) {
      throw invalid(field);
    }
    try {
      // intValueExact checks the exponent before it computes any power of ten.
      return new BigDecimal(json.getTextCharacters(), json.getTextOffset(), json.getTextLength())
          .intValueExact();
    } catch (ArithmeticException | NumberFormatException _) {
      throw invalid(field);
    }
  }

  private double number(FieldTable field, JsonToken token) throws IOException {
    if (!token.isNumeric()) {
      throw invalid(field);
    }
    double value = json.getDoubleValue();
    if (Double.isInfinite(value)) {
      throw invalid(field);
    }
    return value;
  }

  private int bool(FieldTable field, JsonToken token) {
    if (!token.isBoolean()) {
      throw invalid(field);
    }
    return token == JsonToken.VALUE_TRUE ? 1 : 0;
  }

  private void expect(JsonToken expected, JsonToken found, FieldTable field) {
    if (expected != found) {
      throw invalid(field);
    }
  }

  private CodecException expected(String what, JsonToken found, Hint hint) {
    return error("syntax error", "expected " + what + ", found " + name(found), hint);
  }

  private CodecException invalid(FieldTable field) {
    String kind = field.kind().name().toLowerCase(Locale.ROOT);
    return error(
        "invalid value for " + kind + " field",
        field.jsonName().toString(),
        ValueHints.of(field, json.currentToken()));
  }

  private CodecException error(String what, String detail) {
    return error(what, detail, Hint.NONE);
  }

  private CodecException error(String what, String detail, Hint hint) {
    JsonLocation place = json.currentTokenLocation();
    return new CodecException(
        "(line " + place.getLineNr() + ":" + place.getColumnNr() + "): " + what + " " + detail,
        hint);
  }

  private static String name(JsonToken token) {
    String text = token.asString();
    return text != null ? text : token.name();
  }

  private static String quoted(String name) {
    return '"' + name + '"';
  }
}
