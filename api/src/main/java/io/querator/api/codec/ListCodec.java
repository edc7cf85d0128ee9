package io.querator.api.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.OutputStream;

/// Writes answers that consist of one list, element by element.
public final class ListCodec<E extends Message> {
  private final MessageCodec<E> elements;
  private final byte[] jsonStart;
  private final int tag;

  private ListCodec(FieldDescriptor list, E element) {
    elements = MessageCodec.of(element);
    jsonStart = ("{\"" + list.getJsonName() + "\":[").getBytes(UTF_8);
    tag = (list.getNumber() << 3) | FieldKind.MESSAGE.wireType();
  }

  /// @param answer the default instance of a message with no field but a list of such elements
  /// @param element the default instance of the elements
  /// @throws IllegalArgumentException if the answer is no such message
  public static <E extends Message> ListCodec<E> of(Message answer, E element) {
    return new ListCodec<>(listField(answer, element), element);
  }

  /// Returns the only field of `answer`, after the checks that [#of] describes.
  public static FieldDescriptor listField(Message answer, Message element) {
    var fields = answer.getDescriptorForType().getFields();
    FieldDescriptor list = fields.size() == 1 ? fields.getFirst() : null;
    if (list == null
        || !list.isRepeated()
        || list.getJavaType() != FieldDescriptor.JavaType.MESSAGE
        || !list.getMessageType().equals(element.getDescriptorForType())) {
      throw new IllegalArgumentException(
          answer.getDescriptorForType().getFullName()
              + " is not a list of "
              + element.getDescriptorForType().getFullName());
    }
    return list;
  }

  public ListWriter<E> json() {
    return new JsonWriter();
  }

  public ListWriter<E> protobuf() {
    return new ProtobufWriter();
  }

  final class JsonWriter extends ListWriter<E> {
    private boolean empty = true;

    @Override
    public void add(E element) {
      separate();
      Encoded json = elements.encodeJson(element);
      write(json.buffer(), json.length());
    }

    @Override
    public void addTo(E element, OutputStream out) throws IOException {
      separate();
      takeTo(out);
      elements.writeJson(element.toByteArray(), out);
    }

    private void separate() {
      if (empty) {
        write(jsonStart, jsonStart.length);
        empty = false;
      } else {
        write(',');
      }
    }

    @Override
    public void end() {
      if (empty) {
        write('{');
      } else {
        write(']');
      }
      write('}');
    }
  }

  final class ProtobufWriter extends ListWriter<E> {
    @Override
    public void add(E element) {
      Encoded protobuf = elements.encodeProtobuf(element);
      writeHead(protobuf.length());
      write(protobuf.buffer(), protobuf.length());
    }

    @Override
    public void addTo(E element, OutputStream out) throws IOException {
      writeHead(element.getSerializedSize());
      takeTo(out);
      elements.encodeProtobuf(element).writeTo(out);
    }

    private void writeHead(int length) {
      WireWriter head = new WireWriter(0);
      head.varint(tag);
      head.varint(length);
      write(head.buffer(), head.position());
    }

    @Override
    public void end() {}
  }
}
