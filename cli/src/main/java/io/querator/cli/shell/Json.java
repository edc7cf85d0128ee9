package io.querator.cli.shell;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NumericNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The JSON that commands print. Fields are named as in the API, but zero and empty values are
/// included, so that scripts need no defaults.
public final class Json {
  /// Creates the mapper lazily, because that is slow and most commands do not need it.
  private static final class Mapper {
    static final ObjectMapper INSTANCE =
        new ObjectMapper().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
  }

  private static final JsonFactory STREAMS = new JsonFactory();

  private Json() {}

  public static ObjectMapper mapper() {
    return Mapper.INSTANCE;
  }

  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /// Empty unless the text is one object or array.
  public static Optional<JsonNode> document(String text) {
    try {
      return Optional.of(parse(text)).filter(JsonNode::isContainerNode);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /// Like `ObjectMapper.readTree`, without the cost of creating a mapper.
  ///
  /// @throws IOException unless the text is exactly one JSON value
  public static JsonNode parse(String text) throws IOException {
    try (JsonParser parser = STREAMS.createParser(text)) {
      parser.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION).nextToken();
      JsonNode value = read(parser);
      if (parser.nextToken() != null) {
        throw new JsonParseException(parser, "expected one value, but more follows");
      }
      return value;
    }
  }

  /// Describes a syntax error, without the parser's remarks about its own configuration.
  public static String problem(JsonProcessingException e) {
    return "this is not JSON: "
        + e.getOriginalMessage()
            .replaceFirst("( \\((start marker|for |not recognized)|: enable `|: maybe a).*", "");
  }

  /// The recursion is safe because the parser limits the nesting depth.
  private static JsonNode read(JsonParser parser) throws IOException {
    JsonNodeFactory nodes = JsonNodeFactory.instance;
    return switch (parser.currentToken()) {
      case START_OBJECT -> {
        ObjectNode object = object();
        while (parser.nextValue() != JsonToken.END_OBJECT) {
          object.set(parser.currentName(), read(parser));
        }
        yield object;
      }
      case START_ARRAY -> {
        ArrayNode array = nodes.arrayNode();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          array.add(read(parser));
        }
        yield array;
      }
      case VALUE_STRING -> nodes.textNode(parser.getText());
      case VALUE_NUMBER_INT -> nodes.numberNode(parser.getBigIntegerValue());
      case VALUE_NUMBER_FLOAT -> nodes.numberNode(parser.getDoubleValue());
      case VALUE_TRUE, VALUE_FALSE -> nodes.booleanNode(parser.getBooleanValue());
      case VALUE_NULL -> nodes.nullNode();
      case null, default -> throw new JsonParseException(parser, "expected a value");
    };
  }

  /// Returns the value that begins with the parser's current token as compact text, with all digits
  /// of its numbers.
  public static String copyValue(JsonParser parser) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator writer = STREAMS.createGenerator(text)) {
      copyToken(parser, writer);
      while (!writer.getOutputContext().inRoot()) {
        parser.nextToken();
        copyToken(parser, writer);
      }
    }
    return text.toString();
  }

  /// Copies the parser's current token. A number keeps its spelling.
  public static void copyToken(JsonParser parser, JsonGenerator writer) throws IOException {
    if (parser.currentToken().isNumeric()) {
      writer.writeNumber(parser.getText());
    } else {
      writer.copyCurrentEvent(parser);
    }
  }

  public static ObjectNode of(Message message) {
    ObjectNode object = object();
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (!field.hasPresence() || message.hasField(field)) {
        put(object, field, message.getField(field));
      }
    }
    return object;
  }

  /// Like [#of], but leaves out the message's own fields that are zero or empty.
  public static ObjectNode ofSetFields(Message message) {
    ObjectNode object = object();
    try {
      // A generated message would test each of its fields by reflection, which takes much longer.
      DynamicMessage.parseFrom(message.getDescriptorForType(), message.toByteString())
          .getAllFields()
          .forEach((field, value) -> put(object, field, value));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a message cannot be parsed from its own bytes", e);
    }
    return object;
  }

  private static void put(ObjectNode object, FieldDescriptor field, Object value) {
    if (field.isMapField()) {
      ObjectNode map = object.putObject(field.getJsonName());
      value(value).forEach(entry -> map.set(entry.path("key").asText(), entry.path("value")));
    } else {
      object.set(field.getJsonName(), value(value));
    }
  }

  private static JsonNode value(Object value) {
    JsonNodeFactory nodes = JsonNodeFactory.instance;
    return switch (value) {
      case List<?> list -> nodes.arrayNode().addAll(list.stream().map(Json::value).toList());
      case Timestamp time -> nodes.textNode(Words.instant(time).toString());
      case DynamicMessage time when time.getDescriptorForType().equals(Timestamp.getDescriptor()) ->
          value(Timestamp.newBuilder().mergeFrom(time).build());
      case Message message -> of(message);
      case ByteString bytes -> nodes.binaryNode(bytes.toByteArray());
      case Integer number -> nodes.numberNode(number);
      case Double number -> nodes.numberNode(number);
      case Boolean flag -> nodes.booleanNode(flag);
      default -> nodes.textNode(value.toString());
    };
  }

  private static String written(JsonNode value, boolean indented) {
    StringWriter text = new StringWriter();
    try (JsonGenerator writer = STREAMS.createGenerator(text)) {
      write(value, indented ? writer.useDefaultPrettyPrinter() : writer);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  /// Replaces `JsonNode.toString()`, which would create a mapper.
  private static void write(JsonNode value, JsonGenerator writer) throws IOException {
    if (value.isObject()) {
      writer.writeStartObject();
      for (Map.Entry<String, JsonNode> field : value.properties()) {
        writer.writeFieldName(field.getKey());
        write(field.getValue(), writer);
      }
      writer.writeEndObject();
    } else if (value.isArray()) {
      writer.writeStartArray();
      for (JsonNode element : value) {
        write(element, writer);
      }
      writer.writeEndArray();
    } else if (value.isNull() || value.isMissingNode()) {
      writer.writeNull();
    } else if (value.isBoolean() || (value instanceof NumericNode number && !number.isNaN())) {
      writer.writeRawValue(value.asText());
    } else {
      writer.writeString(value.asText());
    }
  }

  /// Also escapes the control characters that JSON allows, because terminals interpret them.
  static String text(JsonNode value, boolean indented) {
    String text = written(value, indented);
    StringBuilder safe = new StringBuilder();
    int copied = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c > '~' && Character.isISOControl(c)) {
        safe.append(text, copied, i).append("\\u").append(HexFormat.of().toHexDigits(c));
        copied = i + 1;
      }
    }
    return copied == 0 ? text : safe.append(text, copied, text.length()).toString();
  }
}
