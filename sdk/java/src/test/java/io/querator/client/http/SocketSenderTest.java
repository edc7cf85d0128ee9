package io.querator.client.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What the built-in client guarantees beyond [HttpSenderTest], which also covers the JDK's client.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SocketSenderTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final String OK = "HTTP/1.1 200 OK|Content-Length: 2||ok";

  @AutoClose private final RawServer server = new RawServer();
  @AutoClose private final HttpSender sender = new HttpSender(LONG, null, null);

  @AutoClose("shutdownNow")
  private final ExecutorService callers = Executors.newCachedThreadPool();

  SocketSenderTest() throws IOException {}

  private Future<Response> post(int bytes) {
    Request request = Request.to(server.uri(), Map.of(), new byte[bytes], 10);
    return callers.submit(() -> sender.send(request, new Exchange(LONG)));
  }

  @Test
  void doesNotTakeSurplusBytesForTheNextResponse() throws Exception {
    Future<Response> first = post(0);
    server.accept().answer(OK + "HTTP/1.1 200 OK|Content-Length: 2||no");
    assertThat(first.get().body()).asString().isEqualTo("ok");

    Future<Response> second = post(0);
    server.accept().answer(OK);

    assertThat(second.get().body()).asString().isEqualTo("ok");
  }

  @Test
  void readsTheRefusalOfABodyThatTheServerHasNotRead() throws Exception {
    Future<Response> response = post(32 << 20);

    server.accept().answer("HTTP/1.1 413 Too Large|Content-Length: 0||").socket().close();

    assertThat(response.get().status()).isEqualTo(413);
  }

  @ParameterizedTest
  @CsvSource({
    "'', HTTP/1.1 103 Early Hints||",
    "HTTP/1.1 200 OK|A: b|, ' folded|'",
    "HTTP/1.1 200 OK|Transfer-Encoding: chunked||1;, extension"
  })
  void givesUpOnAnEndlessHead(String beginning, String repeated) throws Exception {
    Future<Response> response = post(0);
    RawServer.Peer peer = server.accept().answer(beginning);

    assertThatIOException()
        .isThrownBy(() -> {
          while (true) {
            peer.write(repeated.repeat(1000));
          }
        });

    assertThatThrownBy(response::get).hasMessageContaining("over 262144 header bytes");
  }

  /// The first one is the alert of a TLS server.
  @ParameterizedTest
  @ValueSource(strings = {"\25\3\3\0\2\2P", "SSH-2.0-OpenSSH|"})
  void pointsToTheSchemeAndThePortAfterAnotherProtocol(String wire) throws Exception {
    Future<Response> response = post(0);

    server.accept().answer(wire).socket().close();

    assertThatThrownBy(response::get).hasMessageEndingWith("check the scheme and the port");
  }

  @Test
  void sendsNothingFromAnInterruptedThread() {
    Request request = Request.to(server.uri(), Map.of(), new byte[0], 10);
    Exchange exchange = new Exchange(LONG);
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> sender.send(request, exchange))
        .isInstanceOf(InterruptedException.class);
    assertThat(exchange.wasSent()).isFalse();
  }
}
