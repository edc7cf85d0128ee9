package io.querator.storage.url;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A parsed and decoded database URL. [#toString] omits the credentials and the parameters.
///
/// @param scheme in lower case, without `jdbc:` or a driver suffix
/// @param driver another tool's driver suffix in the scheme, such as `+psycopg2`, or empty
/// @param hosts the comma-separated hosts, as written
/// @param database empty if none is named
/// @param parameters keyed by their names as written
public record UrlParts(
    String scheme,
    String driver,
    String hosts,
    String database,
    @Nullable String user,
    @Nullable String password,
    Map<String, String> parameters) {
  static final String ENCODE =
      "not a valid URL; special characters in user and password must be percent-encoded, or give"
          + " both by the settings user and password";

  /// `jdbc:mysql://`, `jdbc:mariadb:sequential://`, `postgresql+psycopg2://`.
  private static final Pattern SCHEME =
      Pattern.compile("(?i)(?:(jdbc:)([a-z0-9]+)(:[a-z]+)?|([a-z0-9]+)(\\+[a-z0-9_]+)?)://");

  /// The scheme suffix for a URL whose hosts are listed in a DNS SRV record.
  private static final String DNS = "+srv";

  private static final Pattern HOST =
      Pattern.compile("(?:[^\\s:/?#@%\\[\\]]*|\\[[0-9A-Fa-f:.]+(?:%[\\w.-]+)?])(?::(\\d{1,5}))?");

  private static final String NO_SOCKETS =
      "Unix sockets are not supported, so name the server as host:port";

  /// A path in place of a host: `%2Frun%2Fpostgresql`, `unix(/run/mysqld.sock)` or
  /// `(/run/mysqld.sock)`.
  private static final Pattern SOCKET_HOST = Pattern.compile("(?i)%2F.*|(?:unix)?\\((?:%2F.*)?");

  /// The parameters with which other tools name a socket, in their [ParameterTable#folded] form.
  private static final Set<String> SOCKET_PARAMETERS =
      Set.of("socket", "socketpath", "unixsocket", "unixsock", "localsocket", "pipe");

  private static final int PORT_MAX = 65_535;

  public UrlParts {
    requireNonNull(scheme, "scheme");
    requireNonNull(driver, "driver");
    requireNonNull(hosts, "hosts");
    requireNonNull(database, "database");
    parameters = Map.copyOf(parameters);
  }

  /// The scheme of a URL as [#scheme] has it, empty if it has none.
  public static String scheme(String url) {
    Matcher matcher = SCHEME.matcher(url);
    return matcher.lookingAt() ? scheme(matcher) : "";
  }

  private static String scheme(Matcher matcher) {
    String name = matcher.group(1) != null ? matcher.group(2) : matcher.group(4);
    String more = DNS.equalsIgnoreCase(matcher.group(5)) ? DNS : "";
    return (name + more).toLowerCase(Locale.ROOT);
  }

  /// Parses leniently wherever that is unambiguous. The credentials end at the last `@` before the
  /// first `/` or `?`, so only `/` and `?` must be percent-encoded in them.
  ///
  /// @param url `scheme://user:password@hosts/database?name=value&…`
  /// @throws IllegalArgumentException if it is not of that form; the message does not repeat it
  public static UrlParts parse(String url) {
    Matcher matcher = SCHEME.matcher(url);
    if (!matcher.lookingAt()) {
      throw new IllegalArgumentException("the url of the database has no scheme");
    }
    String driver = matcher.group(5);
    String rest = url.substring(matcher.end());
    int query = rest.indexOf('?');
    String place = query < 0 ? rest : rest.substring(0, query);
    int slash = place.indexOf('/');
    String authority = slash < 0 ? place : place.substring(0, slash);
    String path = slash < 0 ? "" : place.substring(slash + 1);
    int at = authority.lastIndexOf('@');
    String[] credentials = (at < 0 ? "" : authority.substring(0, at)).split(":", 2);
    String hosts = authority.substring(at + 1);
    Map<String, String> parameters = parameters(query < 0 ? "" : rest.substring(query + 1));
    if (path.contains("@")) {
      throw new IllegalArgumentException(ENCODE);
    }
    if (namesSocket(hosts, parameters)) {
      throw new IllegalArgumentException("the url of the database names a socket; " + NO_SOCKETS);
    }
    checkHosts(hosts, rest.indexOf('@', authority.length()) >= 0);
    return new UrlParts(
        scheme(matcher),
        driver == null || driver.equalsIgnoreCase(DNS) ? "" : driver,
        hosts,
        PercentEncoding.decode(path),
        credentials[0].isEmpty() ? null : PercentEncoding.decode(credentials[0]),
        credentials.length < 2 ? null : PercentEncoding.decode(credentials[1]),
        parameters);
  }

  private static boolean namesSocket(String hosts, Map<String, String> parameters) {
    return Arrays.stream(hosts.split(",", -1)).anyMatch(SOCKET_HOST.asMatchPredicate())
        || parameters.getOrDefault("host", "").startsWith("/")
        || parameters.keySet().stream()
            .map(ParameterTable::folded)
            .anyMatch(SOCKET_PARAMETERS::contains);
  }

  /// @param later whether an `@` follows, in which case `hosts` may really be part of a password
  private static void checkHosts(String hosts, boolean later) {
    if (hosts.isEmpty()) {
      throw new IllegalArgumentException(
          later ? ENCODE : "the url of the database names no host; " + NO_SOCKETS);
    }
    for (String host : hosts.split(",", -1)) {
      Matcher matcher = HOST.matcher(host);
      boolean valid = matcher.matches();
      String port = valid ? matcher.group(1) : null;
      if (!valid || (port != null && Integer.parseInt(port) > PORT_MAX)) {
        throw new IllegalArgumentException(
            later
                ? ENCODE
                : "the url of the database must name its server as host:port, where port is a"
                    + " number, and an IPv6 address stands in [ ]");
      }
    }
  }

  private static Map<String, String> parameters(String query) {
    Map<String, String> parameters = new TreeMap<>();
    for (String pair : query.split("&")) {
      if (!pair.isEmpty()) {
        String[] parts = pair.split("=", 2);
        if (parts[0].contains("@")) {
          throw new IllegalArgumentException(ENCODE);
        }
        parameters.put(
            PercentEncoding.decode(parts[0]),
            parts.length < 2 ? "" : PercentEncoding.decode(parts[1]));
      }
    }
    return parameters;
  }

  @Override
  public String toString() {
    return scheme + "://" + hosts + "/" + database;
  }
}
