package io.querator.node;

import io.querator.node.config.NodeSettings;
import io.querator.queue.TurnObserver;
import io.querator.queue.time.NodeClock;
import io.querator.service.member.Membership;
import io.querator.service.storage.Storage;
import io.querator.service.wiring.NodeService.Setup;
import io.querator.storage.catalog.Catalogue;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/// Derives the service's setup from the node's settings.
final class Services {
  private static final String OWNER_UNKNOWN = "node";

  private Services() {}

  /// Returns what a service on these databases is built from.
  static Setup setup(
      NodeSettings settings,
      Databases databases,
      NodeClock clock,
      TurnObserver turns,
      Membership membership) {
    List<Storage> storages =
        databases.all().stream()
            .map(database ->
                new Storage(
                    database.settings().name(),
                    () -> database.opened().store(),
                    database.settings().affinity(),
                    database::definesQueues,
                    () -> databases.isFull(database)))
            .toList();
    Catalogue catalogue = databases.catalogue();
    return new Setup(
        settings.queue(), storages, catalogue, clock, turns, Setup.LATE_WRITES, membership);
  }

  /// The name of this node.
  static String owner(NodeSettings settings) {
    String name = settings.name();
    return name != null ? name : hostName().replaceAll("[^A-Za-z0-9._-]", "-");
  }

  static String hostName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return OWNER_UNKNOWN;
    }
  }
}
