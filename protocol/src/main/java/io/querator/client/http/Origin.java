package io.querator.client.http;

import java.net.URI;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The scheme, host and port of a server.
///
/// Unlike [URI#getHost()], it accepts host names with underscores, which Docker Compose and Swarm
/// give to services.
///
/// @param host a name or an IP address; an IPv6 address is in square brackets
public record Origin(boolean secure, String host, int port) {
  private static final Pattern AUTHORITY =
      Pattern.compile("([\\w.-]+|\\[[\\w:.%-]+\\])(?::(\\d{0,5}))?");
  private static final int PORT_MAX = 65_535;

  /// @throws IllegalArgumentException if `url` is not an HTTP or HTTPS URL, or has a user name. The
  ///   message says what is wrong and does not quote the URL
  public static Origin of(URI url) {
    String scheme = url.getScheme() == null ? "" : url.getScheme().toLowerCase(Locale.ROOT);
    boolean secure = scheme.equals("https");
    if (!secure && !scheme.equals("http")) {
      throw new IllegalArgumentException("it must begin with http:// or https://");
    }
    String authority = url.getRawAuthority() == null ? "" : url.getRawAuthority();
    if (authority.contains("@")) {
      throw new IllegalArgumentException("it must not contain a user name or password");
    }
    Matcher parts = AUTHORITY.matcher(authority);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "it needs a host name or an IP address, optionally followed by a colon and a port");
    }
    String digits = parts.group(2);
    int port = digits == null || digits.isEmpty() ? defaultPort(secure) : Integer.parseInt(digits);
    if (port > PORT_MAX) {
      throw new IllegalArgumentException("its port must not be above " + PORT_MAX);
    }
    return new Origin(secure, parts.group(1), port);
  }

  private static int defaultPort(boolean secure) {
    return secure ? 443 : 80;
  }

  /// The value of the `Host` header.
  public String authority() {
    return port == defaultPort(secure) ? host : host + ":" + port;
  }

  /// The host as resolvers and certificates name it, without square brackets.
  String bareHost() {
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }

  @Override
  public String toString() {
    return (secure ? "https://" : "http://") + authority();
  }
}
