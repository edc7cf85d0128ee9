package io.querator.node;

import io.querator.access.AccessData;
import io.querator.node.access.FirstKey;
import io.querator.node.access.KeyRules;
import io.querator.node.access.SettingKeys;
import io.querator.node.config.AccessMode;
import io.querator.node.config.AccessSettings;
import io.querator.node.config.LogFormat;
import io.querator.node.config.NodeSettings;
import io.querator.node.http.SiteRules;
import io.querator.storage.StorageException;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Builds a node's access rules from its settings, and logs them at startup.
final class AccessStart {
  private static final Logger log = LoggerFactory.getLogger(AccessStart.class);

  private static final String OPEN_TO_ALL =
      "open to everybody who reaches this node, since access.mode is open";

  private AccessStart() {}

  /// @throws StartException if the admin keys cannot be read
  static KeyRules rules(AccessSettings settings, InstantSource clock) {
    try {
      return new SettingKeys(settings, clock);
    } catch (IOException | IllegalArgumentException e) {
      throw new StartException(
          "cannot use access.admin-key-file " + settings.adminKeyFile() + ": " + e.getMessage(), e);
    }
  }

  /// Without a mode, a node would serve everybody who reaches it, or who reaches its proxy.
  ///
  /// @throws StartException if the node listens beyond loopback, and nothing says who may call it
  static void checkMode(NodeSettings settings) {
    AccessSettings access = settings.access();
    if (access.mode() == null && !access.hasAdminKey() && !Listener.isLocal(settings.listen())) {
      throw new StartException(
          ("listen is %s, which is not a loopback address, so choose who may call the node: set"
                  + " access.mode (--access-mode, QUERATOR_ACCESS_MODE) to keys for callers with an"
                  + " API key, to private for every private IP address, or to open for everybody")
              .formatted(settings.listen()),
          null);
    }
  }

  /// Returns the rules for the addresses, host names and web pages of callers.
  static SiteRules sites(NodeSettings settings) {
    AccessSettings access = settings.access();
    boolean local = Listener.isLocal(settings.listen());
    SiteRules rules = SiteRules.of(access.names(), local);
    if (access.keysNeeded()) {
      return rules.anyName(); // A page that uses DNS rebinding has no API key.
    }
    return access.mode() == AccessMode.PRIVATE ? rules.privateOnly() : rules;
  }

  /// Returns a permanent warning for the health report if the node is open to the network.
  static Optional<String> note(NodeSettings settings) {
    boolean open = settings.access().mode() == AccessMode.OPEN;
    return open && !Listener.isLocal(settings.listen())
        ? Optional.of(OPEN_TO_ALL)
        : Optional.empty();
  }

  /// Creates the first API key if one is needed, and logs the access mode.
  ///
  /// @throws StartException if the first key cannot be made
  static void begin(NodeSettings settings, AccessData data, String node) {
    AccessSettings access = settings.access();
    boolean local = Listener.isLocal(settings.listen());
    if (access.keysNeeded()) {
      log.atInfo().log("callers need API keys");
      if (!local && settings.tls().files() == null) {
        log.atWarn()
            .log(
                "API keys are sent in clear text: see tls.certificate, or put a proxy with TLS before this node");
      }
      if (access.hasAdminKey()) {
        data.begin(node, null);
      } else {
        firstKey(settings, data, node);
      }
    } else if (local) {
      log.atInfo().log("authentication is off: every local program has full access");
    } else if (access.mode() == AccessMode.OPEN) {
      log.atWarn().log(OPEN_TO_ALL);
    } else {
      log.atWarn().log("open to everybody with a private address, since access.mode is private");
    }
  }

  private static void firstKey(NodeSettings settings, AccessData data, String node) {
    try {
      new FirstKey(data, settings.data(), node)
          .make()
          // Redirected output ends up in logs, which many people can read.
          .filter(_ -> settings.log().format() == LogFormat.TEXT && Main.shell().terminal())
          .ifPresent(
              key -> System.out.println("The first API key, which may do everything: " + key));
    } catch (IOException | StorageException.Unavailable e) {
      throw new StartException("cannot make the first API key: " + e.getMessage(), e);
    }
  }
}
