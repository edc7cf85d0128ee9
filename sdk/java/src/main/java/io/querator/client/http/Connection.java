package io.querator.client.http;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.SSLSessionContext;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.MessageConstraintException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.impl.io.DefaultHttpResponseParser;
import org.apache.hc.core5.http.impl.io.HttpRequestExecutor;
import org.apache.hc.core5.http.io.SessionInputBuffer;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.http.protocol.HttpCoreContext;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.CharArrayBuffer;
import org.jspecify.annotations.Nullable;

/// One HTTP/1.1 connection. One thread uses it at a time, and any thread may close it.
///
/// It is built on a blocking [SocketChannel], because an interrupt ends a read on a channel but not
/// on a plain socket.
final class Connection extends DefaultBHttpClientConnection {
  /// [BoundedSocket] limits the length of the lines.
  private static final Http1Config LIMITS =
      Http1Config.custom().setMaxHeaderCount(200).setMaxLineLength(Integer.MAX_VALUE).build();

  private static final HttpRequestExecutor EXECUTOR = new HttpRequestExecutor();
  private static final int READ_BYTES_MAX = 16 * 1024;

  private final SocketChannel channel;
  private final BoundedSocket socket;
  private final @Nullable SSLSessionContext sessions;
  private final @Nullable HttpProxy forwarder;
  private final Parser parser;
  private final ByteBuffer probe = ByteBuffer.allocate(1);
  private @Nullable Response unfinished;
  private boolean reusable;

  /// Shows the two things that HttpCore keeps to itself: the status of a response whose headers are
  /// broken, and whether bytes are left over after a response.
  private static final class Parser extends DefaultHttpResponseParser {
    private @Nullable SessionInputBuffer buffer;
    private @Nullable ClassicHttpResponse head;

    Parser() {
      super(LIMITS);
    }

    @Override
    public ClassicHttpResponse parse(SessionInputBuffer from, InputStream in)
        throws IOException, HttpException {
      buffer = from;
      return super.parse(from, in);
    }

    @Override
    protected ClassicHttpResponse createMessage(CharArrayBuffer line)
        throws IOException, HttpException {
      head = super.createMessage(line);
      return head;
    }
  }

  /// @param socket the socket of `channel`, or TLS on top of it
  /// @param sessions identifies the certificates that TLS was set up with; null without TLS
  /// @param forwarder the proxy that gets the requests without a tunnel, or null
  Connection(
      SocketChannel channel,
      BoundedSocket socket,
      @Nullable SSLSessionContext sessions,
      @Nullable HttpProxy forwarder)
      throws IOException {
    Parser own = new Parser();
    super(LIMITS, null, null, null, null, null, _ -> own);
    this.parser = own;
    this.channel = channel;
    this.socket = socket;
    this.sessions = sessions;
    this.forwarder = forwarder;
    bind(socket);
  }

  @Nullable SSLSessionContext sessions() {
    return sessions;
  }

  /// How many bytes the server has sent so far.
  long bytesRead() {
    return socket.bytesRead();
  }

  Response exchange(Request request) throws IOException {
    byte[] body = request.body();
    ClassicHttpRequest message =
        message(
            body == null ? "GET" : "POST",
            forwarder == null ? request.target() : request.url(),
            request.origin().authority());
    if (forwarder != null) {
      forwarder.authorize(message);
    }
    if (body != null) {
      message.addHeader("Content-Length", body.length);
      message.setEntity(new ByteArrayEntity(body, null));
    }
    request.headers().forEach(message::addHeader);
    ClassicHttpResponse head = send(message);
    Response response = read(head, request.responseBytesMax());
    reusable =
        !response.truncated()
            && socket.writeFailure() == null
            && (parser.buffer == null || parser.buffer.length() == 0)
            && EXECUTOR.keepAlive(message, head, this, HttpCoreContext.create());
    return response;
  }

  /// @param target is sent exactly as it is
  static ClassicHttpRequest message(String method, String target, String host) {
    ClassicHttpRequest message = new BasicClassicHttpRequest(method, null, null, target);
    message.addHeader("Host", host);
    return message;
  }

  /// Sends a request, and reads the status and the headers of its final response.
  ClassicHttpResponse send(ClassicHttpRequest message) throws IOException {
    reusable = false;
    unfinished = null;
    socket.expectHead();
    long bytesBefore = socket.bytesRead();
    try {
      return EXECUTOR.execute(message, this, HttpCoreContext.create());
    } catch (EOFException | MessageConstraintException e) {
      keepStatus();
      // A TLS alert, for example, ends without a line break.
      throw parser.head == null && socket.bytesRead() > bytesBefore ? notHttp(e) : e;
    } catch (HttpException | IllegalArgumentException e) {
      keepStatus();
      throw notHttp(e);
    } finally {
      parser.head = null;
    }
  }

  /// HttpCore's message quotes the response, which may come from any service and hold secrets.
  private static IOException notHttp(Exception cause) {
    IOException failure =
        new ProtocolException("the response is not HTTP/1.1; check the scheme and the port");
    failure.initCause(cause);
    return failure;
  }

  private void keepStatus() {
    if (parser.head != null && parser.head.getCode() >= 200) {
      unfinished = response(parser.head, new byte[0], true);
    }
  }

  /// Reads the body after [#send].
  Response read(ClassicHttpResponse head, long bytesMax) throws IOException {
    HttpEntity entity = head.getEntity();
    if (entity == null) {
      return response(head, new byte[0], false);
    }
    long length = entity.getContentLength();
    byte[] piece = new byte[length < 0 ? READ_BYTES_MAX : Math.clamp(length, 1, READ_BYTES_MAX)];
    ByteArrayOutputStream body = new ByteArrayOutputStream(piece.length);
    try {
      // Closing this stream would read it to its end, however long it is.
      InputStream in = entity.getContent();
      for (long room = bytesMax; room > 0 || (room == 0 && length <= bytesMax); ) {
        socket.expectBody();
        int bytes = in.read(piece);
        if (bytes < 0) {
          return response(head, body.toByteArray(), false);
        }
        body.write(piece, 0, (int) Math.min(bytes, room));
        room -= bytes;
      }
      return response(head, body.toByteArray(), true);
    } catch (IOException e) {
      unfinished = response(head, body.toByteArray(), true);
      throw e;
    }
  }

  private static Response response(ClassicHttpResponse head, byte[] body, boolean truncated) {
    Map<String, String> headers = new HashMap<>();
    for (Header header : head.getHeaders()) {
      headers.merge(
          header.getName().toLowerCase(Locale.ROOT),
          header.getValue(),
          (first, next) -> first.equals(next) ? first : first + ", " + next);
    }
    return new Response(head.getCode(), headers, body, truncated);
  }

  /// After a failure within the body, or at headers that were malformed, cut off or too long,
  /// returns what had arrived. Otherwise null.
  @Nullable Response unfinished() {
    return unfinished;
  }

  /// Whether the last exchange has left the connection ready for another one.
  boolean isReusable() {
    return reusable;
  }

  /// Whether the server has closed the connection, or sent anything, while it was idle. A request
  /// on such a connection would fail with an unknown outcome. HttpCore's own check waits for a
  /// millisecond, which is too long to do before every request.
  @Override
  public boolean isStale() {
    try {
      channel.configureBlocking(false);
      int bytes = channel.read(probe.clear());
      channel.configureBlocking(true);
      return bytes != 0;
    } catch (IOException e) {
      return true;
    }
  }

  /// Closes the channel, which never blocks. Closing the TLS socket would wait for a writer.
  @Override
  public void close() {
    close(channel);
  }

  @Override
  public void close(CloseMode mode) {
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
