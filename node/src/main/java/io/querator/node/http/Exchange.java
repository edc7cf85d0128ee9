package io.querator.node.http;

import io.helidon.http.Header;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Method;
import io.helidon.http.ServerRequestHeaders;
import io.helidon.http.Status;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.ServerConnectionException;
import io.helidon.webserver.http.RoutingRequest;
import io.helidon.webserver.http.RoutingResponse;
import io.querator.access.Rights;
import io.querator.api.CallAccess;
import io.querator.api.Caller;
import io.querator.api.Forwarded;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.TraceParent;
import io.querator.api.codec.Encoded;
import io.querator.api.codec.Writable;
import io.querator.client.BodyLimit;
import io.querator.client.Permission;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.node.http.transport.Connection;
import io.querator.node.http.transport.ConnectionPhase;
import io.querator.node.http.transport.ReadAhead;
import io.querator.node.http.transport.ResponseStream;
import io.querator.node.memory.RequestMemory;
import io.querator.node.memory.ServerMemory;
import io.querator.node.peer.PeerClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One request on its connection. Owned by the thread of the connection.
public final class Exchange implements RequestHeaders, AutoCloseable {
  /// An unread body up to this size is read and discarded, so that the connection can be reused.
  private static final long DISCARDED_BYTES_MAX = 64 * 1024;

  static final HeaderName TRACE_PARENT = HeaderNames.create(TraceParent.NAME);
  private static final HeaderName FORWARDED_TRACE = HeaderNames.create(PeerClient.TRACE_HEADER);
  private static final HeaderName IDEMPOTENCY_KEY = HeaderNames.create("Idempotency-Key");

  private final Connection connection;
  private final RoutingRequest request;
  private final RoutingResponse response;
  private final ServerRequestHeaders headers;
  private final Instant arrival;
  private final DateHeader date;
  private final RequestMemory memory;
  private final Duration writeTimeout;
  private final BooleanSupplier draining;
  private final RequestHead head;
  private Caller caller = Caller.ANYONE;
  private @Nullable CallAccess access;
  private @Nullable OutputStream stream;
  private ReadAhead.@Nullable Watch watch;

  /// Whether a success response has been sent completely.
  private boolean succeeded;

  private boolean close;

  /// @param memory reserves the memory for the request and response bodies
  /// @param draining whether connections are to be closed
  /// @throws io.helidon.http.RequestException if the headers are invalid or ambiguous
  Exchange(
      Connection connection,
      RoutingRequest request,
      RoutingResponse response,
      Instant arrival,
      DateHeader date,
      RequestMemory memory,
      Duration writeTimeout,
      BooleanSupplier draining) {
    this.connection = connection;
    this.request = request;
    this.response = response;
    this.headers = request.headers();
    this.arrival = arrival;
    this.date = date;
    this.memory = memory;
    this.writeTimeout = writeTimeout;
    this.draining = draining;
    this.head =
        RequestHead.of(
            request.prologue().uriPath().rawPath(), headers, connection.requestReader().http10());
    connection.endHead(head.bodyBytes() != 0);
  }

  Connection connection() {
    return connection;
  }

  /// Whether the request has no body.
  boolean isEmpty() {
    return head.bodyBytes() == 0;
  }

  boolean has(Method method) {
    return request.prologue().method().equals(method);
  }

  String method() {
    return request.prologue().method().text();
  }

  @Override
  public String path() {
    return head.path();
  }

  /// The query string as it was sent, without the `?`, or empty.
  String query() {
    return request.prologue().query().rawValue();
  }

  boolean isEncrypted() {
    return connection.isSecure();
  }

  /// The client's port.
  int port() {
    return connection.remotePeer().port();
  }

  /// Returns the host that the request is addressed to, or null if it names none.
  @Nullable Authority host() {
    return head.host();
  }

  /// Returns the remote address of the connection.
  @Nullable InetAddress address() {
    return connection.remotePeer().address() instanceof InetSocketAddress from
        ? from.getAddress()
        : null;
  }

  @Nullable String header(HeaderName name) {
    return headers.contains(name) ? HeaderText.of(headers.get(name).get()) : null;
  }

  @Override
  public Optional<String> value(String name) {
    return Optional.ofNullable(header(HeaderNames.create(name)));
  }

  /// Returns all values of a header joined with commas, or null if it is missing.
  @Nullable String list(HeaderName name) {
    return headers.contains(name) ? String.join(",", headers(name)) : null;
  }

  List<String> headers(HeaderName name) {
    List<String> values = new ArrayList<>(rawHeaders(name));
    values.replaceAll(HeaderText::of);
    return values;
  }

  /// Returns all values of a header as they were sent, with one character for each byte.
  List<String> rawHeaders(HeaderName name) {
    return headers.contains(name) ? headers.all(name, List::of) : List.of();
  }

  /// The first value of each header, by its lower-case name.
  Map<String, String> allHeaders() {
    Map<String, String> all = new HashMap<>();
    headers.forEach(
        header -> all.put(header.headerName().lowerCase(), HeaderText.of(header.get())));
    return all;
  }

  /// @throws ReplyException with 401 if a required client certificate is missing or untrusted
  void checkCertificate() {
    if (!connection.isCertified()) {
      throw new ReplyException(
          ReplyCode.UNAUTHORIZED, RefusalCode.NO_CERTIFICATE, "client certificate is required");
    }
  }

  Caller caller() {
    return caller;
  }

  void caller(Caller who) {
    caller = who;
    memory.caller(who);
  }

  /// Returns the access that the requested page requires, or null if it needs no permission.
  @Nullable CallAccess access() {
    return access;
  }

  void access(CallAccess asked) {
    access = asked;
  }

  RequestMemory memory() {
    return memory;
  }

  ReadAhead.Watch watch() {
    ReadAhead.Watch watching = connection.watch();
    watch = watching;
    return watching;
  }

  void endWatch() {
    if (watch != null) {
      watch.end();
    }
  }

  /// Ends the exchange, and notifies the handler if no success response was sent.
  @Override
  public void close() {
    if (watch != null && !succeeded) {
      watch.unanswered();
    }
  }

  /// Builds a call's context from the request headers.
  RequestContext context() {
    String spanParent = headerOrEmpty(TRACE_PARENT);
    return RequestContext.of(caller, arrival)
        .withMemory(memory.call())
        .withIdempotencyKey(header(IDEMPOTENCY_KEY))
        .withTrace(
            spanParent, caller.forwarded() == null ? spanParent : headerOrEmpty(FORWARDED_TRACE))
        .withOrigin(address(), forwardedFor());
  }

  /// The client's address according to proxies, or empty.
  String forwardedFor() {
    return Objects.requireNonNullElse(list(HeaderNames.X_FORWARDED_FOR), "");
  }

  private String headerOrEmpty(HeaderName name) {
    return Objects.requireNonNullElse(header(name), "");
  }

  /// Returns what a call uses to read its body once it has been admitted. The body of a stranger is
  /// read right now, so that a stranger who stalls takes no place among the running calls. A
  /// refusal of that body is thrown by the result, which keeps the order of errors.
  Supplier<Body> expectBody(BodyLimit limit) {
    if (!isStranger(caller)) {
      return () -> readBody(limit);
    }
    try {
      Body body = readBodyOfStranger(limit);
      return () -> body;
    } catch (ReplyException e) {
      return () -> {
        throw e;
      };
    }
  }

  /// Whether a caller lacks a required API key, and may neither produce nor lease without one.
  static boolean isStranger(Caller who) {
    return lacksKey(who)
        && !who.rights().maySomewhere(Permission.QUEUE_PRODUCE, "")
        && !who.rights().maySomewhere(Permission.QUEUE_LEASE, "");
  }

  /// Like [#readBody], but the body counts as an unfinished head until it is complete. It then does
  /// not wait for the pool, because closing the connection would not free a waiting body.
  Body readBodyOfStranger(BodyLimit limit) {
    BodyReader reader = bodyReader(limit);
    Body body = connection.chargeAsHead(() -> reader.readUnreserved(head));
    memory.neverWait();
    memory.reserveBody(body.length());
    connection.endRequest();
    return body;
  }

  private BodyReader bodyReader(BodyLimit limit) {
    if (head.bodyBytes() > limit.bytes()) {
      throw Body.tooLarge(limit); // Refuse before `100 Continue` is sent.
    }
    InputStream in = request.content().inputStream();
    return new BodyReader(in, connection.requestReader(), limit, memory);
  }

  /// Reads the body, and moves the connection to [ConnectionPhase#HANDLING].
  Body readBody(BodyLimit limit) {
    Body body = bodyReader(limit).read(head);
    Forwarded forwarded = caller.forwarded();
    if (forwarded != null && !forwarded.isOf(body.bytes(), body.length())) {
      throw new ReplyException(ReplyCode.UNAUTHORIZED, "the body is not the one that was signed");
    }
    connection.endRequest();
    return body;
  }

  /// Sends the answer and leaves the connection ready for the next request.
  ///
  /// @throws CloseConnectionException if the connection must be closed after this response
  void send(Answer answer) {
    begin(answer.status(), answer.contentType());
    answer.headers().forEach(response::header);
    try {
      write(answer.body());
    } catch (IOException | UncheckedIOException e) {
      throw new ServerConnectionException("failed to send an answer", e);
    }
    succeeded = answer.status().code() == Status.OK_200.code();
    end();
  }

  private void write(Writable body) throws IOException {
    boolean headOnly = has(Method.HEAD);
    if (!headOnly
        && body instanceof Encoded small
        && small.length() <= RequestMemory.SMALL_RESPONSE_BYTES) {
      response.send(small.buffer(), 0, small.length());
      return;
    }
    response.header(HeaderNames.CONTENT_LENGTH, Integer.toString(body.length()));
    if (headOnly) {
      response.send(new byte[0], 0, 0);
    } else {
      body.writeTo(responseStream());
      response.commit();
    }
  }

  private OutputStream responseStream() {
    return new ResponseStream(response.outputStream(), writeTimeout, memory::isContended);
  }

  /// Starts a success response of unknown length. [#endStream] finishes it.
  OutputStream stream(BodyFormat accepted) {
    if (stream == null) {
      begin(Status.OK_200, accepted.header());
      stream = connection.requestReader().http10() ? new Gathered() : responseStream();
    }
    return stream;
  }

  boolean streaming() {
    return stream != null;
  }

  /// @throws CloseConnectionException if the connection must be closed after this response
  void endStream() {
    if (stream instanceof Gathered gathered) {
      response.send(gathered.all.toByteArray());
    } else {
      response.commit();
    }
    succeeded = true;
    end();
  }

  private void begin(Status status, Header contentType) {
    if (status.family() == Status.Family.SUCCESSFUL && has(Method.POST) && !lacksKey(caller)) {
      connection.establish();
    }
    close = mustClose() || draining.getAsBoolean() || wantsClose();
    response.status(status);
    response.header(date.now());
    response.header(contentType);
    response.header(HeaderValues.X_CONTENT_TYPE_OPTIONS_NOSNIFF);
    if (close) {
      response.header(HeaderValues.CONNECTION_CLOSE);
    }
  }

  /// Whether the node wants API keys, and the caller has none. Some calls succeed even so.
  private static boolean lacksKey(Caller who) {
    Rights rights = who.rights();
    return who.enforced() && rights.key() == null && !rights.equals(Rights.UNLIMITED);
  }

  private void end() {
    if (close) {
      throw request.content().consumed()
          ? new CloseConnectionException("the client or the server wants to close")
          : connection.closeUnread();
    }
    discardBody();
    connection.expectRequest();
  }

  /// Whether the connection must be closed because the unread body cannot be discarded cheaply.
  private boolean mustClose() {
    if (request.content().consumed()) {
      return false;
    }
    boolean withheld = headers.containsToken(HeaderValues.EXPECT_100);
    return withheld || head.bodyBytes() < 0 || head.bodyBytes() > DISCARDED_BYTES_MAX;
  }

  /// Throws away what was not read of the body.
  private void discardBody() {
    if (!request.content().consumed()) {
      connection.requestReader().allowBody((int) DISCARDED_BYTES_MAX, null);
      connection.enter(ConnectionPhase.RECEIVING);
      request.content().consume();
    }
  }

  /// Whether the request requires closing the connection (RFC 9112 sections 6.1 and 9.3).
  private boolean wantsClose() {
    String options = list(HeaderNames.CONNECTION);
    boolean http10 = connection.requestReader().http10();
    if (options == null) {
      return http10;
    }
    String lower = options.toLowerCase(Locale.ROOT);
    return lower.contains("close")
        || http10 && (!lower.contains("keep-alive") || head.bodyBytes() < 0);
  }

  /// Buffers a whole response, within the memory limit, because HTTP/1.0 has no chunked encoding.
  private final class Gathered extends OutputStream {
    private final ByteArrayOutputStream all = new ByteArrayOutputStream();

    @Override
    public void write(int b) {
      memory.reserveDecoded(ServerMemory.COPIES);
      all.write(b);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      memory.reserveDecoded((long) ServerMemory.COPIES * length);
      all.write(bytes, offset, length);
    }
  }
}
