package io.querator.node;

import io.querator.connectors.outbox.OptionsDecoder;
import io.querator.connectors.outbox.OutboxRules;
import io.querator.connectors.outbox.OutboxSource;
import io.querator.node.check.ClusterChecks;
import io.querator.node.config.NodeSettings;
import io.querator.node.config.OutboxSettings;
import io.querator.storage.database.Database;
import io.querator.storage.database.DatabaseSettings;
import io.querator.storage.outbox.OutboxName;
import java.util.ArrayList;
import java.util.List;

/// Creates the outbox connector's sources from the node's settings.
final class OutboxSources {
  private OutboxSources() {}

  /// @throws StartException if a password file cannot be read
  static List<OutboxSource> of(NodeSettings settings, Databases databases, ClusterChecks checks) {
    List<OutboxSource> sources = new ArrayList<>();
    for (OutboxSettings outbox : settings.outboxes()) {
      if (outbox.url() == null) {
        continue;
      }
      OutboxName table = OutboxName.parse(outbox.table());
      DatabaseSettings database = databases.forOutbox(outbox.database(), table);
      OutboxRules rules =
          new OutboxRules(
              outbox.name(),
              "outboxes." + sources.size(),
              OutboxSettings.patterns("namespace", outbox.namespace()),
              OutboxSettings.patterns("queues", outbox.queues()),
              settings.http().produceBodyMax().bytes(),
              OptionsDecoder::decode);
      sources.add(
          new OutboxSource(
              rules,
              table,
              outbox.interval(),
              () -> {
                // An outbox often shares a storage's host name, and then leads to the same copy.
                checks.requireRightDatabases();
                return Database.outbox(database, table);
              }));
    }
    return sources;
  }
}
