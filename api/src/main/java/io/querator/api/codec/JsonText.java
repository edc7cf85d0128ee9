package io.querator.api.codec;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.google.protobuf.ByteString;
import io.querator.client.Limits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// The text of a JSON value that a field named `json` holds. It is checked but never converted, so
/// numbers keep their digits.
///
/// The value becomes part of a response that has other items too. Values that common parsers refuse
/// are therefore not accepted: those that nest deeper than [Limits#JSON_DEPTH_MAX], and those with
/// an escape for half of a surrogate pair.
public final class JsonText {
  static final Hint HINT =
      new Hint(
          "json",
          "this is one JSON value, nested at most %d deep and without half of a surrogate pair; give anything else in utf8"
              .formatted(Limits.JSON_DEPTH_MAX),
          "{\"email\": \"user@example.com\"}");

  private static final byte[] QUOTED_NAME = "\"json\"".getBytes(US_ASCII);
  private static final int ESCAPE_BYTES = 6;

  /// The size of the body bounds names and numbers, and [#skip] bounds the depth.
  private static final StreamReadConstraints NO_LIMITS =
      StreamReadConstraints.builder()
          .maxNumberLength(Integer.MAX_VALUE)
          .maxNameLength(Integer.MAX_VALUE)
          .maxStringLength(Integer.MAX_VALUE)
          .build();

  /// Its parsers keep no names.
  private static final JsonFactory VALUES =
      new JsonFactoryBuilder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .disable(JsonFactory.Feature.CHARSET_DETECTION)
          .recyclerPool(JsonRecyclerPools.sharedConcurrentDequePool())
          .streamReadConstraints(NO_LIMITS)
          .build();

  private JsonText() {}

  /// Whether `text` is one acceptable JSON value in UTF-8.
  public static boolean isValue(ByteString text) {
    if (!text.isValidUtf8()) {
      return false;
    }
    try (JsonParser json = VALUES.createParser(text.newInput())) {
      return json.nextToken() != null
          && skip(json)
          && json.nextToken() == null
          && hasWholeSurrogates(text);
    } catch (JsonProcessingException notJson) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException("reading from memory", e);
    }
  }

  /// Whether a request may have a field named `json`.
  static boolean mayBeIn(byte[] body, int length) {
    for (int colon = QUOTED_NAME.length; colon < length; colon++) {
      if (body[colon] == ':') {
        int end = colon;
        while (end > QUOTED_NAME.length && body[end - 1] >= 0 && body[end - 1] <= ' ') {
          end--;
        }
        if (Arrays.equals(
            body, end - QUOTED_NAME.length, end, QUOTED_NAME, 0, QUOTED_NAME.length)) {
          return true;
        }
      }
    }
    return false;
  }

  /// Returns a factory for one request that has JSON values. It must not be shared, because a
  /// factory keeps the names that its parsers have read.
  static JsonFactory withoutLimits(JsonFactory strict) {
    return strict
        .rebuild()
        .recyclerPool(JsonRecyclerPools.sharedConcurrentDequePool())
        .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
        .streamReadConstraints(NO_LIMITS)
        .build();
  }

  /// Reads the value that begins with the parser's current token.
  ///
  /// @param source the bytes that `json` reads
  /// @return the value's part of `source`, or null if the value is not acceptable
  static @Nullable ByteString take(JsonParser json, ByteString source) throws IOException {
    int start = (int) json.currentTokenLocation().getByteOffset();
    if (!skip(json)) {
      return null;
    }
    json.finishToken();
    ByteString text = source.substring(start, (int) json.currentLocation().getByteOffset());
    return hasWholeSurrogates(text) ? text : null;
  }

  /// Moves to the last token of the current value.
  ///
  /// @return false if the value nests too deep
  private static boolean skip(JsonParser json) throws IOException {
    int depth = 0;
    for (JsonToken token = json.currentToken(); ; token = json.nextToken()) {
      depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
      if (depth == 0 || depth > Limits.JSON_DEPTH_MAX) {
        return depth == 0;
      }
    }
  }

  /// @param text valid JSON, in which a backslash can only begin an escape
  private static boolean hasWholeSurrogates(ByteString text) {
    int at = 0;
    while (at < text.size()) {
      if (text.byteAt(at) != '\\') {
        at++;
        continue;
      }
      char first = escapedAt(text, at);
      if (!Character.isSurrogate(first)) {
        at += 2;
      } else if (Character.isSurrogatePair(first, escapedAt(text, at + ESCAPE_BYTES))) {
        at += 2 * ESCAPE_BYTES;
      } else {
        return false;
      }
    }
    return true;
  }

  /// Returns the character of the hexadecimal escape that begins at `at`, or 0 if none does.
  private static char escapedAt(ByteString text, int at) {
    return text.byteAt(at) == '\\' && text.byteAt(at + 1) == 'u'
        ? (char) HexFormat.fromHexDigits(text.substring(at + 2, at + ESCAPE_BYTES).toStringUtf8())
        : 0;
  }
}
