package io.querator.node;

import io.querator.api.push.AllowedAddresses;
import io.querator.connectors.webhook.ExtraAuthority;
import io.querator.connectors.webhook.Pushers;
import io.querator.node.config.NodeSettings;
import io.querator.node.config.PushSettings;
import java.io.IOException;
import java.security.GeneralSecurityException;

/// Creates the settings of the push connector from those of the node.
final class PushStart {
  private PushStart() {}

  /// @throws StartException if `push.tls-authority` cannot be used
  static Pushers.Settings settings(NodeSettings settings) {
    PushSettings push = settings.push();
    try {
      return new Pushers.Settings(
          Services.owner(settings),
          NodeVersion.text(),
          AllowedAddresses.parse(push.allow()),
          push.tlsAuthority() == null ? null : ExtraAuthority.context(push.tlsAuthority()),
          push.requestsMax(),
          push.memoryBytes(Runtime.getRuntime().maxMemory()),
          settings.shutdownTimeout());
    } catch (IOException | GeneralSecurityException e) {
      throw new StartException(
          "push.tls-authority must be a PEM file with CA certificates: " + e, e);
    }
  }
}
