package io.querator.api.codec;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The fields of one message type, by name and by number.
final class MessageTable {
  /// The codec notes the fields it has seen in the bits of a `long`.
  private static final int FIELDS_MAX = Long.SIZE;

  private static final int NUMBER_MAX = 1023;

  /// The fields that JSON has even if they are zero or empty, because every worker reads them.
  private static final Set<String> ALWAYS_WRITTEN =
      Set.of("querator.QueueLeaseResponse.partition", "querator.QueueLeaseResponse.items");

  private final List<FieldTable> alwaysWritten = new ArrayList<>();
  private final Map<String, FieldTable> byName = new HashMap<>();
  private final @Nullable FieldTable[] byNumber;

  private MessageTable(Descriptor message) {
    int last = 0;
    for (FieldDescriptor field : message.getFields()) {
      last = Math.max(last, field.getNumber());
    }
    if (message.getFields().size() > FIELDS_MAX || last > NUMBER_MAX) {
      throw new IllegalArgumentException("too many fields in " + message.getFullName());
    }
    byNumber = new @Nullable FieldTable[last + 1];
    for (FieldDescriptor field : message.getFields()) {
      FieldTable table = FieldTable.of(field);
      byNumber[field.getNumber()] = table;
      byName.put(field.getJsonName(), table);
      byName.put(field.getName(), table);
      if (ALWAYS_WRITTEN.contains(field.getFullName())) {
        alwaysWritten.add(table);
      }
    }
  }

  /// @throws IllegalArgumentException if a field has a type that the API does not use
  static MessageTable of(Descriptor message) {
    return new MessageTable(message);
  }

  /// The field under its JSON name or its proto name; null if there is none.
  @Nullable FieldTable named(String name) {
    return byName.get(name);
  }

  /// The numbers and lists that JSON has even if they are zero or empty.
  List<FieldTable> alwaysWritten() {
    return alwaysWritten;
  }

  /// In the order of their numbers.
  List<String> jsonNames() {
    List<String> names = new ArrayList<>();
    for (FieldTable field : byNumber) {
      if (field != null) {
        names.add(field.jsonName().getValue());
      }
    }
    return names;
  }

  /// The field with this number and wire type; null if there is none.
  @Nullable FieldTable tagged(int tag) {
    int number = tag >>> 3;
    FieldTable field = number < byNumber.length ? byNumber[number] : null;
    return field != null && field.tag() == tag ? field : null;
  }
}
