package io.querator.client.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.util.Timeout;

/// A forward proxy that speaks HTTP. [#toString] hides its credentials.
///
/// @param authorization the value of `Proxy-Authorization`, or empty
/// @param resolvesNames whether the proxy gets host names. Otherwise every connection is a tunnel
///   to an address from the sender's own [Resolver]
public record HttpProxy(Origin origin, String authorization, boolean resolvesNames) {
  private static final Pattern URL = Pattern.compile("(?i)http://(?:(.*)@)?([^@/?#]+)/?");

  /// The headers in which proxies explain a refusal: that of RFC 9209, Smokescreen's and Squid's.
  private static final List<String> REASON_HEADERS =
      List.of("proxy-status", "x-smokescreen-error", "x-squid-error");

  private static final int REASON_LENGTH_MAX = 1_000;

  /// A refusal may have no length, and the proxy may still keep the connection open.
  private static final int REASON_TIMEOUT_MILLIS = 1_000;

  /// @throws IllegalArgumentException with a message that does not quote the URL
  public static HttpProxy parse(String url, boolean resolvesNames) {
    Matcher parts = URL.matcher(url.strip());
    if (!parts.matches()) {
      throw invalid();
    }
    try {
      Origin origin = Origin.of(URI.create("http://" + parts.group(2)));
      return new HttpProxy(
          origin, parts.group(1) == null ? "" : basic(parts.group(1)), resolvesNames);
    } catch (IllegalArgumentException e) {
      // Its message may quote a part of the password.
      throw invalid();
    }
  }

  /// Returns the HTTP proxy that the settings of the JVM name for a server.
  static Optional<HttpProxy> ofJvm(Origin server) {
    URI uri = URI.create(server.toString());
    ProxySelector selector = ProxySelector.getDefault();
    // A selector accepts no host name with an underscore.
    List<Proxy> proxies =
        selector == null || uri.getHost() == null ? List.of() : selector.select(uri);
    if (!proxies.isEmpty()
        && proxies.getFirst().type() == Proxy.Type.HTTP
        && proxies.getFirst().address() instanceof InetSocketAddress address) {
      Origin origin = new Origin(false, address.getHostString(), address.getPort());
      return Optional.of(new HttpProxy(origin, "", true));
    }
    return Optional.empty();
  }

  private static IllegalArgumentException invalid() {
    return new IllegalArgumentException(
        "must be http://HOST:PORT or http://USER:PASSWORD@HOST:PORT, with the password percent-encoded");
  }

  private static String basic(String userInfo) {
    String pair = userInfo.contains(":") ? userInfo : userInfo + ":";
    byte[] bytes = URLDecoder.decode(pair.replace("+", "%2B"), UTF_8).getBytes(UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(bytes);
  }

  /// Whether requests to a server are given to the proxy without a tunnel (RFC 9112 section 3.2.2).
  boolean forwardsTo(Origin server) {
    return resolvesNames && !server.secure();
  }

  void authorize(ClassicHttpRequest request) {
    if (!authorization.isEmpty()) {
      request.addHeader("Proxy-Authorization", authorization);
    }
  }

  /// Turns a connection to the proxy into a tunnel (RFC 9110 section 9.3.6).
  ///
  /// @throws ConnectException with the proxy's reason, which may quote the credentials
  void tunnel(Connection connection, String host, int port) throws IOException {
    String target = host + ":" + port;
    ClassicHttpRequest request = Connection.message("CONNECT", target, target);
    authorize(request);
    ClassicHttpResponse head = connection.send(request);
    if (head.getCode() / 100 != 2) {
      String reason = explain(head.getReasonPhrase(), refusal(connection, head));
      throw new ConnectException("HTTP " + head.getCode() + " for CONNECT " + target + reason);
    }
  }

  /// Returns as much of a refusal as arrives before a failure or a timeout.
  private static Response refusal(Connection connection, ClassicHttpResponse head) {
    connection.setSocketTimeout(Timeout.ofMilliseconds(REASON_TIMEOUT_MILLIS));
    try {
      return connection.read(head, REASON_LENGTH_MAX);
    } catch (IOException e) {
      return requireNonNull(connection.unfinished());
    }
  }

  private static String explain(String phrase, Response refusal) {
    Stream<String> headers = REASON_HEADERS.stream().map(refusal::header);
    String body = new String(refusal.body(), UTF_8);
    String reason =
        Stream.of(Stream.of(phrase), headers, Stream.of(body))
            .flatMap(texts -> texts)
            .map(text -> text.replaceAll("\\p{Cc}+", " ").strip())
            .filter(text -> !text.isEmpty())
            .distinct()
            .collect(Collectors.joining(": "));
    // Some proxies also use 407 for a forbidden destination.
    boolean asksForLogin =
        refusal.status() == 407
            && (refusal.headers().containsKey("proxy-authenticate")
                || reason.isEmpty()
                || reason.equalsIgnoreCase("Proxy Authentication Required"));
    return (asksForLogin ? "; check its user name and password" : "")
        + (reason.isEmpty()
            ? ""
            : "; it said: " + reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX)));
  }

  @Override
  public String toString() {
    return origin.toString();
  }
}
