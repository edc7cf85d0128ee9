package io.querator.client.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

  /// The header with the credentials, after a line break, or an empty string.
  String headerLine() {
    return authorization.isEmpty() ? "" : "\r\nProxy-Authorization: " + authorization;
  }

  /// Turns a connection to the proxy into a tunnel (RFC 9110 section 9.3.6).
  ///
  /// @throws ConnectException with the proxy's reason, which may quote the credentials
  void tunnel(Socket socket, String host, int port) throws IOException {
    String target = host + ":" + port;
    String request = "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + headerLine();
    socket.getOutputStream().write((request + "\r\n\r\n").getBytes(ISO_8859_1));
    ResponseReader reader = new ResponseReader(socket.getInputStream());
    ResponseReader.Head head = reader.readHead();
    if (head.status() / 100 != 2) {
      socket.setSoTimeout(REASON_TIMEOUT_MILLIS);
      String body = new String(reader.readBeginning(head, REASON_LENGTH_MAX), UTF_8);
      throw new ConnectException(
          "HTTP " + head.status() + " for CONNECT " + target + explain(head, body));
    }
  }

  private static String explain(ResponseReader.Head head, String body) {
    String phrase = head.statusLine().substring("HTTP/1.1 407".length());
    Stream<String> headers =
        REASON_HEADERS.stream().map(name -> head.headers().getOrDefault(name, ""));
    String reason =
        Stream.of(Stream.of(phrase), headers, Stream.of(body))
            .flatMap(texts -> texts)
            .map(text -> text.replaceAll("\\p{Cc}+", " ").strip())
            .filter(text -> !text.isEmpty())
            .distinct()
            .collect(Collectors.joining(": "));
    // Some proxies also use 407 for a forbidden destination.
    boolean asksForLogin =
        head.status() == 407
            && (head.headers().containsKey("proxy-authenticate")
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
