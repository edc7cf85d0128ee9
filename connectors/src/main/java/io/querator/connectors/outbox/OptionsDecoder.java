package io.querator.connectors.outbox;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import io.querator.api.codec.CodecException;
import io.querator.api.codec.ListGate;
import io.querator.api.codec.MessageCodec;
import io.querator.client.message.QueueProduceItem;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/// Decodes the `options` column of a row. It accepts an item in the API's JSON, and also what SQL
/// functions and ORMs write in its place, provided that the meaning is certain. The row's
/// transaction has already committed, so its writer would never see an error.
public final class OptionsDecoder {
  private static final MessageCodec<QueueProduceItem> ITEM =
      MessageCodec.of(QueueProduceItem.getDefaultInstance());
  private static final JsonFactory JSON = new JsonFactory();

  /// The text fields that are often filled from an integer column.
  private static final Set<String> KEYS =
      Set.of(
          "group",
          "tenant",
          "reference",
          "alias",
          "unique_key",
          "uniqueKey",
          "deduplication_id",
          "deduplicationId");

  private static final Set<String> TIMES = Set.of("enqueue_at", "enqueueAt");

  private OptionsDecoder() {}

  /// @throws IllegalArgumentException with a message that says what is wrong
  public static QueueProduceItem decode(String json) {
    QueueProduceItem item;
    try {
      item = decodeStrictly(json);
    } catch (IllegalArgumentException strict) {
      try {
        item = decodeStrictly(rewrite(json));
      } catch (IOException notJson) {
        strict.addSuppressed(notJson);
        throw strict;
      }
    }
    return item.toBuilder()
        .setDelay(SqlTimeText.duration(item.getDelay()))
        .setMaxDelay(SqlTimeText.duration(item.getMaxDelay()))
        .setUnique(SqlTimeText.duration(item.getUnique()))
        .build();
  }

  private static QueueProduceItem decodeStrictly(String json) {
    byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
    try {
      return ITEM.decodeJson(bytes, bytes.length, ListGate.upTo(0)).message();
    } catch (CodecException e) {
      String advice = e.hint().advice().isEmpty() ? "" : "; " + e.hint().advice();
      throw new IllegalArgumentException(e.text().replaceFirst("^proto: ", "") + advice, e);
    }
  }

  /// Copies the JSON token by token, because a tree could need many times the reserved memory.
  private static String rewrite(String json) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonParser in = JSON.createParser(json);
        JsonGenerator out = JSON.createGenerator(text)) {
      for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
        if (token == JsonToken.FIELD_NAME) {
          copyField(in, out);
        } else if (in.getParsingContext().inRoot() && token == JsonToken.VALUE_NULL) {
          out.writeRawValue("{}");
        } else if (in.getParsingContext().inRoot() && token == JsonToken.VALUE_STRING) {
          // An ORM encodes the SDKs' JSON text a second time if the column has a JSON type.
          out.writeRawValue(in.getText());
        } else {
          out.copyCurrentEventExact(in);
        }
      }
    }
    return text.toString();
  }

  /// Copies a field's name and the first token of its value.
  private static void copyField(JsonParser in, JsonGenerator out) throws IOException {
    String name = in.currentName();
    JsonStreamContext outer = in.getParsingContext().getParent();
    boolean isOption = outer.inRoot();
    boolean isHeader = "headers".equals(outer.getCurrentName());
    JsonToken value = in.nextToken();
    if (isHeader && value == JsonToken.VALUE_NULL) {
      return;
    }
    out.writeFieldName(name);
    boolean isInteger = value == JsonToken.VALUE_NUMBER_INT;
    if ((isHeader && value.isScalarValue()) || (isOption && isInteger && KEYS.contains(name))) {
      out.writeString(in.getText());
    } else if (isOption && value == JsonToken.VALUE_STRING && TIMES.contains(name)) {
      out.writeString(SqlTimeText.timestamp(in.getText()));
    } else if (isOption && value == JsonToken.VALUE_STRING && name.equals("bytes")) {
      // PostgreSQL and MySQL break Base64 into lines.
      out.writeString(in.getText().replace("\n", ""));
    } else if (isOption && isInteger && name.equals("replace") && in.getText().matches("[01]")) {
      // MySQL's boolean columns are integers.
      out.writeBoolean(in.getText().equals("1"));
    } else {
      out.copyCurrentEventExact(in);
    }
  }
}
