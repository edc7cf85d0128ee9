package io.querator.connectors.webhook;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.querator.api.push.AllowedAddresses;
import io.querator.api.push.DirectHosts;
import io.querator.cli.trial.TrialCertificates;
import io.querator.client.TlsContent;
import io.querator.client.http.HttpProxy;
import io.querator.client.http.Origin;
import io.querator.client.http.Request;
import io.querator.connectors.webhook.Receivers.Result;
import io.querator.node.TestCertificates;
import io.querator.node.contract.TestProxy;
import io.querator.webhook.WebhookAnswer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Requests to servers that misbehave. Each test starts its servers on the loopback interface, and
/// has its own resolver, so no real name is looked up.
final class ReceiversIT {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final String EMPTY = "Content-Length: 0\r\n\r\n";

  private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final AtomicReference<InetAddress> address = new AtomicReference<>(LOOPBACK);

  private interface Script {
    void respond(OutputStream out) throws IOException;
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable one : opened) {
      one.close();
    }
  }

  private Receivers receivers(@Nullable SSLContext tls) {
    return receivers(tls, null);
  }

  private Receivers receivers(@Nullable SSLContext tls, @Nullable HttpProxy proxy) {
    return receivers(tls, proxy, DirectHosts.NONE);
  }

  private Receivers receivers(
      @Nullable SSLContext tls, @Nullable HttpProxy proxy, DirectHosts direct) {
    Receivers receivers =
        new Receivers(
            AllowedAddresses.parse("127.0.0.1"),
            tls,
            _ -> List.of(requireNonNull(address.get())),
            proxy,
            direct,
            InstantSource.system());
    opened.add(receivers);
    return receivers;
  }

  private int serve(Script script) throws IOException {
    return serve(new ServerSocket(0, 10, LOOPBACK), script);
  }

  private int serve(ServerSocket server, Script script) {
    opened.add(server);
    Thread.startVirtualThread(() -> {
      while (!server.isClosed()) {
        try (Socket socket = server.accept()) {
          opened.add(socket);
          BufferedReader in =
              new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
          while (in.readLine() != null) {
            requests.add(
                in.lines().takeWhile(line -> !line.isEmpty()).collect(Collectors.joining("\n")));
            script.respond(socket.getOutputStream());
          }
        } catch (IOException | UncheckedIOException e) {
          // The sender has hung up, or the test is over.
          continue;
        }
      }
    });
    return server.getLocalPort();
  }

  private static Script always(String response) {
    return out -> out.write(response.getBytes(ISO_8859_1));
  }

  private static Script dripping(String beginning) {
    return out -> {
      always(beginning).respond(out);
      while (true) {
        out.write('x');
        LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
      }
    };
  }

  private static Request to(String url) {
    return new Request(Origin.of(URI.create(url)), "/", Map.of(), new byte[0], 2000);
  }

  private Result send(int port, Duration timeout) throws InterruptedException {
    return receivers(null).send(to("http://hooks.test:" + port), false, timeout);
  }

  private static WebhookAnswer answer(Result result) {
    assertThat(result).isInstanceOf(Result.Answered.class);
    return ((Result.Answered) result).answer();
  }

  @Test
  void checksTheAddressOfEachNewConnection() throws Exception {
    assumeTrue(System.getProperty("os.name").equals("Linux"), "needs a second loopback address");
    InetAddress other = InetAddress.ofLiteral("127.0.0.2");
    Script closing = always("HTTP/1.1 200 OK\r\nConnection: close\r\n" + EMPTY);
    int port = serve(closing);
    serve(new ServerSocket(port, 10, other), closing);
    Receivers receivers = receivers(null);
    Request request = to("http://hooks.test:" + port);

    Result before = receivers.send(request, false, LONG);
    address.set(other);
    Result after = receivers.send(request, false, LONG);

    assertThat(before.label()).isEqualTo("2xx");
    assertThat(after)
        .isEqualTo(new Result.Unanswered("refused", "address refused; see push.allow"));
    assertThat(requests).hasSize(1);
  }

  @Test
  void reusesNoConnectionToAListedNetworkForThePrefixOfAnyHost() throws Exception {
    Request request = to("http://hooks.test:" + serve(always("HTTP/1.1 200 OK\r\n" + EMPTY)));
    Receivers receivers = receivers(null);

    assertThat(receivers.send(request, false, LONG).label()).isEqualTo("2xx");
    assertThat(receivers.send(request, true, LONG).label()).isEqualTo("refused");
  }

  @Test
  void followsNoRedirectAndKeepsNoCookie() throws Exception {
    int port =
        serve(always("HTTP/1.1 307 Moved\r\nLocation: /other\r\nSet-Cookie: a=b\r\n" + EMPTY));
    Receivers receivers = receivers(null);

    for (int i = 0; i < 2; i++) {
      assertThat(answer(receivers.send(to("http://hooks.test:" + port), false, LONG)).error())
          .isEqualTo("HTTP 307: redirects are not followed, and this one leads to /other");
    }

    assertThat(requests).hasSize(2).noneMatch(head -> head.contains("a=b"));
  }

  @Test
  void givesUpOnHeadersThatDrip() throws Exception {
    assertThat(send(serve(dripping("HTTP/1.1 200 OK\r\nX: ")), Duration.ofSeconds(1)))
        .isEqualTo(new Result.Unanswered("timeout", "no answer within 1s"));
  }

  @Test
  void letsTheStatusDecideIfTheBodyDripsOrBreaksOff() throws Exception {
    int drips = serve(dripping("HTTP/1.1 201 Created\r\nContent-Length: 1999\r\n\r\n"));
    int breaks =
        serve(out -> {
          always("HTTP/1.1 202 Accepted\r\nContent-Length: 100\r\n\r\nsome").respond(out);
          out.close();
        });

    // On a slow machine, the timeout may pass before the status has arrived.
    await().until(() -> send(drips, Duration.ofSeconds(1)).label().equals("2xx"));
    assertThat(answer(send(breaks, LONG))).isEqualTo(new WebhookAnswer(202, "some", null));
  }

  @Test
  void readsOnlyTheBeginningOfAnEndlessBody() throws Exception {
    int port =
        serve(out -> {
          always("HTTP/1.1 500 Error\r\nTransfer-Encoding: chunked\r\n\r\n").respond(out);
          while (true) {
            always("10\r\n0123456789abcdef\r\n").respond(out);
          }
        });

    assertThat(answer(send(port, Duration.ofHours(1))).body()).hasSize(2000);
  }

  @Test
  void letsTheStatusDecideAfterLongHeadersButRefusesOtherProtocols() throws Exception {
    int large = serve(always("HTTP/1.1 200 OK\r\nX: " + "x".repeat(16 * 1024) + "\r\n" + EMPTY));

    assertThat(send(large, LONG).label()).isEqualTo("2xx");
    assertThat(
            send(
                    serve(
                        always(
                            "HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200\r\nX: \1\r\n" + EMPTY)),
                    LONG)
                .label())
        .isEqualTo("2xx");
    assertThat(send(serve(always("220 ready\r\n")), LONG).label()).isEqualTo("connection");
  }

  private int serveTls(TrialCertificates files) throws Exception {
    SSLContext own =
        new TlsContent(
                null, Files.readString(files.nodeCertificate()), Files.readString(files.nodeKey()))
            .context();
    return serve(
        own.getServerSocketFactory().createServerSocket(0, 10, LOOPBACK),
        always("HTTP/1.1 200 OK\r\n" + EMPTY));
  }

  @Test
  void verifiesTheAuthorityAndTheNameOfACertificate() throws Exception {
    TrialCertificates files = TestCertificates.FIRST.copy();
    int port = serveTls(files);
    Receivers trusting = receivers(ExtraAuthority.context(files.authority()));

    assertThat(receivers(null).send(to("https://localhost:" + port), false, LONG).toString())
        .contains("no connection", "PKIX");
    assertThat(trusting.send(to("https://other.test:" + port), false, LONG).toString())
        .contains("no connection", "other.test");
    assertThat(requests).isEmpty();
    assertThat(trusting.send(to("https://localhost:" + port), false, LONG).label())
        .isEqualTo("2xx");
  }

  /// The server closes each connection when a second request arrives on it.
  @ParameterizedTest
  @CsvSource({"'', 2xx, 3", "HTTP/1.1 408 Timeout, 2xx, 3", "HTT, connection, 2"})
  void repeatsARequestThatAReusedConnectionHasNotAnswered(String lastWords, String result, int sent)
      throws Exception {
    Request request =
        to(
            "http://hooks.test:"
                + serve(out -> {
                  if (requests.size() == 2) {
                    always(lastWords.isEmpty() ? "" : lastWords + "\r\n\r\n").respond(out);
                    out.close();
                  } else {
                    always("HTTP/1.1 200 OK\r\n" + EMPTY).respond(out);
                  }
                }));
    Receivers receivers = receivers(null);
    receivers.send(request, false, LONG);

    assertThat(receivers.send(request, false, LONG).label()).isEqualTo(result);
    assertThat(requests).hasSize(sent);
  }

  @Test
  void doesNotRepeatARequestThatFailsOnANewConnection() throws Exception {
    assertThat(send(serve(OutputStream::close), LONG).label()).isEqualTo("connection");
    assertThat(requests).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "https, false, CONNECT 127.0.0.1:",
    "http, false, CONNECT 127.0.0.1:",
    "https, true, CONNECT localhost:",
    "http, true, POST http://localhost:"
  })
  void sendsThroughAProxy(String scheme, boolean resolves, String asked) throws Exception {
    TrialCertificates files = TestCertificates.FIRST.copy();
    int port =
        scheme.equals("https") ? serveTls(files) : serve(always("HTTP/1.1 200 OK\r\n" + EMPTY));
    try (TestProxy proxy = new TestProxy(port)) {
      Receivers receivers =
          receivers(
              ExtraAuthority.context(files.authority()), HttpProxy.parse(proxy.url(), resolves));

      assertThat(receivers.send(to(scheme + "://localhost:" + port), false, LONG).label())
          .isEqualTo("2xx");
      assertThat(receivers.send(to(scheme + "://127.0.0.1:" + port), true, LONG).label())
          .isEqualTo("refused");

      assertThat(proxy.requests()).singleElement().asString().startsWith(asked + port);
      assertThat(requests)
          .singleElement()
          .asString()
          .contains("Host: localhost:" + port)
          .doesNotContain("Proxy-");
    }
  }

  @Test
  void reportsAWrongProxyPasswordAndVerifiesCertificatesInATunnel() throws Exception {
    TrialCertificates files = TestCertificates.FIRST.copy();
    int port = serveTls(files);
    Request request = to("https://other.test:" + port);
    try (TestProxy proxy = new TestProxy(port)) {
      Receivers wrong = receivers(null, HttpProxy.parse(proxy.url().replace("word", ""), false));
      Receivers right =
          receivers(ExtraAuthority.context(files.authority()), HttpProxy.parse(proxy.url(), false));

      assertThat(wrong.send(request, false, LONG).toString())
          .contains("no connection: proxy: HTTP 407", "check its user name and password");
      assertThat(right.send(request, false, LONG).toString())
          .contains("no connection", "other.test");
      assertThat(requests).isEmpty();
    }
  }

  /// In each refusal, `~` is a line break. The proxy keeps the connection open.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "407 Request rejected by proxy~Content-Length: 14~~host is denied",
        "407 Proxy Authentication Required~X-Smokescreen-Error: host is denied~Content-Length: 0~~",
        "403 Forbidden~~host is denied"
      })
  void showsWhyAProxyRefusesADestination(String refusal) throws Exception {
    String url = "http://127.0.0.1:" + serve(always("HTTP/1.1 " + refusal.replace("~", "\r\n")));

    Result result = receivers(null, HttpProxy.parse(url, false)).send(to(url), false, LONG);

    assertThat(result.toString())
        .contains("proxy: HTTP 40", "host is denied")
        .doesNotContain("password");
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void hidesTheCredentialsThatAProxyQuotes(boolean resolves) throws Exception {
    int port =
        serve(out -> {
          String head = requests.getLast();
          String page =
              head
                  + URLEncoder.encode(head, ISO_8859_1)
                  + head.replace("/", "\\/")
                  + " no user:s3cret??>>";
          always("HTTP/1.1 502 Bad Gateway\r\nContent-Length: " + page.length() + "\r\n\r\n" + page)
              .respond(out);
        });
    HttpProxy proxy = HttpProxy.parse("http://user:s3cret%3F%3F%3E%3E@127.0.0.1:" + port, resolves);

    Result result = receivers(null, proxy).send(to("http://127.0.0.1:" + port), false, LONG);

    assertThat(requests.getFirst()).contains("Basic dXNlcjpzM2NyZXQ/Pz4+");
    assertThat(result.toString())
        .contains("Proxy-Authorization: [hidden]")
        .doesNotContain("dXNlcj", "s3cret");
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void callsListedHostsWithoutTheProxyAndStillChecksTheirAddresses(boolean resolves)
      throws Exception {
    int port = serve(always("HTTP/1.1 200 OK\r\nConnection: close\r\n" + EMPTY));
    try (TestProxy proxy = new TestProxy(port)) {
      Receivers receivers =
          receivers(null, HttpProxy.parse(proxy.url(), resolves), DirectHosts.parse("corp.test"));
      Request internal = to("http://hooks.corp.test:" + port);

      assertThat(receivers.send(internal, false, LONG).label()).isEqualTo("2xx");
      assertThat(receivers.send(internal, true, LONG).label()).isEqualTo("refused");
      assertThat(proxy.requests()).isEmpty();
      assertThat(requests).singleElement().asString().doesNotContain("Proxy-");

      assertThat(receivers.send(to("http://other.test:" + port), false, LONG).label())
          .isEqualTo("2xx");
      assertThat(proxy.requests()).hasSize(1);
    }
  }
}
