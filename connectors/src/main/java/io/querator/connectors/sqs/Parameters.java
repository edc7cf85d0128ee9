package io.querator.connectors.sqs;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.api.RequestBody;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The parameters of a request or of one batch entry. Both protocols are read into the tree that
/// the JSON protocol sends, so that actions need not know which protocol the client uses.
///
/// A null counts as absent. Every method throws an [SqsException] for a value of the wrong type.
record Parameters(JsonNode tree) {
  /// @throws SqsException if `body` is not a JSON object
  static Parameters ofJson(RequestBody body) {
    if (body.length() == 0) {
      return new Parameters(Json.object());
    }
    return Json.readObject(body.bytes(), body.length())
        .map(Parameters::new)
        .orElseThrow(() ->
            SqsException.invalid(
                "The request body is not a valid JSON object, or has too many elements."));
  }

  @Nullable String text(String name) {
    JsonNode value = tree.get(name);
    return value == null || value.isNull() ? null : text(name, value);
  }

  /// @throws SqsException if the parameter is absent or empty
  String required(String name) {
    String text = text(name);
    if (text == null || text.isEmpty()) {
      throw SqsException.missing(name);
    }
    return text;
  }

  /// Returns an integer from `min` to `max`, or empty if the parameter is absent.
  OptionalInt integer(String name, int min, int max) {
    return integer(name, min, max, null);
  }

  /// @param reason what the error says about a value that is out of range, or null for the usual
  ///   text
  OptionalInt integer(String name, int min, int max, @Nullable String reason) {
    JsonNode value = tree.get(name);
    if (value == null || value.isNull()) {
      return OptionalInt.empty();
    }
    OptionalInt number =
        value.isInt() ? OptionalInt.of(value.intValue()) : parseInteger(value.asText());
    if (number.isEmpty() || number.getAsInt() < min || number.getAsInt() > max) {
      throw SqsException.invalid(
          name,
          value.isTextual() ? value.textValue() : value,
          reason != null ? reason : "Must be between %d and %d, if provided.".formatted(min, max));
    }
    return number;
  }

  /// Returns empty unless `text` is a decimal integer of at most 32 bits.
  static OptionalInt parseInteger(String text) {
    try {
      return OptionalInt.of(Integer.parseInt(text));
    } catch (NumberFormatException e) {
      return OptionalInt.empty();
    }
  }

  /// Returns the decoded value of a Base64 parameter, which is empty if the parameter is absent.
  byte[] binary(String name) {
    return parseBase64(requireNonNullElse(text(name), ""))
        .orElseThrow(() -> wrongType(name, "in Base64"));
  }

  static Optional<byte[]> parseBase64(String text) {
    try {
      return Optional.of(Base64.getDecoder().decode(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  List<String> texts(String name) {
    return list(name, element -> text(name, element));
  }

  List<Parameters> structures(String name) {
    return list(name, element -> structure(name, element));
  }

  SortedMap<String, String> textsByName(String name) {
    return map(name, value -> text(name, value));
  }

  SortedMap<String, Parameters> structuresByName(String name) {
    return map(name, value -> structure(name, value));
  }

  private <T> List<T> list(String name, Function<JsonNode, T> reader) {
    JsonNode list = tree.get(name);
    if (list == null || list.isNull()) {
      return List.of();
    }
    if (!list.isArray()) {
      throw wrongType(name, "a list");
    }
    List<T> elements = new ArrayList<>(list.size());
    for (JsonNode element : list) {
      if (!element.isNull()) {
        elements.add(reader.apply(element));
      }
    }
    return elements;
  }

  private <T> SortedMap<String, T> map(String name, Function<JsonNode, T> reader) {
    JsonNode map = tree.get(name);
    // PHP encodes an empty map as an empty list.
    if (map == null || map.isNull() || (map.isContainerNode() && map.isEmpty())) {
      return Collections.emptySortedMap();
    }
    if (!map.isObject()) {
      throw wrongType(name, "a map");
    }
    SortedMap<String, T> entries = new TreeMap<>();
    for (Map.Entry<String, JsonNode> entry : map.properties()) {
      if (!entry.getValue().isNull()) {
        entries.put(entry.getKey(), reader.apply(entry.getValue()));
      }
    }
    return entries;
  }

  private static String text(String name, JsonNode value) {
    if (!value.isTextual()) {
      throw wrongType(name, "a string");
    }
    return value.textValue();
  }

  private static Parameters structure(String name, JsonNode value) {
    if (!value.isObject()) {
      throw wrongType(name, "a structure");
    }
    return new Parameters(value);
  }

  private static SqsException wrongType(String name, String expected) {
    return SqsException.invalid("A value of the parameter " + name + " is not " + expected + ".");
  }
}
