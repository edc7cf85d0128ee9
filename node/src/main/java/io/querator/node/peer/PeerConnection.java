package io.querator.node.peer;

import static java.util.Objects.requireNonNull;

import io.querator.client.http.ResponseReader;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One HTTP/1.1 connection to another node. One thread uses it at a time, and any thread may close
/// it.
///
/// Reads and writes have no timeout, because a timed wait of a virtual thread wakes the JDK's timer
/// thread twice. [PeerConnections] closes the connection when the time of a request is over.
final class PeerConnection {
  /// A large body is written in pieces of this size. The rest is not sent once the other node has
  /// responded, for example because the body is too large.
  private static final int PIECE_BYTES = 64 << 10;

  private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

  /// How long the other node may be silent in a TLS handshake.
  private static final int HANDSHAKE_SILENCE_MILLIS = 5_000;

  private static final Logger log = LoggerFactory.getLogger(PeerConnection.class);

  private final InetSocketAddress address;
  private final SocketChannel channel;
  private final ByteBuffer probe = ByteBuffer.allocate(1);

  /// The socket of the channel, or TLS on top of it.
  private Socket socket;

  /// Null until the connection is established.
  private @Nullable ResponseReader reader;

  private boolean sentWhole;

  /// Creates a connection that is not established yet, so that [#close] can end [#connect].
  PeerConnection(InetSocketAddress address) throws IOException {
    this.address = address;
    channel = SocketChannel.open();
    socket = channel.socket();
  }

  InetSocketAddress address() {
    return address;
  }

  /// Host names are not verified. Anyone who has a certificate of the cluster's CA is a node, and
  /// the signature of a request names its sender and its receiver.
  ///
  /// @param tls null for a connection that is not encrypted
  void connect(@Nullable SSLContext tls, String host) throws IOException {
    socket.setTcpNoDelay(true);
    socket.connect(address, CONNECT_TIMEOUT_MILLIS);
    if (tls != null) {
      SSLSocket encrypted =
          (SSLSocket) tls.getSocketFactory().createSocket(socket, host, address.getPort(), true);
      encrypted.setEnabledProtocols(new String[] {"TLSv1.3"});
      encrypted.setSoTimeout(HANDSHAKE_SILENCE_MILLIS);
      encrypted.startHandshake();
      encrypted.setSoTimeout(0);
      socket = encrypted;
    }
    reader = new ResponseReader(socket.getInputStream());
  }

  ResponseReader reader() {
    return requireNonNull(reader, "not connected");
  }

  /// Sends a request whose body is the first `length` bytes of `body`. A small request takes one
  /// write.
  void send(byte[] head, byte[] body, int length) throws IOException {
    sentWhole = false;
    OutputStream out = socket.getOutputStream();
    int first = Math.min(length, PIECE_BYTES);
    byte[] start = Arrays.copyOf(head, head.length + first);
    System.arraycopy(body, 0, start, head.length, first);
    out.write(start);
    for (int from = first; from < length; from += PIECE_BYTES) {
      if (hasResponse()) {
        return;
      }
      out.write(body, from, Math.min(PIECE_BYTES, length - from));
    }
    sentWhole = true;
  }

  private boolean hasResponse() throws IOException {
    if (channel.socket().getInputStream().available() == 0) {
      return false;
    }
    socket.setSoTimeout(1);
    try {
      return reader().fill();
    } catch (SocketTimeoutException e) {
      return false; // The bytes belonged to TLS itself, such as a session ticket.
    } finally {
      socket.setSoTimeout(0);
    }
  }

  /// Whether the last request and its response are complete, and another request may follow.
  boolean isReusable() {
    return sentWhole && reader().isReusable();
  }

  /// Whether the other node has closed the connection, or sent anything, while it was idle. A
  /// request on such a connection would fail with an unknown outcome.
  boolean isStale() {
    try {
      channel.configureBlocking(false);
      boolean silent = channel.read(probe.clear()) == 0;
      channel.configureBlocking(true);
      return !silent;
    } catch (IOException e) {
      return true;
    }
  }

  /// Does not block. It closes the channel directly, because closing TLS would wait for a thread
  /// that is writing.
  void close() {
    try {
      channel.close();
    } catch (IOException e) {
      log.atDebug().setCause(e).log("failed to close a connection to another node");
    }
  }
}
