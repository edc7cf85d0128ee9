package io.querator.client;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// The fields that version 0.4.0 added to existing messages. As with [NewFields], a request that
/// uses one has a content type that older nodes refuse, so that they cannot ignore the field.
public final class JobFields {
  /// Protobuf that only nodes of version 0.4.0 or newer accept.
  public static final String CONTENT_TYPE = "application/vnd.querator.v0.4+protobuf";

  /// These fields are the ones that have this number or a higher one.
  public static final int FIRST_NUMBER = 300;

  /// For each message type, the fields that are new or that can contain a new field.
  private static final Map<Descriptor, List<FieldDescriptor>> RELEVANT = new ConcurrentHashMap<>();

  private JobFields() {}

  /// Returns the name of such a field, if the request uses one at any depth.
  public static Optional<String> usedBy(Message request) {
    for (FieldDescriptor field :
        RELEVANT.computeIfAbsent(request.getDescriptorForType(), JobFields::relevant)) {
      for (Object value : values(request, field)) {
        Optional<String> used =
            isNew(field) ? Optional.of(field.getJsonName()) : usedBy((Message) value);
        if (used.isPresent()) {
          return used;
        }
      }
    }
    return Optional.empty();
  }

  private static List<?> values(Message message, FieldDescriptor field) {
    if (field.isRepeated()) {
      return (List<?>) message.getField(field);
    }
    return message.hasField(field) ? List.of(message.getField(field)) : List.of();
  }

  private static List<FieldDescriptor> relevant(Descriptor type) {
    return type.getFields().stream().filter(field -> isNew(field) || containsNew(field)).toList();
  }

  private static boolean containsNew(FieldDescriptor field) {
    return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
        && !relevant(field.getMessageType()).isEmpty();
  }

  private static boolean isNew(FieldDescriptor field) {
    return field.getNumber() >= FIRST_NUMBER;
  }
}
