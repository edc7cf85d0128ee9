package io.querator.node.peer;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.InvalidProtocolBufferException;
import io.querator.api.Forwarded;
import io.querator.api.RequestBody;
import io.querator.client.Outcome;
import io.querator.client.ReplyCode;
import io.querator.client.message.Reply;
import io.querator.cluster.NodeId;
import io.querator.cluster.link.ControlPlane;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerException.Kind;
import io.querator.cluster.link.PeerLink;
import io.querator.node.http.Body;
import io.querator.node.http.Frame;
import io.querator.node.peer.FramedConnection.Response;
import io.querator.node.peer.FramedConnection.Upgrade;
import io.querator.node.peer.FramedConnections.Target;
import io.querator.node.peer.FramedConnections.Timeouts;
import io.querator.node.peer.PeerConnections.Exchange;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Sends requests to other nodes. Thread-safe. Each call blocks the calling thread.
public final class PeerClient implements PeerLink, AutoCloseable {
  /// The path prefix of messages between nodes.
  public static final String MESSAGES = "/peer/";

  /// Carries the `traceparent` of a forwarded call, because proxies may set the standard header.
  public static final String TRACE_HEADER = "Querator-Trace";

  private static final String PROTOBUF = "application/protobuf";

  /// Previous release: without this parameter, its nodes leave fields out of their answers.
  private static final String ACCEPT = PROTOBUF + ";fields=all";

  private static final String BINARY = "application/octet-stream";

  /// The maximum number of messages in flight to one node.
  private static final int MESSAGES_MAX = 1_000;

  /// The maximum number of forwarded calls in flight, of which half may go to one node. It is twice
  /// the default of `http.calls-max`.
  public static final int CALLS_MAX = 16_000;

  /// One eighth of the connections for calls may carry frames.
  private static final int CALLS_PER_FRAMED = 8;

  private static final byte[] NO_BODY = {};

  private final NodeId own;
  private final byte[] secret;
  private final InstantSource clock;
  private final Function<NodeId, Optional<String>> addresses;

  /// The clock offset in milliseconds of each node that has rejected one of our timestamps.
  private final Map<NodeId, Long> ahead = new ConcurrentHashMap<>();

  private final Map<String, LongAdder> sent = new ConcurrentHashMap<>();

  private final ScheduledExecutorService watchdog =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("peer-watchdog").factory());

  private final PeerNames names = new PeerNames(InetAddress::getByName);

  /// Messages have their own connections, so that they never wait behind forwarded calls.
  private final Lane messages;

  private final Lane calls;

  /// For the [ControlPlane] alone. The other node serves these connections on platform threads.
  private final Lane control;

  /// The connections for one kind of request.
  private record Lane(FramedConnections frames, PeerConnections http) {
    void close() {
      frames.close();
      http.close();
    }
  }

  /// Creates a client without TLS.
  public PeerClient(
      NodeId own,
      byte[] secret,
      InstantSource clock,
      Function<NodeId, Optional<String>> addresses,
      int callsMax) {
    this(own, secret, clock, addresses, callsMax, null);
  }

  /// @param secret the cluster secret
  /// @param addresses returns a node's `host:port`, or empty if it is unknown
  /// @param callsMax the maximum number of forwarded calls in flight, at least 1. Each uses its own
  ///   connection, and a node that hangs can hold at most half of them
  /// @param tls supplies the TLS context for each new connection; null disables TLS
  public PeerClient(
      NodeId own,
      byte[] secret,
      InstantSource clock,
      Function<NodeId, Optional<String>> addresses,
      int callsMax,
      @Nullable Supplier<SSLContext> tls) {
    this.own = requireNonNull(own, "own");
    this.secret = secret.clone();
    this.clock = requireNonNull(clock, "clock");
    this.addresses = requireNonNull(addresses, "addresses");
    int toOne = Math.max(1, callsMax / 2);
    int framed = callsMax / CALLS_PER_FRAMED;
    calls =
        new Lane(
            frames(framed, Timeouts.CALLS, Frame.PATH, tls),
            http(toOne - framed, callsMax - framed, tls));
    messages =
        new Lane(
            frames(MESSAGES_MAX, Timeouts.MESSAGES, Frame.PATH, tls),
            http(MESSAGES_MAX, Integer.MAX_VALUE, tls));
    control =
        new Lane(
            frames(MESSAGES_MAX, Timeouts.MESSAGES, Frame.URGENT_PATH, tls),
            http(MESSAGES_MAX, Integer.MAX_VALUE, tls));
  }

  private PeerConnections http(int toOne, int toAll, @Nullable Supplier<SSLContext> tls) {
    return new PeerConnections(toOne, toAll, PeerConnections.TRUSTED, names, watchdog, tls);
  }

  private FramedConnections frames(
      int toAll, Timeouts timeouts, String path, @Nullable Supplier<SSLContext> tls) {
    FramedConnections frames =
        new FramedConnections(toAll, timeouts, names, tls, to -> upgrade(to, path));
    PeerConnections.every(watchdog, PeerConnections.IDLE_LOOK, frames::expire);
    return frames;
  }

  private Upgrade upgrade(NodeId to, String path) {
    Outgoing empty = new Outgoing(path, NO_BODY, 0, BINARY, "", ClientHeaders.NONE);
    String signed = signature(to, empty, Map.of(), Duration.ZERO);
    return new Upgrade(path, signed, nonce -> Signature.ofFrames(signed, nonce, secret));
  }

  /// A client's call that is forwarded to another node.
  ///
  /// @param partition the key of the target partition, or empty if there is none
  public record ForwardedCall(
      String path, RequestBody body, String partition, ClientHeaders headers) {}

  /// The header values that are forwarded with a client's request.
  ///
  /// @param idempotencyKey empty if the client sent none
  /// @param traceParent the trace context to store with the items, or empty. Nodes below feature
  ///   level 3 reject it
  /// @param span the `traceparent` of this node's span for the call, or empty. It is neither stored
  ///   nor signed, so nodes of all versions accept it
  /// @param caller the caller's name for the audit log, or empty if the call is not audited
  public record ClientHeaders(
      String idempotencyKey, String traceParent, String span, String caller) {
    public static final ClientHeaders NONE = new ClientHeaders("", "", "", "");
  }

  /// A success or error response in protobuf. Its body must be closed.
  public record ForwardedAnswer(ReplyCode code, InputStream body) implements AutoCloseable {
    @Override
    public void close() {
      try {
        body.close();
      } catch (IOException e) {
        throw new UncheckedIOException("closing an answer", e);
      }
    }
  }

  private record Outgoing(
      String path,
      byte[] bytes,
      int length,
      String contentType,
      String partition,
      ClientHeaders headers) {
    Frame frame(Duration timeout) {
      return new Frame(
          timeout.toMillis(),
          path,
          contentType,
          ACCEPT,
          partition,
          headers.idempotencyKey(),
          headers.traceParent(),
          headers.span(),
          headers.caller(),
          new Body(bytes, length));
    }
  }

  @Override
  public byte[] call(NodeId to, String subject, byte[] message, Duration timeout) {
    return call(to, subject, message, timeout, ResponseMemory.NONE);
  }

  @Override
  public byte[] call(
      NodeId to, String subject, byte[] message, Duration timeout, LongConsumer reserve) {
    Outgoing outgoing =
        new Outgoing(MESSAGES + subject, message, message.length, BINARY, "", ClientHeaders.NONE);
    Response response =
        send(ControlPlane.includes(subject) ? control : messages, to, outgoing, timeout, reserve);
    if (response.status() == ReplyCode.OK.code()) {
      return response.body();
    }
    throw refused(to, response.status(), response.body());
  }

  private static PeerException refused(NodeId by, int status, byte[] body) {
    try {
      Reply reply = Reply.parseFrom(body);
      return new PeerException(kind(reply), by + ": " + reply.getMessage(), null);
    } catch (InvalidProtocolBufferException e) {
      return new PeerException(Kind.UNKNOWN, by + " answers " + status, e);
    }
  }

  private static Kind kind(Reply reply) {
    if (reply.getCode() == ReplyCode.NOT_IMPLEMENTED.code()) {
      return Kind.NOT_UNDERSTOOD;
    }
    boolean unknown = Outcome.UNKNOWN.text().equals(reply.getDetailsOrDefault(Outcome.DETAIL, ""));
    boolean internal = reply.getCode() == ReplyCode.INTERNAL_SERVICE_ERROR.code();
    return unknown || internal ? Kind.UNKNOWN : Kind.NOT_EXECUTED;
  }

  /// Forwards a call with its body unchanged, and waits for the whole response.
  ///
  /// @param reserve gets the length of the answer before it is read
  /// @throws PeerException if no answer came
  public ForwardedAnswer forward(
      NodeId to, ForwardedCall call, Duration timeout, LongConsumer reserve) {
    Response response = send(calls, to, outgoing(call), timeout, reserve);
    return new ForwardedAnswer(code(response.status()), new ByteArrayInputStream(response.body()));
  }

  /// Like [#forward], but streams a response that may be large. The timeout includes reading it.
  ///
  /// @throws PeerException if no answer came
  public ForwardedAnswer forwardStreaming(NodeId to, ForwardedCall call, Duration timeout) {
    count(call.path());
    Exchange exchange = post(calls.http(), to, outgoing(call), timeout);
    return new ForwardedAnswer(code(exchange.status()), exchange.stream());
  }

  private static Outgoing outgoing(ForwardedCall call) {
    RequestBody body = call.body();
    String contentType = body.contentType();
    return new Outgoing(
        call.path(),
        body.bytes(),
        body.length(),
        contentType == null ? "application/json" : contentType,
        call.partition(),
        call.headers());
  }

  private static ReplyCode code(int status) {
    return ReplyCode.of(status).orElse(ReplyCode.INTERNAL_SERVICE_ERROR);
  }

  private void count(String path) {
    sent.computeIfAbsent(path, _ -> new LongAdder()).increment();
  }

  /// Sends a request as a frame if that is possible, and otherwise by HTTP.
  private Response send(
      Lane by, NodeId to, Outgoing outgoing, Duration timeout, LongConsumer reserve) {
    long end = System.nanoTime() + timeout.toNanos();
    count(outgoing.path());
    Response response =
        by.frames().send(new Target(to, address(to)), outgoing.frame(timeout), reserve);
    if (response != null) {
      return response;
    }
    try (Exchange exchange =
        post(by.http(), to, outgoing, Duration.ofNanos(end - System.nanoTime()))) {
      reserve.accept(exchange.length());
      return new Response(exchange.status(), exchange.whole());
    }
  }

  private Exchange post(PeerConnections by, NodeId to, Outgoing outgoing, Duration timeout) {
    long end = System.nanoTime() + timeout.toNanos();
    Exchange first = postOnce(by, to, outgoing, timeout);
    if (first.status() != ReplyCode.UNAUTHORIZED.code()) {
      return first;
    }
    if (!learnClock(to, first)) {
      throw unknownTo(to);
    }
    Exchange second = postOnce(by, to, outgoing, Duration.ofNanos(end - System.nanoTime()));
    if (second.status() != ReplyCode.UNAUTHORIZED.code()) {
      return second;
    }
    second.close();
    throw unknownTo(to);
  }

  private static PeerException unknownTo(NodeId node) {
    return new PeerException(
        Kind.NOT_EXECUTED, node + " does not know us; do the secrets differ?", null);
  }

  /// Records the other node's clock offset. Returns false if the refusal had another cause.
  private boolean learnClock(NodeId to, Exchange refusal) {
    try (refusal) {
      String theirs =
          Reply.parseFrom(refusal.whole()).getDetailsOrDefault(PeerAuthenticator.CLOCK, "");
      if (theirs.isEmpty()) {
        return false;
      }
      ahead.put(to, Long.parseLong(theirs) - clock.millis());
      return true;
    } catch (PeerException | InvalidProtocolBufferException | NumberFormatException e) {
      return false;
    }
  }

  private String address(NodeId node) {
    return addresses
        .apply(node)
        .orElseThrow(() -> new PeerException(Kind.NOT_EXECUTED, "no address of " + node, null));
  }

  private String signature(
      NodeId to, Outgoing outgoing, Map<String, String> headers, Duration timeout) {
    return new Signature(
            outgoing.path(),
            own.value(),
            to.value(),
            clock.millis() + ahead.getOrDefault(to, 0L),
            outgoing.partition(),
            timeout.toMillis(),
            Forwarded.digest(outgoing.bytes(), outgoing.length()),
            Signature.about(name -> Optional.ofNullable(headers.get(name))))
        .signed(secret);
  }

  private Exchange postOnce(PeerConnections by, NodeId to, Outgoing outgoing, Duration timeout) {
    Map<String, String> headers = headers(outgoing);
    String signed = signature(to, outgoing, headers, timeout);
    headers.put(Signature.HEADER, signed);
    if (!outgoing.headers().caller().isEmpty()) {
      headers.put(
          CallerHeader.NAME, CallerHeader.signed(outgoing.headers().caller(), signed, secret));
    }
    return by.post(
        to, address(to), outgoing.path(), headers, outgoing.bytes(), outgoing.length(), timeout);
  }

  private static Map<String, String> headers(Outgoing outgoing) {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("Content-Type", outgoing.contentType());
    headers.put("Accept", ACCEPT);
    if (!outgoing.headers().idempotencyKey().isEmpty()) {
      headers.put("Idempotency-Key", outgoing.headers().idempotencyKey());
    }
    if (!outgoing.headers().traceParent().isEmpty()) {
      headers.put(TRACE_HEADER, outgoing.headers().traceParent());
    }
    if (!outgoing.headers().span().isEmpty()) {
      headers.put("traceparent", outgoing.headers().span());
    }
    return headers;
  }

  /// Returns a live view of the number of requests that were sent, by path.
  public Map<String, ? extends Number> sent() {
    return Collections.unmodifiableMap(sent);
  }

  @Override
  public void close() {
    messages.close();
    calls.close();
    control.close();
    watchdog.shutdownNow();
  }
}
