package io.querator.client.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The socket client behaves like the JDK's client, against a server that the test plays.
@ParameterizedClass
@ValueSource(strings = {"sockets", "jdk"})
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class HttpSenderTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final String OK = "HTTP/1.1 200 OK|Content-Length: 2||ok";

  @AutoClose private final RawServer server = new RawServer();
  private final ExecutorService callers = Executors.newCachedThreadPool();
  private final @Nullable HttpClient supplied;
  private final HttpSender sender;
  private Exchange exchange = new Exchange(LONG);

  HttpSenderTest(String kind) throws IOException {
    supplied =
        kind.equals("jdk")
            ? HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()
            : null;
    sender = new HttpSender(LONG, null, supplied);
  }

  @AfterEach
  void close() {
    sender.close();
    callers.shutdownNow();
    if (supplied != null) {
      supplied.shutdownNow();
    }
  }

  private Future<Response> send(URI url, byte @Nullable [] body, Duration timeout) {
    Exchange own = new Exchange(timeout);
    exchange = own;
    return callers.submit(() -> sender.send(Request.to(url, Map.of("A", "b"), body, 10), own));
  }

  private Future<Response> post() {
    return send(server.uri(), new byte[0], LONG);
  }

  private static String text(Future<Response> response) throws Exception {
    return new String(response.get().body(), UTF_8);
  }

  @Test
  void sendsTheTargetTheHeadersAndALargeBody() throws Exception {
    byte[] body = "0123456".repeat(50_000).getBytes(UTF_8);
    Future<Response> response = send(server.uri().resolve("/ü?x=%20#y"), body, LONG);

    RawServer.Peer peer = server.accept();

    assertThat(peer.head())
        .startsWith("POST /%C3%BC?x=%20 HTTP/1.1\r\n")
        .contains("\nA: b\r", "\nContent-Length: 350000\r", "\nHost: 127.0.0.1:");
    assertThat(peer.socket().getInputStream().readNBytes(body.length)).isEqualTo(body);
    peer.write(OK);
    assertThat(text(response)).isEqualTo("ok");
  }

  @ParameterizedTest
  @CsvSource({
    "HTTP/1.1 200 OK|content-LENGTH:  3 ||abc, 200, abc",
    "HTTP/1.1 404 |Transfer-Encoding: chunked||1;x=y|a|9|bcdefghij|0||, 404, abcdefghij",
    "HTTP/1.1 103 Early Hints|Link: x||HTTP/1.1 200 OK|Content-Length: 1||a, 200, a",
    "HTTP/1.1 204 No Content||, 204, ''"
  })
  void readsAResponseAndReusesItsConnection(String wire, int status, String body) throws Exception {
    Future<Response> first = post();
    RawServer.Peer peer = server.accept().answer(wire);
    assertThat(first.get().status()).isEqualTo(status);
    assertThat(first.get().truncated()).isFalse();
    assertThat(text(first)).isEqualTo(body);

    // The JDK returns a connection to its pool some time after the response.
    if (supplied == null) {
      Future<Response> second = post();
      peer.answer(OK);
      assertThat(text(second)).isEqualTo("ok");
    }
  }

  @Test
  void readsABodyThatEndsWithItsConnection() throws Exception {
    Future<Response> response = post();

    server.accept().answer("HTTP/1.0 200 OK|Retry-After: 7||abc").socket().close();

    assertThat(text(response)).isEqualTo("abc");
    assertThat(response.get().header("retry-after")).isEqualTo("7");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Content-Length: 99999||", "Transfer-Encoding: chunked||b|", "A: b||"})
  void stopsReadingAtTheLimit(String framing) throws Exception {
    Future<Response> response = post();

    server.accept().answer("HTTP/1.1 200 OK|" + framing + "0123456789x|");

    assertThat(text(response)).isEqualTo("0123456789");
    assertThat(response.get().truncated()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SSH-2.0-OpenSSH|",
        "HTTP/1.1 200 OK|Content-Length: 5||abc",
        "HTTP/1.1 200 OK|Content-Length: five||",
        "HTTP/1.1 200 OK|Transfer-Encoding: chunked||3|abc|",
        "HTTP/1.1 000 None||",
        "HTTP/1.1 200 OK|Content-Type: application/protobuf|",
        "HTTP/1.1 200 OK|Content-"
      })
  void failsOnABrokenResponse(String wire) throws Exception {
    Future<Response> response = post();

    server.accept().answer(wire).socket().close();

    assertThatThrownBy(response::get).hasCauseInstanceOf(IOException.class);
    assertThat(exchange.wasSent()).isTrue();
  }

  @Test
  void timesOutWhileTheServerReadsNothing() throws Exception {
    Future<Response> response = send(server.uri(), new byte[32 << 20], Duration.ofMillis(300));

    assertThatThrownBy(response::get).hasCauseInstanceOf(TimeoutException.class);
  }

  @Test
  void closesTheConnectionOfACancelledRequest() throws Exception {
    Future<Response> response = post();
    RawServer.Peer peer = server.accept().answer("HTTP/1.1 200 OK|");

    exchange.cancel();

    assertThatThrownBy(response::get).hasCauseInstanceOf(CancellationException.class);
    try {
      assertThat(peer.socket().getInputStream().read()).isEqualTo(-1);
    } catch (SocketException e) {
      // TCP resets the connection if the client closes it before it has read the status line.
      assertThat(e).hasMessage("Connection reset");
    }
  }

  @Test
  void endsWhenItsPlatformThreadIsInterrupted() throws Exception {
    Future<Response> response = post();
    server.accept().head();

    callers.shutdownNow();

    assertThatThrownBy(response::get).hasCauseInstanceOf(InterruptedException.class);
  }

  @Test
  void knowsThatNothingWasSentWithoutAConnection() throws Exception {
    server.close();

    assertThatThrownBy(post()::get).hasCauseInstanceOf(ConnectException.class);
    assertThat(exchange.wasSent()).isFalse();
  }

  @Test
  void usesTheProxyOfTheJvmAndClosesTheConnectionToIt() throws Exception {
    ProxySelector before = ProxySelector.getDefault();
    ProxySelector.setDefault(
        ProxySelector.of(new InetSocketAddress("127.0.0.1", server.uri().getPort())));
    HttpSender proxied = new HttpSender(LONG, null, null);
    try (RawServer target = new RawServer();
        proxied) {
      Request request = Request.to(target.uri(), Map.of(), null, 10);
      Future<Response> response = callers.submit(() -> proxied.send(request, exchange));

      RawServer.Peer proxy = server.accept();

      assertThat(proxy.head()).startsWith("GET " + target.uri() + "/ HTTP/1.1");
      proxy.write(OK);
      assertThat(text(response)).isEqualTo("ok");

      proxied.close();

      // The pool itself would close the idle connection after 30 seconds.
      proxy.socket().setSoTimeout(20_000);
      assertThat(proxy.socket().getInputStream().read()).isEqualTo(-1);
    } finally {
      ProxySelector.setDefault(before);
    }
  }

  @Test
  void doesNotSendOnAConnectionThatTheServerHasClosed() throws Exception {
    try (HttpSender sockets = new HttpSender(LONG, null, null)) {
      Request request = Request.to(server.uri(), Map.of(), new byte[0], 10);
      for (int i = 0; i < 2; i++) {
        Future<Response> response = callers.submit(() -> sockets.send(request, new Exchange(LONG)));
        RawServer.Peer peer = server.accept().answer(OK);
        assertThat(text(response)).isEqualTo("ok");
        peer.socket().close();
      }
    }
  }

  @Test
  void refusesHeadersThatWouldChangeTheRequest() {
    for (Map<String, String> header :
        List.of(Map.of("A", "b\r\nC: d"), Map.of("A b", "c"), Map.of("HOST", "x"))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> Request.to(server.uri(), header, null, 1));
    }
  }
}
