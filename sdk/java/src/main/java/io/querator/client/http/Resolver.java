package io.querator.client.http;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;

/// Finds the addresses that a new connection to a host may use. It may block.
@FunctionalInterface
public interface Resolver {
  /// Asks the operating system.
  Resolver SYSTEM = host -> List.of(InetAddress.getAllByName(host));

  /// @param host a name or an IP address; an IPv6 address is in square brackets
  /// @throws IOException becomes the cause of the request's [java.net.ConnectException]
  List<InetAddress> resolve(String host) throws IOException;
}
