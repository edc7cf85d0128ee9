package io.querator.api.push;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The receivers that a node calls without its proxy, from `push.no-proxy`. Immutable.
///
/// Only the host in a URL is compared, because a node behind a proxy may be unable to resolve
/// names.
public final class DirectHosts {
  public static final DirectHosts NONE = new DirectHosts(List.of(), List.of());

  private static final Pattern DOMAIN =
      Pattern.compile("(?:\\*?\\.)?((?:[\\w-]+\\.)*[\\w-]*[a-z][\\w-]*)\\.?");

  /// Each starts with a dot.
  private final List<String> domains;

  private final List<Network> networks;

  private DirectHosts(List<String> domains, List<Network> networks) {
    this.domains = List.copyOf(domains);
    this.networks = List.copyOf(networks);
  }

  /// @throws IllegalArgumentException with a message that says what the setting must be
  public static DirectHosts parse(@Nullable String text) {
    if (text == null) {
      return NONE;
    }
    List<String> domains = new ArrayList<>();
    List<Network> networks = new ArrayList<>();
    for (String word : text.toLowerCase(Locale.ROOT).split("[,\\s]+", -1)) {
      Matcher domain = DOMAIN.matcher(word);
      if (domain.matches()) {
        domains.add("." + domain.group(1));
      } else if (!word.isEmpty()) {
        networks.add(
            AllowedAddresses.network(word, "host names without a scheme or port, or networks"));
      }
    }
    return new DirectHosts(domains, networks);
  }

  /// @param host a name or an IP address, as in a URL
  public boolean contains(String host) {
    if (domains.isEmpty() && networks.isEmpty()) {
      return false;
    }
    try {
      byte[] address = InetAddress.ofLiteral(host).getAddress();
      return networks.stream().anyMatch(network -> network.contains(address));
    } catch (IllegalArgumentException e) {
      // The host is a name.
      String name = "." + host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
      return domains.stream().anyMatch(name::endsWith);
    }
  }
}
