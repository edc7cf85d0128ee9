package io.querator.client.release;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/// Finds the fields of a request that the previous release does not know. Thread-safe.
///
/// A node drops the Protobuf fields that it does not know, and would then do something other than
/// what the client asked for. A client therefore sends such a request with the [#CONTENT_TYPE],
/// which a node of the previous release refuses before it executes anything. A new node refuses the
/// request while its cluster has such a node.
public final class AddedFields {
  /// This release numbers its new fields from 800 up.
  public static final AddedFields CURRENT = new AddedFields(800);

  /// The type of Protobuf that only nodes of this release or a newer one accept.
  public static final String CONTENT_TYPE = "application/vnd.querator.v0.9+protobuf";

  private static final Pattern KNOWN_TYPES =
      Pattern.compile("application/vnd\\.querator\\.v0\\.[3-9]\\+protobuf");

  private final int firstNumber;

  /// For each message type, the added fields and the fields that can contain one.
  private final Map<Descriptor, List<FieldDescriptor>> relevant = new ConcurrentHashMap<>();

  AddedFields(int firstNumber) {
    this.firstNumber = firstNumber;
  }

  /// Whether `type` is the [#CONTENT_TYPE] of this release or of an earlier one.
  public static boolean isContentType(String type) {
    return KNOWN_TYPES.matcher(type).matches();
  }

  /// Returns the name of an added field that the request uses at any depth.
  public Optional<String> usedBy(Message request) {
    for (FieldDescriptor field :
        relevant.computeIfAbsent(request.getDescriptorForType(), this::relevantIn)) {
      for (Object value : valuesOf(request, field)) {
        Optional<String> used =
            field.getNumber() >= firstNumber
                ? Optional.of(field.getJsonName())
                : usedBy((Message) value);
        if (used.isPresent()) {
          return used;
        }
      }
    }
    return Optional.empty();
  }

  private static List<?> valuesOf(Message message, FieldDescriptor field) {
    if (field.isRepeated()) {
      return (List<?>) message.getField(field);
    }
    return message.hasField(field) ? List.of(message.getField(field)) : List.of();
  }

  private List<FieldDescriptor> relevantIn(Descriptor type) {
    return type.getFields().stream()
        .filter(field -> field.getNumber() >= firstNumber || containsAdded(field))
        .toList();
  }

  private boolean containsAdded(FieldDescriptor field) {
    return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
        && !relevantIn(field.getMessageType()).isEmpty();
  }
}
