package io.querator.client.generate;

import static java.util.Comparator.comparingInt;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Timestamp;
import io.querator.client.Call;
import io.querator.client.generate.ProtoComments.Comment;
import io.querator.client.message.QueratorProto;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Generates the JSON Schema of each message for `openapi.yaml`.
final class OpenApiSchemas {
  private OpenApiSchemas() {}

  static YamlMap generate(ProtoComments comments) {
    Set<Descriptor> inResponses = new HashSet<>();
    Call.all().forEach(call -> collect(call.answer().getDescriptorForType(), inResponses));
    YamlMap schemas = new YamlMap();
    for (Descriptor message : QueratorProto.getDescriptor().getMessageTypes()) {
      schemas.put(message.getName(), schema(message, comments, inResponses.contains(message)));
    }
    return schemas;
  }

  /// Adds `message` and all messages that it can contain.
  private static void collect(Descriptor message, Set<Descriptor> found) {
    if (found.add(message)) {
      message.getFields().stream()
          .filter(field -> field.getType() == FieldDescriptor.Type.MESSAGE)
          .forEach(field -> collect(field.getMessageType(), found));
    }
  }

  /// @param isOpen whether clients must accept further fields, which a later release may send
  private static YamlMap schema(Descriptor message, ProtoComments comments, boolean isOpen) {
    YamlMap properties = new YamlMap();
    List<FieldDescriptor> fields =
        message.getFields().stream().sorted(comparingInt(FieldDescriptor::getNumber)).toList();
    for (FieldDescriptor field : fields) {
      properties.put(field.getJsonName(), property(field, comments.of(field)));
    }
    Comment comment = comments.of(message);
    YamlMap schema = described(comment);
    if (message.getName().endsWith("Response")) {
      // oapi-codegen gives the name `QueueLeaseResponse` to the HTTP response of `queueLease`.
      schema.put("x-go-name", message.getName() + "Body");
    }
    return schema
        .put("type", "object")
        .put("x-protobuf-message", message.getFullName())
        .putYaml("additionalProperties", isOpen)
        .takeAll(YamlMap.parse(comment.keywords()))
        .put("properties", properties);
  }

  private static YamlMap property(FieldDescriptor field, Comment comment) {
    YamlMap keywords = YamlMap.parse(comment.keywords());
    YamlMap type = YamlMap.parse(jsonType(field));
    keywords.remove("format").ifPresent(format -> type.put("format", format));
    YamlMap property = described(comment);
    if (field.isRepeated() && !field.isMapField()) {
      property.put("type", "array").put("items", type);
    } else {
      property.takeAll(type);
    }
    return property
        .takeAll(keywords)
        .put("x-protobuf-name", field.getName())
        .putYaml("x-protobuf-number", field.getNumber())
        .put("x-protobuf-type", protobufType(field));
  }

  private static YamlMap described(Comment comment) {
    return comment.description().isEmpty()
        ? new YamlMap()
        : new YamlMap().put("description", comment.description());
  }

  /// The schema of a field's value, or of one element if the field is a list.
  private static String jsonType(FieldDescriptor field) {
    if (field.isMapField()) {
      FieldDescriptor value = field.getMessageType().findFieldByName("value");
      return "{type: object, additionalProperties: " + jsonType(value) + "}";
    }
    return switch (field.getType()) {
      // A schema without a type allows any JSON value.
      case STRING -> field.getName().equals("json") ? "{}" : "{type: string}";
      case BYTES -> "{type: string, contentEncoding: base64}";
      case INT32 -> "{type: integer, format: int32}";
      case DOUBLE -> "{type: number, format: double}";
      case BOOL -> "{type: boolean}";
      case MESSAGE ->
          field.getMessageType().equals(Timestamp.getDescriptor())
              ? "{type: string, format: date-time}"
              : "{$ref: '#/components/schemas/" + field.getMessageType().getName() + "'}";
      default ->
          throw new IllegalArgumentException(
              field.getFullName() + ": the API does not support the type " + field.getType());
    };
  }

  private static String protobufType(FieldDescriptor field) {
    if (field.isMapField()) {
      List<FieldDescriptor> entry = field.getMessageType().getFields();
      return "map<" + protobufType(entry.get(0)) + ", " + protobufType(entry.get(1)) + ">";
    }
    String name =
        field.getType() == FieldDescriptor.Type.MESSAGE
            ? field.getMessageType().getFullName()
            : field.getType().name().toLowerCase(Locale.ROOT);
    return field.isRepeated() ? "repeated " + name : name;
  }
}
