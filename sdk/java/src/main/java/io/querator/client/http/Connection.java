package io.querator.client.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;

/// One HTTP/1.1 connection. One thread uses it at a time, and any thread may close it.
///
/// It is built on a blocking [SocketChannel], because an interrupt ends a read on a channel but not
/// on a plain socket.
final class Connection {
  /// The JDK keeps a native buffer as large as the largest write for each thread.
  private static final int WRITE_BYTES_MAX = 64 * 1024;

  private final SocketChannel channel;
  private final OutputStream out;
  private final ResponseReader reader;
  private final @Nullable SSLSessionContext sessions;
  private final ByteBuffer probe = ByteBuffer.allocate(1);
  private boolean written;

  /// @param socket the socket of `channel`, or TLS on top of it
  /// @param sessions identifies the certificates that TLS was set up with; null without TLS
  Connection(SocketChannel channel, Socket socket, @Nullable SSLSessionContext sessions)
      throws IOException {
    this.channel = channel;
    this.out = socket.getOutputStream();
    this.reader = new ResponseReader(socket.getInputStream());
    this.sessions = sessions;
  }

  @Nullable SSLSessionContext sessions() {
    return sessions;
  }

  /// How many bytes the server has sent so far.
  long bytesRead() {
    return reader.bytesRead();
  }

  /// @param proxy the proxy that this connection leads to or through, or null
  Response exchange(Request request, int headBytesMax, @Nullable HttpProxy proxy)
      throws IOException {
    written = false;
    try {
      HttpProxy forwarder = proxy != null && proxy.forwardsTo(request.origin()) ? proxy : null;
      write(head(request, forwarder), request.body() == null ? new byte[0] : request.body());
      written = true;
    } catch (IOException writeFailure) {
      // A server that refuses a large body may respond and close without reading it.
      try {
        return reader.read(headBytesMax, request.responseBytesMax());
      } catch (IOException readFailure) {
        readFailure.addSuppressed(writeFailure);
        throw readFailure;
      }
    }
    return reader.read(headBytesMax, request.responseBytesMax());
  }

  /// See [ResponseReader#unfinished()].
  @Nullable Response unfinished() {
    return reader.unfinished();
  }

  private static byte[] head(Request request, @Nullable HttpProxy forwarder) {
    StringBuilder head = new StringBuilder(256);
    head.append(request.body() == null ? "GET " : "POST ");
    head.append(forwarder == null ? request.target() : request.url());
    head.append(" HTTP/1.1\r\nHost: ").append(request.origin().authority());
    if (forwarder != null) {
      head.append(forwarder.headerLine());
    }
    if (request.body() != null) {
      head.append("\r\nContent-Length: ").append(request.body().length);
    }
    request
        .headers()
        .forEach((name, value) -> head.append("\r\n").append(name).append(": ").append(value));
    return head.append("\r\n\r\n").toString().getBytes(ISO_8859_1);
  }

  /// Sends a small request in one packet.
  private void write(byte[] head, byte[] body) throws IOException {
    int first = Math.min(body.length, WRITE_BYTES_MAX);
    byte[] start = Arrays.copyOf(head, head.length + first);
    System.arraycopy(body, 0, start, head.length, first);
    out.write(start);
    for (int from = first; from < body.length; from += WRITE_BYTES_MAX) {
      out.write(body, from, Math.min(WRITE_BYTES_MAX, body.length - from));
    }
  }

  /// Whether the last exchange has left the connection ready for another one.
  boolean isReusable() {
    return written && reader.isReusable();
  }

  /// Whether the server has closed the connection, or sent anything, while it was idle. A request
  /// on such a connection would fail with an unknown outcome.
  boolean isStale() {
    try {
      channel.configureBlocking(false);
      int bytes = channel.read(probe.clear());
      channel.configureBlocking(true);
      return bytes != 0;
    } catch (IOException e) {
      return true;
    }
  }

  void close() {
    close(channel);
  }

  static void close(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      System.getLogger(Connection.class.getPackageName())
          .log(System.Logger.Level.DEBUG, "cannot close a connection", e);
    }
  }
}
