package io.querator.api.codec;

import com.fasterxml.jackson.core.Base64Variants;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.NumberOutput;
import com.fasterxml.jackson.core.io.SerializedString;
import java.io.IOException;
import java.io.OutputStream;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/// Rewrites a message that this process serialized from protobuf's wire format into JSON.
///
/// Protobuf leaves out what proto3 JSON leaves out, and writes fields in the order of their
/// numbers.
final class WireToJson {
  private static final int NUMBER_CHARS = ("," + Integer.MIN_VALUE).length();
  private static final int NUMBERS_CHARS = 512;
  private static final char[] NO_CHARS = {};

  private final WireReader in;
  private final JsonGenerator json;
  private char[] digits = NO_CHARS;

  /// The last time of each field. Formatting is slow, and the items of a lease share their
  /// deadline.
  private final IdentityHashMap<FieldTable, Time> lastTimes = new IdentityHashMap<>(2);

  private record Time(long seconds, int nanos, SerializedString text) {}

  WireToJson(WireReader in, JsonGenerator json) {
    this.in = in;
    this.json = json;
  }

  @SuppressWarnings("ReferenceEquality") // a table has one entry per field
  void message(MessageTable table, int end) throws IOException {
    json.writeStartObject();
    FieldTable open = null; // the list or map that is being written
    int last = 0; // the number of the last field that has been written
    while (in.position() < end) {
      int tag = in.varint32();
      FieldTable field = table.tagged(tag);
      if (field != open) {
        close(open);
        open = null;
      }
      if (field == null) {
        in.skip(tag);
        continue;
      }
      if (field != open) {
        zeros(table, last, field.number());
        last = field.number();
        json.writeFieldName(field.jsonName());
        open = open(field);
      }
      if (field.repeated() && field.kind() == FieldKind.INT32) {
        numbers(tag, end);
      } else {
        value(field);
      }
    }
    close(open);
    zeros(table, last, Integer.MAX_VALUE);
    json.writeEndObject();
  }

  /// Writes those of the absent fields between two numbers that JSON always has.
  private void zeros(MessageTable table, int after, int before) throws IOException {
    if (table.alwaysWritten().isEmpty()) {
      return;
    }
    for (FieldTable field : table.alwaysWritten()) {
      if (field.number() > after && field.number() < before) {
        json.writeFieldName(field.jsonName());
        json.writeRawValue(field.repeated() ? "[]" : "0");
      }
    }
  }

  private @Nullable FieldTable open(FieldTable field) throws IOException {
    if (field.kind() == FieldKind.MAP) {
      json.writeStartObject();
      return field;
    }
    if (field.repeated()) {
      json.writeStartArray();
      return field;
    }
    return null;
  }

  private void close(@Nullable FieldTable open) throws IOException {
    if (open == null) {
      return;
    }
    if (open.kind() == FieldKind.MAP) {
      json.writeEndObject();
    } else {
      json.writeEndArray();
    }
  }

  private void value(FieldTable field) throws IOException {
    switch (field.kind()) {
      case BOOL -> json.writeBoolean(in.varint64() != 0);
      case INT32 -> json.writeNumber((int) in.varint64());
      case DOUBLE -> json.writeNumber(Double.longBitsToDouble(in.fixed64()));
      case STRING -> {
        int length = in.varint32();
        json.writeUTF8String(in.buffer(), in.take(length), length);
      }
      case JSON -> raw(in.varint32());
      case BYTES -> {
        int length = in.varint32();
        json.writeBinary(Base64Variants.MIME_NO_LINEFEEDS, in.buffer(), in.take(length), length);
      }
      case TIMESTAMP -> timestamp(field, in.endOfLength());
      case MESSAGE -> message(field.messageTable(), in.endOfLength());
      case MAP -> entry(in.endOfLength());
    }
  }

  /// Copies a JSON text to the stream, because the generator would take it only as a `String`.
  private void raw(int length) throws IOException {
    json.writeRawValue("");
    json.flush();
    ((OutputStream) json.getOutputTarget()).write(in.buffer(), in.take(length), length);
  }

  /// The next numbers of a list as one text: an overview has 240 for each queue.
  private void numbers(int tag, int end) throws IOException {
    digits = digits.length == 0 ? new char[NUMBERS_CHARS] : digits;
    int length = NumberOutput.outputInt(in.varint32(), digits, 0);
    while (length < digits.length - NUMBER_CHARS && in.takeIf(tag, end)) {
      digits[length++] = ',';
      length = NumberOutput.outputInt(in.varint32(), digits, length);
    }
    json.writeRawValue(digits, 0, length);
  }

  private void timestamp(FieldTable field, int end) throws IOException {
    long seconds = 0;
    int nanos = 0;
    while (in.position() < end) {
      int number = in.varint32() >>> 3;
      long value = in.varint64();
      if (number == 1) {
        seconds = value;
      } else {
        nanos = (int) value;
      }
    }
    Time time = lastTimes.get(field);
    if (time == null || time.seconds() != seconds || time.nanos() != nanos) {
      time = new Time(seconds, nanos, new SerializedString(TimestampText.format(seconds, nanos)));
      lastTimes.put(field, time);
    }
    json.writeString(time.text());
  }

  /// An entry of a map is a message of two strings, its key and its value, in this order.
  private void entry(int end) throws IOException {
    in.varint32();
    json.writeFieldName(in.string());
    in.varint32();
    int length = in.varint32();
    json.writeUTF8String(in.buffer(), in.take(length), length);
    if (in.position() != end) {
      throw new IllegalStateException("a map entry ends at " + in.position() + ", expected " + end);
    }
  }
}
