package io.querator.client.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/// A listening socket whose connections the test reads and writes itself.
final class RawServer implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
  private final List<Socket> accepted = new ArrayList<>();

  record Peer(Socket socket) {
    /// Reads the request line and the headers.
    String head() throws IOException {
      InputStream in = socket.getInputStream();
      StringBuilder head = new StringBuilder();
      while (!head.toString().endsWith("\r\n\r\n")) {
        head.append((char) (in.readNBytes(1)[0] & 0xFF));
      }
      return head.toString();
    }

    /// Reads a request without a body, and writes `response` with CRLF for each `|`.
    Peer answer(String response) throws IOException {
      head();
      return write(response);
    }

    Peer write(String text) throws IOException {
      socket.getOutputStream().write(text.replace("|", "\r\n").getBytes(ISO_8859_1));
      return this;
    }
  }

  RawServer() throws IOException {}

  URI uri() {
    return URI.create("http://127.0.0.1:" + listener.getLocalPort());
  }

  Peer accept() throws IOException {
    accepted.add(listener.accept());
    return new Peer(accepted.getLast());
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : accepted) {
      socket.close();
    }
  }
}
