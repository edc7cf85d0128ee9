package io.querator.node.http.transport;

import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataReader;
import io.helidon.common.buffers.LazyString;
import io.helidon.http.DirectHandler;
import io.helidon.http.RequestException;
import io.helidon.webserver.CloseConnectionException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Reads requests from a connection, and enforces limits that Helidon lacks.
///
/// Helidon buffers a whole body chunk before it can be checked, and accepts any number of fields, a
/// chunk-size line of any length and any two bytes after a chunk. It treats a disconnect in the
/// middle of a request as an internal error. It rejects trailer fields, and it does not support
/// HTTP/1.0, which load balancers still use. Used only by the connection's thread.
///
/// The overridden methods depend on the order in which Helidon calls them, so run `FramingIT` after
/// upgrading Helidon.
public final class RequestReader extends DataReader {
  private static final int FIELDS_MAX = 500;
  private static final int CHUNK_LINE_BYTES_MAX = 256;
  private static final int TRAILER_BYTES_MAX = 16 * 1024;
  private static final int CHUNK_BLOCK_BYTES = 8 * 1024;
  private static final int CRLF_BYTES = 2;

  private final Connection connection;
  private boolean atRequestLine = true;
  private boolean http10;
  private int fields;
  private boolean atChunkData;
  private boolean afterLastChunk;
  private int bodyAllowance;
  private @Nullable IntConsumer arrivals;

  @SuppressWarnings("removal") // Helidon's factory method cannot create a subclass
  RequestReader(Connection connection) {
    super(connection::next);
    this.connection = connection;
  }

  /// Resets the reader for the next request.
  void expectRequest() {
    atRequestLine = true;
    http10 = false;
    fields = 0;
    atChunkData = false;
    afterLastChunk = false;
    bodyAllowance = 0;
    arrivals = null;
  }

  /// Prepares to read a body, and limits a single read to `bytes`.
  ///
  /// @param listener gets the size of each piece that arrives, and may block or throw
  public void allowBody(int bytes, @Nullable IntConsumer listener) {
    bodyAllowance = bytes;
    arrivals = listener;
  }

  /// Whether the current request uses HTTP/1.0.
  public boolean http10() {
    return http10;
  }

  /// Reports newly received bytes to the listener of [#allowBody].
  ///
  /// @throws ReplyException if there is no memory left for the body
  void received(int bytes) {
    if (arrivals != null) {
      arrivals.accept(bytes);
    }
  }

  /// @throws CloseConnectionException if the client has disconnected
  @Override
  public void pullData() {
    try {
      super.pullData();
    } catch (InsufficientDataAvailableException e) {
      throw new CloseConnectionException("the client has closed the connection", e);
    }
  }

  /// Ignores one empty line before the request line, which some clients send after a body (RFC 9112
  /// section 2.2).
  @Override
  public int findNewLine(int max) {
    if (atRequestLine && super.startsWithNewLine()) {
      skip(CRLF_BYTES);
      connection.expectRequest();
    }
    return super.findNewLine(max);
  }

  /// Rewrites HTTP/1.0 to HTTP/1.1 in the request line, which is the first thing that Helidon reads
  /// with this method. Callers handle the differences by checking [#http10].
  @Override
  public byte[] readBytes(int length) {
    byte[] bytes = super.readBytes(length);
    if (atRequestLine) {
      atRequestLine = false;
      HttpSyntax.checkRequestLine(bytes);
      http10 = endsWithHttp10(bytes);
      if (http10) {
        bytes[length - 1] = '1';
      }
    }
    return bytes;
  }

  /// Counts the header fields, because Helidon calls this method once before each of them.
  @Override
  public boolean startsWithNewLine() {
    if (super.startsWithNewLine()) {
      return true;
    }
    if (++fields > FIELDS_MAX) {
      throw badRequest("a request may have at most " + FIELDS_MAX + " header fields");
    }
    if (lookup() == ':') {
      throw badRequest("a header field must have the form name: value");
    }
    connection.charge().addField();
    return false;
  }

  /// Reads a header value with one character for each byte, which is what Helidon's validation
  /// expects. The value is a copy, so it does not keep the piece in which it arrived.
  @Override
  public LazyString readLazyString(Charset charset, int length) {
    return new LazyString(super.readBytes(length), StandardCharsets.ISO_8859_1);
  }

  /// The size of a chunk, without its extensions (RFC 9112 section 7.1.1), or the end of a body.
  @Override
  public String readLine() {
    if (afterLastChunk) {
      afterLastChunk = false;
      skipTrailers();
      return "";
    }
    String line = line(CHUNK_LINE_BYTES_MAX - 1);
    if (line == null) {
      throw badRequest("the line with the size of a chunk is too long");
    }
    String size = HttpSyntax.chunkSize(line);
    afterLastChunk = size.chars().allMatch(digit -> digit == '0');
    atChunkData = !afterLastChunk;
    return size;
  }

  /// Discards the trailer fields and the empty line after them (RFC 9112 section 7.1.2). They are
  /// never merged into the headers, because the request was authenticated without them.
  private void skipTrailers() {
    int remaining = TRAILER_BYTES_MAX;
    while (!super.startsWithNewLine()) {
      String field = line(remaining - CRLF_BYTES);
      if (field == null) {
        throw badRequest("the trailer fields exceed " + TRAILER_BYTES_MAX + " bytes");
      }
      HttpSyntax.checkTrailerField(field);
      remaining -= field.length() + CRLF_BYTES;
    }
    skip(CRLF_BYTES);
  }

  /// Consumes a line as it arrives, because searching for its end would keep all its pieces.
  ///
  /// @return null if the line has more than `bytesMax` bytes before its CRLF
  private @Nullable String line(int bytesMax) {
    StringBuilder line = new StringBuilder();
    while (!super.startsWithNewLine()) {
      if (line.length() >= bytesMax) {
        return null;
      }
      byte next = read();
      if (next == '\r' || next == '\n') {
        throw badRequest("each line of a chunked body must end with CRLF");
      }
      line.append((char) Byte.toUnsignedInt(next));
    }
    skip(CRLF_BYTES);
    return line.toString();
  }

  /// Reads a chunk, or a part of the body that is already buffered.
  ///
  /// @throws BodyTooLargeException if it is more than the call allows
  @Override
  public BufferData readBuffer(int length) {
    if (length > bodyAllowance) {
      throw new BodyTooLargeException();
    }
    return atChunkData ? readChunk(length) : super.readBuffer(length);
  }

  /// Copies a chunk into blocks as it arrives, so that it takes about its size in memory, however
  /// small its pieces are. Helidon skips the CRLF afterwards.
  private BufferData readChunk(int length) {
    atChunkData = false;
    List<BufferData> blocks = new ArrayList<>();
    for (int left = length; left > 0; left -= CHUNK_BLOCK_BYTES) {
      blocks.add(BufferData.create(super.readBytes(Math.min(left, CHUNK_BLOCK_BYTES))));
    }
    if (!super.startsWithNewLine()) {
      throw badRequest("a chunk must have the announced size, and end with CRLF");
    }
    return BufferData.create(blocks);
  }

  /// Disables Helidon's hex dump of a malformed request line, which would block for more input.
  @Override
  public String debugDataHex() {
    return "";
  }

  public static RequestException badRequest(String message) {
    return RequestException.builder()
        .type(DirectHandler.EventType.BAD_REQUEST)
        .setKeepAlive(false)
        .message(message)
        .build();
  }

  private static boolean endsWithHttp10(byte[] line) {
    int length = line.length;
    return length > 8
        && line[length - 1] == '0'
        && line[length - 2] == '.'
        && line[length - 3] == '1'
        && line[length - 4] == '/'
        && line[length - 5] == 'P';
  }

  public static final class BodyTooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private BodyTooLargeException() {
      super("a body is larger than its limit", null, false, false);
    }
  }
}
