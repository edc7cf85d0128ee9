package io.querator.api.push;

import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The addresses that a node may push to, from `push.allow` and `push.deny`. Immutable.
///
/// An address is *public* if IANA's special-purpose address registries call it globally reachable,
/// and it is neither a multicast address nor one of the node's own. An IPv6 address that embeds an
/// IPv4 address counts as that IPv4 address.
public final class AllowedAddresses {
  public static final AllowedAddresses NONE =
      new AllowedAddresses(false, List.of(), List.of(), List.of());

  private static final List<Network> UNICAST = Network.parseAll("0.0.0.0/0", "2000::/3");

  private static final List<Network> SPECIAL =
      Network.parseAll(
          "0.0.0.0/8",
          "10.0.0.0/8",
          // The default range for the Services of a cluster in Google Kubernetes Engine.
          "34.118.224.0/20",
          "100.64.0.0/10",
          "127.0.0.0/8",
          // The host agent of Azure. IANA calls it public, but it is local to each virtual machine.
          "168.63.129.16",
          "169.254.0.0/16",
          "172.16.0.0/12",
          "192.0.0.0/24",
          "192.0.2.0/24",
          "192.88.99.0/24",
          "192.168.0.0/16",
          "198.18.0.0/15",
          "198.51.100.0/24",
          "203.0.113.0/24",
          "224.0.0.0/4",
          "240.0.0.0/4",
          "2001::/23",
          "2001:db8::/32",
          "3fff::/20");

  /// The globally reachable parts of [#SPECIAL].
  private static final List<Network> EXCEPTIONS =
      Network.parseAll(
          "192.0.0.9",
          "192.0.0.10",
          "2001:1::1",
          "2001:1::2",
          "2001:1::3",
          "2001:3::/32",
          "2001:4:112::/48",
          "2001:20::/28",
          "2001:30::/28");

  /// The JDK would turn the text `::ffff:0:0` into an IPv4 address.
  private static final Network MAPPED = new Network(128, 96, BigInteger.valueOf(0xffff));

  private static final Network NAT64 = Network.parse("64:ff9b::/96");
  private static final Network SIX_TO_FOUR = Network.parse("2002::/16");

  private final boolean allowsPublic;
  private final List<Network> networks;
  private final List<Network> denied;
  private final List<Network> own;

  private AllowedAddresses(
      boolean allowsPublic, List<Network> networks, List<Network> denied, List<Network> own) {
    this.allowsPublic = allowsPublic;
    this.networks = List.copyOf(networks);
    this.denied = List.copyOf(denied);
    this.own = List.copyOf(own);
  }

  /// @throws IllegalArgumentException with a message that says what the setting must be
  public static AllowedAddresses parse(String text) {
    if (text.strip().equals("none")) {
      return NONE;
    }
    List<String> words = Stream.of(text.split(",", -1)).map(String::strip).toList();
    return new AllowedAddresses(
        words.contains("public"),
        words.stream()
            .filter(word -> !word.equals("public"))
            .map(word -> network(word, "'none', or 'public' and networks"))
            .toList(),
        List.of(),
        List.of());
  }

  /// Returns these rules without some networks, even if they are public or listed.
  ///
  /// @throws IllegalArgumentException with a message that says what the setting must be
  public AllowedAddresses denying(@Nullable String text) {
    return text == null || text.isBlank()
        ? this
        : new AllowedAddresses(
            allowsPublic,
            networks,
            Stream.of(text.split(",", -1)).map(word -> network(word.strip(), "networks")).toList(),
            own);
  }

  /// Returns these rules for a node whose network interfaces have these addresses.
  public AllowedAddresses onNodeWith(List<InetAddress> addresses) {
    return new AllowedAddresses(
        allowsPublic,
        networks,
        denied,
        addresses.stream().map(address -> Network.of(embedded(address.getAddress()))).toList());
  }

  static Network network(String word, String expected) {
    try {
      return Network.parse(word);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "must be "
              + expected
              + " such as 10.2.0.0/16 with commas between them, not '"
              + word
              + "'",
          e);
    }
  }

  /// Whether push delivery is turned off.
  public boolean isNone() {
    return !allowsPublic && networks.isEmpty();
  }

  /// The same rules without the listed networks, which is what the prefix `https://` may reach.
  public AllowedAddresses publicOnly() {
    return new AllowedAddresses(allowsPublic, List.of(), denied, own);
  }

  public boolean allows(InetAddress address) {
    byte[] bytes = embedded(address.getAddress());
    return !isIn(denied, bytes)
        && !isIn(denied, address.getAddress())
        && (isIn(networks, bytes) || (allowsPublic && isPublic(bytes) && !isIn(own, bytes)));
  }

  /// Whether a host can be refused without a DNS lookup. Programs differ in how they read an
  /// address such as `010.0.0.1`, so both readings must be allowed.
  public boolean refusesHost(String host) {
    return isNone()
        || refusesLiteral(host, InetAddress::ofLiteral)
        || refusesLiteral(host, Inet4Address::ofPosixLiteral);
  }

  private boolean refusesLiteral(String host, Function<String, InetAddress> parser) {
    try {
      return !allows(parser.apply(host));
    } catch (IllegalArgumentException e) {
      // The host is a name.
      return false;
    }
  }

  private static boolean isPublic(byte[] address) {
    return isIn(UNICAST, address) && (!isIn(SPECIAL, address) || isIn(EXCEPTIONS, address));
  }

  private static byte[] embedded(byte[] address) {
    if (MAPPED.contains(address) || NAT64.contains(address)) {
      return Arrays.copyOfRange(address, 12, 16);
    }
    return SIX_TO_FOUR.contains(address) ? Arrays.copyOfRange(address, 2, 6) : address;
  }

  private static boolean isIn(List<Network> networks, byte[] address) {
    return networks.stream().anyMatch(network -> network.contains(address));
  }
}
