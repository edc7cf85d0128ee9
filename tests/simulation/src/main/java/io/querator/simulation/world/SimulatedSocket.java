package io.querator.simulation.world;

import io.querator.simulation.kernel.Machine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketImpl;
import java.net.SocketOption;
import java.util.Arrays;

/// Adapts a [SocketEnd] to `java.net`. No port is really opened, and all hosts are the same one.
public final class SimulatedSocket extends SocketImpl {
  private static final InetAddress HOST = InetAddress.getLoopbackAddress();
  private static int lastPort = 10_000;

  private SocketEnd end = new SocketEnd(Machine.current());
  private int timeoutMillis;

  /// Makes all sockets of this JVM simulated ones.
  @SuppressWarnings("deprecation") // No other way reaches the sockets that libraries create.
  public static void install() throws IOException {
    Socket.setSocketImplFactory(SimulatedSocket::new);
    ServerSocket.setSocketFactory(SimulatedSocket::new);
  }

  static int freePort() {
    return ++lastPort;
  }

  boolean isReadable() {
    return end.isReadable();
  }

  @Override
  protected void bind(InetAddress host, int wanted) throws BindException {
    if (SocketEnd.isListenedOn(wanted)) {
      throw new BindException("Address already in use");
    }
    address = HOST;
    localport = wanted == 0 ? freePort() : wanted;
  }

  @Override
  protected void listen(int backlog) {
    end.listen(localport);
  }

  @Override
  protected void accept(SocketImpl fresh) throws IOException {
    SimulatedSocket accepted = (SimulatedSocket) fresh;
    accepted.end = end.accept(timeoutMillis);
    accepted.address = HOST;
    accepted.localport = localport;
  }

  @Override
  protected void connect(SocketAddress to, int millis) throws IOException {
    address = HOST;
    port = ((InetSocketAddress) to).getPort();
    end.connect(port, millis);
  }

  @Override
  protected void connect(String host, int to) throws IOException {
    connect(HOST, to);
  }

  @Override
  protected void connect(InetAddress host, int to) throws IOException {
    connect(new InetSocketAddress(host, to), 0);
  }

  @Override
  protected InputStream getInputStream() {
    return new InputStream() {
      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        return end.read(bytes, offset, length, timeoutMillis);
      }

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }
    };
  }

  @Override
  protected OutputStream getOutputStream() {
    return new OutputStream() {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        end.write(Arrays.copyOfRange(bytes, offset, offset + length));
      }

      @Override
      public void write(int one) throws IOException {
        end.write(new byte[] {(byte) one});
      }
    };
  }

  @Override
  protected int available() {
    return end.available();
  }

  @Override
  protected void shutdownInput() {
    end.shutdownInput();
  }

  @Override
  protected void shutdownOutput() {
    end.shutdownOutput();
  }

  @Override
  protected void close() {
    end.close();
  }

  @Override
  public void setOption(int option, Object value) {
    if (option == SO_TIMEOUT) {
      timeoutMillis = (Integer) value;
    } else if (option == SO_LINGER) {
      end.resetsOnClose = value.equals(0);
    }
  }

  @Override
  protected <T> void setOption(SocketOption<T> option, T value) {}

  @Override
  public Object getOption(int option) {
    return switch (option) {
      case SO_BINDADDR -> HOST;
      case SO_TIMEOUT -> timeoutMillis;
      default -> 0;
    };
  }

  @Override
  protected void create(boolean stream) {}

  @Override
  protected void sendUrgentData(int data) {
    throw notSimulated();
  }

  static UnsupportedOperationException notSimulated() {
    return new UnsupportedOperationException("the simulated sockets lack this method");
  }
}
