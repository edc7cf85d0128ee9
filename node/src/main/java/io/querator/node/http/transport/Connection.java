package io.querator.node.http.transport;

import io.helidon.common.buffers.DataReader;
import io.helidon.common.buffers.DataWriter;
import io.helidon.common.socket.HelidonSocket;
import io.helidon.common.socket.PeerInfo;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.ListenerContext;
import io.helidon.webserver.ProxyProtocolData;
import io.helidon.webserver.Router;
import io.helidon.webserver.ServerConnectionException;
import io.querator.node.http.Tls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Wraps a Helidon connection with a reader and a writer that enforce size limits and timeouts.
///
/// Used only by the connection's thread, except that others may read the phase and the charge, and
/// close the connection.
public final class Connection implements ConnectionContext {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  private final ConnectionContext context;
  private final Router router;
  private final ConnectionWatchdog watchdog;
  private final HeadCharge charge;
  private final @Nullable TlsRecords records;
  private final @Nullable TlsChannel tls;
  private final ReadAhead readAhead;
  private final RequestReader reader;
  private final SlicedWriter writer;
  private int lastPieceBytes;
  private boolean unread;

  private volatile Stay stay;
  private volatile boolean upgraded;

  /// @param tls null disables TLS
  Connection(
      ConnectionContext context, Router router, ConnectionWatchdog watchdog, @Nullable Tls tls) {
    this.context = context;
    this.router = router;
    this.watchdog = watchdog;
    charge =
        new HeadCharge(watchdog.budget(), () -> watchdog.evict(this), watchdog::tick, tls != null);
    records = tls == null ? null : new TlsRecords(charge::addTlsRecord);
    this.tls = tls == null ? null : new TlsChannel(context.serverSocket(), this::readWire, tls);
    readAhead = new ReadAhead(this::readSocket);
    reader = new RequestReader(this);
    writer = new SlicedWriter(this.tls == null ? context.dataWriter() : this.tls, this);
    stay = new Stay(ConnectionPhase.IDLE, watchdog.tick());
  }

  /// Performs the TLS handshake, if TLS is enabled.
  ///
  /// @return false if the handshake failed, which makes the connection unusable
  boolean open() {
    if (tls == null) {
      return true;
    }
    enter(ConnectionPhase.RECEIVING);
    try {
      tls.open();
      enter(ConnectionPhase.IDLE);
      return true;
    } catch (IOException | UncheckedIOException e) {
      LOG.atDebug()
          .addKeyValue("connection", childSocketId())
          .setCause(e)
          .log("TLS handshake failed");
      return false;
    }
  }

  /// Sends TLS `close_notify`. A connection without TLS only needs to be closed.
  void end() {
    if (tls != null) {
      enter(ConnectionPhase.SENDING);
      try {
        tls.end();
      } catch (IOException | UncheckedIOException e) {
        LOG.atDebug()
            .addKeyValue("connection", childSocketId())
            .setCause(e)
            .log("TLS shutdown failed");
      }
    }
  }

  /// Whether the client presented a trusted certificate, or does not need one.
  public boolean isCertified() {
    return tls == null || tls.isCertified();
  }

  public RequestReader requestReader() {
    return reader;
  }

  public ReadAhead.Watch watch() {
    return readAhead.watch();
  }

  /// Whether the next write must find out if the client is still reading. That is the case if the
  /// client has closed its sending side, or may have done so unnoticed while the process was
  /// paused.
  boolean mayBeGone() {
    return readAhead.hasEnded() || (readAhead.takeAwaited() && watchdog.isCatchingUp());
  }

  /// Notes that the connection has left HTTP. Helidon treats it as a request that never ends.
  public void markUpgraded() {
    upgraded = true;
    charge.establish();
    charge.endRequest();
  }

  boolean isUpgraded() {
    return upgraded;
  }

  HeadCharge charge() {
    return charge;
  }

  /// Notes that the head of the current request has arrived.
  public void endHead(boolean hasBody) {
    if (hasBody) {
      charge.endHead();
    } else {
      charge.endRequest();
    }
  }

  /// Runs `bodyReader`, and charges the [HeadBudget] for its bytes like for an unfinished head.
  public <T> T chargeAsHead(Supplier<T> bodyReader) {
    charge.resumeHead();
    try {
      return bodyReader.get();
    } finally {
      charge.endHead();
    }
  }

  /// Notes that the body has arrived too, and moves on to [ConnectionPhase#HANDLING].
  public void endRequest() {
    charge.endRequest();
    enter(ConnectionPhase.HANDLING);
  }

  /// Notes that a call has succeeded. From now on, the [HeadBudget] leaves this connection alone
  /// while it is idle.
  public void establish() {
    charge.establish();
  }

  public void enter(ConnectionPhase phase) {
    stay = new Stay(phase, watchdog.tick());
  }

  /// Runs a wait that is not the client's fault, and therefore does not count against its time.
  public void untimed(Runnable wait) {
    Stay before = stay;
    long start = watchdog.tick();
    charge.beforeReading(); // A request that waits for memory for its body still holds its head.
    enter(ConnectionPhase.HANDLING);
    try {
      wait.run();
    } finally {
      stay = new Stay(before.phase(), before.since() + watchdog.tick() - start);
    }
  }

  ConnectionPhase phase() {
    return stay.phase();
  }

  /// Returns the current phase and the time at which it began.
  Stay stay() {
    return stay;
  }

  /// Prepares for the next request, after the previous one has been fully read and answered.
  public void expectRequest() {
    reader.expectRequest();
    charge.expectRequest(lastPieceBytes, reader.available() > 0);
    enter(ConnectionPhase.IDLE);
  }

  /// Marks the connection to be closed after [#linger], because a request was not fully read.
  public CloseConnectionException closeUnread() {
    unread = true;
    return new CloseConnectionException("request answered before it was read to its end");
  }

  boolean unread() {
    return unread;
  }

  /// Discards input until the client disconnects or goes quiet, or the linger timeout expires.
  ///
  /// Closing at once would reset the connection, and the client might never see the answer.
  void linger() {
    reader.allowBody(0, null);
    charge.endHead();
    long end = watchdog.lingerUntil();
    do {
      enter(ConnectionPhase.LINGERING);
    } while (next() != null && watchdog.tick() < end);
  }

  /// Closes the socket immediately. Any thread may call this.
  void abort() {
    try {
      context.serverSocket().close();
    } catch (UncheckedIOException e) {
      LOG.atDebug().setCause(e).log("failed to close a connection");
    }
  }

  /// Blocks for the next bytes of HTTP; null at the end of the stream.
  byte @Nullable [] next() {
    if (phase() == ConnectionPhase.IDLE && reader.available() > 0) {
      enter(ConnectionPhase.RECEIVING);
    }
    charge.beforeReading(); // The thread that reads ahead may be waiting already.
    try {
      byte[] bytes = readAhead.next();
      if (phase() == ConnectionPhase.IDLE) {
        enter(ConnectionPhase.RECEIVING);
      }
      if (bytes != null) {
        lastPieceBytes = bytes.length;
        reader.received(bytes.length);
      }
      return bytes;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      abort();
      return null;
    }
  }

  private byte @Nullable [] readSocket() {
    try {
      return tls == null ? readWire() : tls.read();
    } catch (UncheckedIOException e) {
      throw new ServerConnectionException("failed to read from the client", e);
    }
  }

  /// Blocks for the next bytes from the network, which may be encrypted.
  private byte @Nullable [] readWire() {
    charge.beforeReading();
    byte[] piece = context.serverSocket().get();
    if (piece != null) {
      charge.addPiece(piece.length);
      if (records != null) {
        records.scan(piece);
      }
    }
    return piece;
  }

  @Override
  public DataReader dataReader() {
    return reader;
  }

  @Override
  public DataWriter dataWriter() {
    return writer;
  }

  @Override
  public Router router() {
    return router;
  }

  @Override
  public ListenerContext listenerContext() {
    return context.listenerContext();
  }

  @Override
  public ExecutorService executor() {
    return context.executor();
  }

  @Override
  public Optional<ProxyProtocolData> proxyProtocolData() {
    return context.proxyProtocolData();
  }

  @Override
  public HelidonSocket serverSocket() {
    return context.serverSocket();
  }

  @Override
  public PeerInfo remotePeer() {
    return context.remotePeer();
  }

  @Override
  public PeerInfo localPeer() {
    return context.localPeer();
  }

  @Override
  public boolean isSecure() {
    return tls != null;
  }

  @Override
  public String socketId() {
    return context.socketId();
  }

  @Override
  public String childSocketId() {
    return context.childSocketId();
  }

  /// @param since the watchdog tick at which the phase began
  record Stay(ConnectionPhase phase, long since) {}
}
