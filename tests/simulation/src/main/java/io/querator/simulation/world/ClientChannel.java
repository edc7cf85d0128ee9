package io.querator.simulation.world;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// The few methods of a socket channel that Helidon and the Java client use. They transfer their
/// bytes through [#socket].
public final class ClientChannel extends SocketChannel {
  /// The Java client's default timeout for connecting.
  private static final int CONNECT_MILLIS = 2_000;

  private static int count;

  private final int number = ++count;
  private final Socket socket;
  private final BooleanSupplier isReadable;

  ClientChannel(Socket socket, BooleanSupplier isReadable) {
    super(SelectorProvider.provider());
    this.socket = socket;
    this.isReadable = isReadable;
  }

  public static SocketChannel open() throws IOException {
    SimulatedSocket simulated = new SimulatedSocket();
    return new ClientChannel(new Socket(simulated) {}, simulated::isReadable);
  }

  /// Blocks in any mode, because selectors are not simulated. A client thus makes only one attempt.
  @Override
  public boolean connect(SocketAddress remote) throws IOException {
    socket.connect(remote, CONNECT_MILLIS);
    return true;
  }

  @Override
  public boolean finishConnect() {
    return isConnected();
  }

  /// Only tells the client whether an idle connection is stale.
  @Override
  public int read(ByteBuffer to) {
    return isReadable.getAsBoolean() ? -1 : 0;
  }

  /// See [io.querator.simulation.kernel.Identity].
  @Override
  public int hashCode() {
    return number;
  }

  @Override
  public boolean equals(Object other) {
    return this == other;
  }

  @Override
  public Socket socket() {
    return socket;
  }

  @Override
  public boolean isConnected() {
    return socket.isConnected();
  }

  @Override
  public SocketAddress getRemoteAddress() {
    return socket.getRemoteSocketAddress();
  }

  @Override
  public SocketAddress getLocalAddress() {
    return socket.getLocalSocketAddress();
  }

  @Override
  public <T> SocketChannel setOption(SocketOption<T> option, T value) {
    return this;
  }

  @Override
  public Set<SocketOption<?>> supportedOptions() {
    return Set.of();
  }

  @Override
  protected void implCloseSelectableChannel() throws IOException {
    socket.close();
  }

  @Override
  protected void implConfigureBlocking(boolean blocking) {}

  @Override
  public <T> T getOption(SocketOption<T> option) {
    throw SimulatedSocket.notSimulated();
  }

  @Override
  public SocketChannel bind(SocketAddress local) {
    throw SimulatedSocket.notSimulated();
  }

  @Override
  public SocketChannel shutdownInput() {
    throw SimulatedSocket.notSimulated();
  }

  @Override
  public SocketChannel shutdownOutput() {
    throw SimulatedSocket.notSimulated();
  }

  @Override
  public boolean isConnectionPending() {
    throw SimulatedSocket.notSimulated();
  }

  @Override
  public long read(ByteBuffer[] to, int offset, int length) {
    throw SimulatedSocket.notSimulated();
  }

  @Override
  public int write(ByteBuffer from) {
    throw SimulatedSocket.notSimulated();
  }

  @Override
  public long write(ByteBuffer[] from, int offset, int length) {
    throw SimulatedSocket.notSimulated();
  }
}
