package io.querator.storage.alarm;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates sockets that are closed when a read times out, so the read fails as on a broken
/// connection. They use [Alarms], because a socket timeout would make every read a timed wait.
///
/// Drivers instantiate this class by name. PostgreSQL's driver passes the timeout to the
/// constructor. MariaDB's driver calls `setSoTimeout` instead, once for the login and once for
/// later reads.
public final class LimitedSockets extends SocketFactory {
  private static final Logger log = LoggerFactory.getLogger(LimitedSockets.class);

  /// Means that each socket takes its timeout from [Socket#setSoTimeout].
  private static final long AS_SET = -1;

  private final long silentNanos;

  public LimitedSockets() {
    silentNanos = AS_SET;
  }

  /// @param silentSeconds the read timeout, or 0 for none
  public LimitedSockets(String silentSeconds) {
    silentNanos = TimeUnit.SECONDS.toNanos(Long.parseLong(silentSeconds));
  }

  @Override
  public Socket createSocket() {
    if (silentNanos == AS_SET) {
      return new TimeoutSocket();
    }
    return silentNanos == 0 ? new Socket() : new LimitedSocket(silentNanos);
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return connected(new InetSocketAddress(host, port), null);
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return connected(new InetSocketAddress(host, port), null);
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress localHost, int localPort)
      throws IOException {
    return connected(
        new InetSocketAddress(host, port), new InetSocketAddress(localHost, localPort));
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort)
      throws IOException {
    return connected(
        new InetSocketAddress(host, port), new InetSocketAddress(localHost, localPort));
  }

  private Socket connected(InetSocketAddress to, @Nullable InetSocketAddress from)
      throws IOException {
    Socket socket = createSocket();
    try {
      if (from != null) {
        socket.bind(from);
      }
      socket.connect(to);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private static class LimitedSocket extends Socket {
    /// The read timeout, or 0 for none.
    volatile long silentNanos;

    LimitedSocket(long silentNanos) {
      this.silentNanos = silentNanos;
    }

    @Override
    public InputStream getInputStream() throws IOException {
      return new FilterInputStream(super.getInputStream()) {
        @Override
        public int read() throws IOException {
          byte[] one = new byte[1];
          return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
          long nanos = silentNanos;
          if (nanos == 0) {
            return in.read(bytes, offset, length);
          }
          Alarm limit = Alarms.set(LimitedSocket.this::giveUp, nanos);
          try {
            return in.read(bytes, offset, length);
          } finally {
            Alarms.cancel(limit);
          }
        }
      };
    }

    private void giveUp() {
      try {
        close();
      } catch (IOException e) {
        log.atDebug().setCause(e).log("failed to close a silent connection");
      }
    }
  }

  private static final class TimeoutSocket extends LimitedSocket {
    TimeoutSocket() {
      super(0);
    }

    @Override
    public void setSoTimeout(int millis) {
      silentNanos = TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Override
    public int getSoTimeout() {
      return (int) TimeUnit.NANOSECONDS.toMillis(silentNanos);
    }
  }
}
