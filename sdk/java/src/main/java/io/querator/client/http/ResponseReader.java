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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the responses of one connection, as RFC 9112 frames them. Owned by the thread that is
/// using the connection.
final class ResponseReader {
  private static final int BUFFER_BYTES = 16 * 1024;

  private final InputStream in;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private int position;
  private int limit;
  private int headBytesMax;
  private int headBytesLeft;
  private @Nullable Supplier<Response> unfinished;
  private boolean reusable;
  private long bytesRead;

  record Head(String statusLine, int status, Map<String, String> headers) {}

  ResponseReader(InputStream in) {
    this.in = in;
  }

  /// Whether another request may follow the response that was read last.
  boolean isReusable() {
    return reusable && position == limit;
  }

  /// How many bytes the server has sent on this connection.
  long bytesRead() {
    return bytesRead;
  }

  /// After a [#read] that has failed within the body, or at headers that were malformed, cut off or
  /// too long, returns what had arrived. Otherwise null.
  @Nullable Response unfinished() {
    return unfinished == null ? null : unfinished.get();
  }

  /// @param headBytesMax the limit for the status line and headers together, and for each chunk
  ///   header or trailer
  Response read(int headBytesMax, long bodyBytesMax) throws IOException {
    reusable = false;
    return body(head(headBytesMax), bodyBytesMax);
  }

  private Response body(Head head, long bodyBytesMax) throws IOException {
    int status = head.status();
    Map<String, String> headers = head.headers();
    boolean keepAlive =
        head.statusLine().startsWith("HTTP/1.1")
            && !headers.getOrDefault("connection", "").toLowerCase(Locale.ROOT).contains("close");
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    unfinished = () -> new Response(status, headers, body.toByteArray(), true);
    String coding = headers.get("transfer-encoding");
    String length = headers.get("content-length");
    boolean whole;
    if (status == 204 || status == 304) {
      whole = true;
    } else if (coding != null) {
      whole = chunks(coding, body, bodyBytesMax);
    } else if (length != null) {
      whole = copy(number(length, 10), body, bodyBytesMax);
    } else {
      whole = copyUntilClosed(body, bodyBytesMax);
      keepAlive = false;
    }
    unfinished = null;
    reusable = keepAlive && whole;
    return new Response(status, headers, body.toByteArray(), !whole);
  }

  /// Reads the head of the response to a `CONNECT`, which has no body if it is a success.
  Head readHead() throws IOException {
    return head(BUFFER_BYTES);
  }

  /// Returns as much of the body after [#readHead] as arrives before a failure or a timeout.
  byte[] readBeginning(Head head, int bytesMax) {
    try {
      return body(head, bytesMax).body();
    } catch (IOException e) {
      return Objects.requireNonNull(unfinished()).body();
    }
  }

  /// Skips the interim responses.
  private Head head(int bytesMax) throws IOException {
    headBytesMax = bytesMax;
    headBytesLeft = bytesMax;
    while (true) {
      String statusLine = line();
      int status = status(statusLine);
      Map<String, String> headers = new HashMap<>();
      try {
        readHeaders(headers);
      } catch (ProtocolException | EOFException e) {
        unfinished = status < 200 ? null : () -> new Response(status, headers, new byte[0], true);
        throw e;
      }
      if (status >= 200) {
        return new Head(statusLine, status, headers);
      }
    }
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

  private void readHeaders(Map<String, String> headers) throws IOException {
    for (String line = line(); !line.isEmpty(); line = line()) {
      int colon = line.indexOf(':');
      // A line that begins with white space continues a header, and none that is used here.
      if (colon > 0 && line.charAt(0) > ' ') {
        headers.merge(
            line.substring(0, colon).toLowerCase(Locale.ROOT),
            line.substring(colon + 1).strip(),
            (first, next) -> first.equals(next) ? first : first + ", " + next);
      }
    }
  }

  private boolean chunks(String coding, ByteArrayOutputStream body, long bytesMax)
      throws IOException {
    if (!coding.equalsIgnoreCase("chunked")) {
      throw new ProtocolException("the response has a transfer encoding other than chunked");
    }
    while (true) {
      headBytesLeft = headBytesMax;
      long size = number(line().split(";", 2)[0].strip(), 16);
      if (size == 0) {
        readHeaders(new HashMap<>());
        return true;
      }
      if (!copy(size, body, bytesMax)) {
        return false;
      }
      if (!line().isEmpty()) {
        throw new ProtocolException("a chunk of the response is longer than it declares");
      }
    }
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

  /// @return false if the body has reached `bytesMax` before all `bytes` were copied
  private boolean copy(long bytes, ByteArrayOutputStream body, long bytesMax) throws IOException {
    long room = bytesMax - body.size();
    for (long left = Math.min(bytes, room); left > 0; ) {
      require();
      left -= move(left, body);
    }
    return bytes <= room;
  }

  private boolean copyUntilClosed(ByteArrayOutputStream body, long bytesMax) throws IOException {
    while (fill()) {
      if (body.size() == bytesMax) {
        return false;
      }
      move(bytesMax - body.size(), body);
    }
    return true;
  }

  private int move(long bytesMax, ByteArrayOutputStream body) {
    int count = (int) Math.min(bytesMax, limit - position);
    body.write(buffer, position, count);
    position += count;
    return count;
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder(64);
    while (true) {
      require();
      char c = (char) (buffer[position++] & 0xFF);
      if (--headBytesLeft < 0) {
        throw new ProtocolException("the response has over " + headBytesMax + " header bytes");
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

  /// @return false at the end of the stream
  private boolean fill() throws IOException {
    if (position == limit) {
      position = 0;
      limit = Math.max(0, in.read(buffer));
      bytesRead += limit;
    }
    return position < limit;
  }
}
