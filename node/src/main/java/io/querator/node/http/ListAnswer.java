package io.querator.node.http;

import com.google.protobuf.Message;
import io.helidon.webserver.ServerConnectionException;
import io.querator.api.codec.Encoded;
import io.querator.api.codec.ListWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// A list response, which is buffered while it is small and streamed once it grows large. Used only
/// by the connection's thread.
final class ListAnswer<E extends Message> {
  private static final int BUFFERED_BYTES_MAX = 64 * 1024;
  private static final Encoded NOTHING = new Encoded(new byte[0], 0);

  private final ListWriter<E> writer;
  private final BodyFormat accepted;
  private final Exchange exchange;
  private @Nullable OutputStream stream;

  ListAnswer(ListWriter<E> writer, BodyFormat accepted, Exchange exchange) {
    this.writer = writer;
    this.accepted = accepted;
    this.exchange = exchange;
  }

  /// @throws ServerConnectionException if the client has disconnected
  void add(E element) {
    if (element.getSerializedSize() >= BUFFERED_BYTES_MAX) {
      send(out -> writer.addTo(element, out));
      return;
    }
    writer.add(element);
    if (writer.length() >= BUFFERED_BYTES_MAX) {
      send(writer::takeTo);
    }
  }

  /// @return the buffered response body, or an empty body if the list was streamed
  Encoded end() {
    writer.end();
    if (stream == null) {
      return writer.take();
    }
    send(writer::takeTo);
    return NOTHING;
  }

  private interface Part {
    void writeTo(OutputStream out) throws IOException;
  }

  private void send(Part part) {
    try {
      if (stream == null) {
        stream = exchange.stream(accepted);
      }
      part.writeTo(stream);
    } catch (IOException | UncheckedIOException e) {
      throw new ServerConnectionException("failed to stream an answer", e);
    }
  }
}
