package io.querator.client.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.querator.client.internal.base.Timestamps;
import io.querator.client.internal.values.Json;
import io.querator.client.message.ItemAttribute;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.work.OutboxRow;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Writes and reads the `options` of an [OutboxRow], in the JSON form of the API.
public final class OutboxOptions {
  private OutboxOptions() {}

  public static String write(QueueProduceItem options) {
    Map<String, Object> fields = new LinkedHashMap<>();
    options
        .getAllFields()
        .forEach((field, value) ->
            fields.put(
                field.getJsonName(),
                field.getName().equals("headers") ? options.getHeadersMap() : jsonValue(value)));
    return new String(Json.encode(fields), UTF_8);
  }

  private static Object jsonValue(Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(OutboxOptions::jsonValue).toList();
    }
    if (value instanceof ItemAttribute attribute) {
      Map<String, Object> fields = new LinkedHashMap<>();
      attribute
          .getAllFields()
          .forEach((field, part) -> fields.put(field.getJsonName(), jsonValue(part)));
      return fields;
    }
    if (value instanceof ByteString bytes) {
      return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
    if (value instanceof Timestamp time) {
      return Timestamps.instant(time).toString();
    }
    return value;
  }

  public static QueueProduceItem.Builder read(String options) {
    QueueProduceItem.Builder item = QueueProduceItem.newBuilder();
    try {
      Map<?, ?> fields = Json.parse(options, Map.class);
      if (fields.remove("headers") instanceof Map<?, ?> headers) {
        headers.forEach((name, value) -> item.putHeaders((String) name, (String) value));
      }
      if (fields.remove("attributes") instanceof List<?> attributes) {
        attributes.forEach(attribute -> set(item.addAttributesBuilder(), (Map<?, ?>) attribute));
      }
      set(item, fields);
      return item;
    } catch (RuntimeException e) {
      throw new IllegalArgumentException("options is invalid; " + e.getMessage(), e);
    }
  }

  private static void set(Message.Builder message, Map<?, ?> fields) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      Object value = fields.remove(field.getJsonName());
      if (value != null) {
        message.setField(
            field,
            switch (field.getJavaType()) {
              case BYTE_STRING -> ByteString.copyFrom(Base64.getDecoder().decode((String) value));
              case MESSAGE -> Timestamps.of(Instant.parse((String) value));
              default -> value;
            });
      }
    }
    if (!fields.isEmpty()) {
      throw new IllegalArgumentException("unknown fields " + fields.keySet());
    }
  }
}
