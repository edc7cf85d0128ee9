package io.querator.storage.alarm;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.Test;

final class LimitedSocketsTest {
  @Test
  void givesUpOnASilentServer() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket client = new LimitedSockets("1").createSocket("localhost", server.getLocalPort());
        Socket accepted = server.accept()) {
      accepted.getOutputStream().write("hello".getBytes(US_ASCII));

      assertThat(client.getInputStream().readNBytes(5)).asString(US_ASCII).isEqualTo("hello");
      assertThatThrownBy(() -> client.getInputStream().read()).isInstanceOf(SocketException.class);
      assertThat(client.isClosed()).isTrue();
    }
  }

  @Test
  void takesATimeoutAsItsLimit() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket client = new LimitedSockets().createSocket("localhost", server.getLocalPort());
        Socket accepted = server.accept()) {
      accepted.getOutputStream().write("hello".getBytes(US_ASCII));

      assertThat(client.getInputStream().readNBytes(5)).asString(US_ASCII).isEqualTo("hello");
      client.setSoTimeout(100);
      assertThat(client.getSoTimeout()).isEqualTo(100);
      assertThatThrownBy(() -> client.getInputStream().read())
          .isInstanceOf(SocketException.class)
          .isNotInstanceOf(SocketTimeoutException.class);
      assertThat(client.isClosed()).isTrue();
    }
  }
}
