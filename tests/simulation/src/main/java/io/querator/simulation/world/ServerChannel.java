package io.querator.simulation.world;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.Set;

/// The few methods of a server socket channel that Helidon uses.
public final class ServerChannel extends ServerSocketChannel {
  private final ServerSocket socket = new ServerSocket();

  private ServerChannel() throws IOException {
    super(SelectorProvider.provider());
  }

  public static ServerSocketChannel open() throws IOException {
    return new ServerChannel();
  }

  @Override
  public ServerSocketChannel bind(SocketAddress local, int backlog) throws IOException {
    socket.bind(local, backlog);
    return this;
  }

  @Override
  public SocketChannel accept() throws IOException {
    try {
      return new ClientChannel(
          socket.accept(),
          () -> {
            throw SimulatedSocket.notSimulated();
          });
    } catch (SocketException closed) {
      throw new AsynchronousCloseException();
    }
  }

  @Override
  public ServerSocket socket() {
    return socket;
  }

  @Override
  public SocketAddress getLocalAddress() {
    return socket.getLocalSocketAddress();
  }

  @Override
  public <T> ServerSocketChannel setOption(SocketOption<T> option, T value) {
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
}
