package io.querator.node.peer.earlier;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Encodes the messages of `peer.proto` as a version byte, followed by the field values in order,
/// big-endian and without tags.
///
/// Strings, bytes and lists are prefixed with their length, an `optional` field with a presence
/// flag, and a `oneof` with the index of its field. Missing trailing fields get their defaults. A
/// message of a single boolean or enum is one byte, without the version.
public final class EarlierForm {
  private static final int VERSION = 1;

  /// This form has no fields with higher numbers.
  private static final int FIELDS_MAX = 15;

  private EarlierForm() {}

  /// Whether a request is in this format. No protobuf message starts with the version byte.
  public static boolean isOf(byte[] request) {
    return request.length > 0 && request[0] == VERSION;
  }

  public static byte[] write(Message message) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      if (!isOneByte(message.getDescriptorForType())) {
        out.writeByte(VERSION);
      }
      write(out, message);
    } catch (IOException e) {
      throw new IllegalStateException("memory does not fail", e);
    }
    return bytes.toByteArray();
  }

  /// @param type the default instance
  /// @throws IllegalArgumentException if the bytes are not such a message
  @SuppressWarnings("unchecked") // a builder makes messages of its type
  public static <M extends Message> M read(M type, byte[] bytes) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      int version = isOneByte(type.getDescriptorForType()) ? VERSION : in.readUnsignedByte();
      if (version != VERSION) {
        throw new IllegalArgumentException("a message of unknown format " + version);
      }
      return (M) read(in, type.newBuilderForType(), true);
    } catch (IOException e) {
      throw new IllegalArgumentException("a message that is cut short", e);
    }
  }

  private static boolean isOneByte(Descriptor type) {
    List<FieldDescriptor> fields = fields(type);
    return fields.size() == 1
        && !fields.getFirst().isRepeated()
        && (fields.getFirst().getJavaType() == JavaType.BOOLEAN
            || fields.getFirst().getJavaType() == JavaType.ENUM);
  }

  private static List<FieldDescriptor> fields(Descriptor type) {
    return type.getFields().stream().filter(field -> field.getNumber() <= FIELDS_MAX).toList();
  }

  private static boolean isOptional(FieldDescriptor field) {
    return field.toProto().getProto3Optional();
  }

  private static boolean isChoice(FieldDescriptor field) {
    return field.getRealContainingOneof() != null;
  }

  private static void write(DataOutputStream out, Message message) throws IOException {
    for (FieldDescriptor field : fields(message.getDescriptorForType())) {
      if (field.isRepeated()) {
        int size = message.getRepeatedFieldCount(field);
        out.writeInt(size);
        for (int i = 0; i < size; i++) {
          writeValue(out, field, message.getRepeatedField(field, i));
        }
      } else if (!field.hasPresence() || message.hasField(field)) {
        if (isChoice(field)) {
          out.writeByte(field.getNumber() - 1);
        } else if (isOptional(field)) {
          out.writeBoolean(true);
        }
        writeValue(out, field, message.getField(field));
      } else if (isOptional(field)) {
        out.writeBoolean(false);
      }
    }
  }

  private static void writeValue(DataOutputStream out, FieldDescriptor field, Object value)
      throws IOException {
    switch (value) {
      case Integer number -> out.writeInt(number);
      case Long number -> out.writeLong(number);
      case Boolean truth -> out.writeBoolean(truth);
      case String text -> writeBytes(out, text.getBytes(StandardCharsets.UTF_8));
      case ByteString bytes -> writeBytes(out, bytes.toByteArray());
      case EnumValueDescriptor constant -> out.writeByte(constant.getNumber());
      case Message message -> write(out, message);
      default -> throw new IllegalStateException("no such field was known: " + field);
    }
  }

  private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  /// @param mayEnd whether trailing fields may be missing
  private static Message read(DataInputStream in, Message.Builder message, boolean mayEnd)
      throws IOException {
    int chosen = 0;
    for (FieldDescriptor field : fields(message.getDescriptorForType())) {
      if (mayEnd && in.available() == 0) {
        break;
      }
      if (isChoice(field) && chosen == 0) {
        chosen = in.readUnsignedByte() + 1;
      }
      if (field.isRepeated()) {
        int size = in.readInt();
        for (int i = 0; i < size; i++) {
          message.addRepeatedField(field, readValue(in, field, message));
        }
      } else if (isChoice(field) ? field.getNumber() == chosen : isThere(in, field)) {
        message.setField(field, readValue(in, field, message));
      }
    }
    return message.build();
  }

  private static boolean isThere(DataInputStream in, FieldDescriptor field) throws IOException {
    return !isOptional(field) || in.readBoolean();
  }

  private static Object readValue(DataInputStream in, FieldDescriptor field, Message.Builder of)
      throws IOException {
    return switch (field.getJavaType()) {
      case INT -> in.readInt();
      case LONG -> in.readLong();
      case BOOLEAN -> in.readBoolean();
      case STRING -> new String(readBytes(in), StandardCharsets.UTF_8);
      case BYTE_STRING -> ByteString.copyFrom(readBytes(in));
      case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(in.readUnsignedByte());
      case MESSAGE -> read(in, of.newBuilderForField(field), false);
      case FLOAT, DOUBLE -> throw new IllegalStateException("no such field was known: " + field);
    };
  }

  private static byte[] readBytes(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > in.available()) {
      throw new IOException("a text longer than its message");
    }
    return in.readNBytes(length);
  }
}
