package io.querator.node;

import io.querator.api.push.AllowedAddresses;
import io.querator.api.push.DirectHosts;
import io.querator.client.http.HttpProxy;
import io.querator.connectors.webhook.ExtraAuthority;
import io.querator.connectors.webhook.Pushers;
import io.querator.node.config.NodeSettings;
import io.querator.node.config.PushSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.security.GeneralSecurityException;
import java.util.List;
import org.slf4j.LoggerFactory;

/// Creates the settings of the push connector from those of the node.
final class PushStart {
  private PushStart() {}

  /// @throws StartException if `push.tls-authority` cannot be used
  static Pushers.Settings settings(NodeSettings settings) {
    PushSettings push = settings.push();
    long heapBytes = Runtime.getRuntime().maxMemory();
    try {
      return new Pushers.Settings(
          Services.owner(settings),
          NodeVersion.text(),
          AllowedAddresses.parse(push.allow()).denying(push.deny()).onNodeWith(ownAddresses()),
          push.proxy() == null
              ? null
              : HttpProxy.parse(push.proxy().reveal(), push.proxyResolves()),
          DirectHosts.parse(push.noProxy()),
          push.tlsAuthority() == null ? null : ExtraAuthority.context(push.tlsAuthority()),
          push.requestsMax(),
          push.memoryBytes(heapBytes),
          push.reserveBytes(heapBytes),
          settings.shutdownTimeout());
    } catch (IOException | GeneralSecurityException e) {
      throw new StartException(
          "push.tls-authority must be a PEM file with CA certificates: " + e, e);
    }
  }

  private static List<InetAddress> ownAddresses() {
    try {
      return NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses).toList();
    } catch (SocketException e) {
      LoggerFactory.getLogger(PushStart.class)
          .atWarn()
          .setCause(e)
          .log("cannot list this node's addresses; add its public addresses to push.deny");
      return List.of();
    }
  }
}
