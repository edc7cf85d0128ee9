package io.querator.client.http;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/// Reads the responses of one connection, as RFC 9112 frames them. Owned by the thread that is
/// using the connection.
///
/// For each response, call [#readHead], and then either [#readBody] or [#streamBody].
public final class ResponseReader {
  private static final int BUFFER_BYTES = 16 * 1024;

  /// The limit for the status line and headers together, and for each chunk header or trailer.
  private static final int HEAD_BYTES_MAX = 256 * 1024;

  private final InputStream in;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private int position;
  private int limit;
  private int headBytesLeft;
  private int status;
  private Map<String, String> headers = Map.of();
  private boolean keepAlive;
  private Rest rest = Rest.NOTHING;

  /// The unread bytes of the current chunk, or of a body that has a `Content-Length`.
  private long bytesLeft;

  /// What the body consists of after [#bytesLeft].
  private enum Rest {
    NOTHING,
    FIRST_CHUNK,
    NEXT_CHUNK,
    ALL_UNTIL_CLOSED
  }

  public ResponseReader(InputStream in) {
    this.in = in;
  }

  /// Whether the last response was read to its end, and another request may follow it.
  public boolean isReusable() {
    return keepAlive && rest == Rest.NOTHING && bytesLeft == 0 && position == limit;
  }

  Response read(long bodyBytesMax) throws IOException {
    readHead();
    return readBody(bodyBytesMax);
  }

  /// Reads the status line and the headers of the next final response.
  ///
  /// @return the status
  public int readHead() throws IOException {
    keepAlive = false;
    headBytesLeft = HEAD_BYTES_MAX;
    String statusLine;
    do {
      statusLine = line();
      status = status(statusLine);
      headers = headers();
    } while (status < 200);
    findFraming();
    keepAlive =
        statusLine.startsWith("HTTP/1.1")
            && !headers.getOrDefault("connection", "").toLowerCase(Locale.ROOT).contains("close");
    return status;
  }

  private void findFraming() throws ProtocolException {
    String coding = headers.get("transfer-encoding");
    String length = headers.get("content-length");
    rest = Rest.NOTHING;
    bytesLeft = 0;
    if (status == 204 || status == 304) {
      return;
    }
    if (coding != null) {
      if (!coding.equalsIgnoreCase("chunked")) {
        throw new ProtocolException("the response has a transfer encoding other than chunked");
      }
      rest = Rest.FIRST_CHUNK;
    } else if (length != null) {
      bytesLeft = number(length, 10);
    } else {
      rest = Rest.ALL_UNTIL_CLOSED;
    }
  }

  /// Reads the body, or its first `bytesMax` bytes.
  public Response readBody(long bytesMax) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    while (hasBody() && body.size() < bytesMax) {
      int count = take(bytesMax - body.size());
      body.write(buffer, position - count, count);
    }
    return new Response(status, headers, body.toByteArray(), hasBody());
  }

  /// Returns the body as it arrives. The stream throws an exception if the body is cut off.
  public InputStream streamBody() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
      }

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        if (length == 0) {
          return 0;
        }
        if (!hasBody()) {
          return -1;
        }
        int count = take(length);
        System.arraycopy(buffer, position - count, into, offset, count);
        return count;
      }
    };
  }

  private static int status(String line) throws ProtocolException {
    boolean framed =
        line.startsWith("HTTP/1.")
            && line.length() >= 12
            && line.charAt(8) == ' '
            && (line.length() == 12 || line.charAt(12) == ' ');
    if (!framed) {
      throw notHttp();
    }
    return (int) number(line.substring(9, 12), 10);
  }

  private static ProtocolException notHttp() {
    return new ProtocolException("the response is not HTTP/1.1; check the scheme and the port");
  }

  private Map<String, String> headers() throws IOException {
    Map<String, String> fields = new HashMap<>();
    for (String line = line(); !line.isEmpty(); line = line()) {
      int colon = line.indexOf(':');
      // A line that begins with white space continues a header, and none that is used here.
      if (colon > 0 && line.charAt(0) > ' ') {
        fields.merge(
            line.substring(0, colon).toLowerCase(Locale.ROOT),
            line.substring(colon + 1).strip(),
            (first, next) -> first.equals(next) ? first : first + ", " + next);
      }
    }
    return fields;
  }

  /// Returns whether the body has further bytes. It may have to wait to find out.
  private boolean hasBody() throws IOException {
    if (bytesLeft == 0) {
      bytesLeft =
          switch (rest) {
            case NOTHING -> 0;
            case FIRST_CHUNK, NEXT_CHUNK -> beginChunk();
            case ALL_UNTIL_CLOSED -> fill() ? limit - position : 0;
          };
    }
    return bytesLeft > 0;
  }

  /// Returns the size of the next chunk, or 0 at the end of the body.
  private long beginChunk() throws IOException {
    headBytesLeft = HEAD_BYTES_MAX;
    if (rest == Rest.NEXT_CHUNK && !line().isEmpty()) {
      throw new ProtocolException("a chunk of the response is longer than it declares");
    }
    long size = number(line().split(";", 2)[0].strip(), 16);
    if (size == 0) {
      headers(); // Discards the trailer.
    }
    rest = size == 0 ? Rest.NOTHING : Rest.NEXT_CHUNK;
    return size;
  }

  private static long number(String text, int radix) throws ProtocolException {
    try {
      if (!text.isEmpty() && Character.digit(text.charAt(0), radix) >= 0) {
        return Long.parseLong(text, radix);
      }
    } catch (NumberFormatException e) {
      throw (ProtocolException) invalidNumber().initCause(e);
    }
    throw invalidNumber();
  }

  private static ProtocolException invalidNumber() {
    return new ProtocolException("the response has an invalid status or length");
  }

  /// Consumes bytes of the body, which are then in the buffer just before `position`.
  ///
  /// @return how many, at least one
  private int take(long bytesMax) throws IOException {
    require();
    int count = (int) Math.min(Math.min(bytesMax, bytesLeft), limit - position);
    position += count;
    bytesLeft -= count;
    return count;
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder(64);
    while (true) {
      require();
      char c = (char) (buffer[position++] & 0xFF);
      if (--headBytesLeft < 0) {
        throw new ProtocolException("the response has over " + HEAD_BYTES_MAX + " header bytes");
      } else if (c == '\n') {
        return line.toString();
      } else if (c < '\t') {
        // A TLS alert has such bytes, and no line end to wait for.
        throw notHttp();
      } else if (c != '\r') {
        line.append(c);
      }
    }
  }

  private void require() throws IOException {
    if (!fill()) {
      throw new EOFException("the connection was closed before the whole response had arrived");
    }
  }

  /// Waits until at least one byte has arrived, without consuming it.
  ///
  /// @return false at the end of the stream
  public boolean fill() throws IOException {
    if (position == limit) {
      limit = Math.max(0, in.read(buffer));
      position = 0;
    }
    return position < limit;
  }
}
