package io.querator.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.node.config.Setting.Group;
import io.querator.node.config.Setting.Many;
import io.querator.node.config.Setting.Members;
import io.querator.node.config.Setting.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Users have these keys in files, variables and flags: they keep their names, types and defaults.
/// The list has all settings of version 0.8.0. A new setting need not be here.
class RecordedSettingsTest {
  private static final String RECORDED =
      """
      expand-variables boolean true
      name String -
      listen HostPort localhost:2319
      data Path ./data
      apply Path -
      hold boolean false
      start-timeout Duration 5m0s
      shutdown-timeout Duration 30s
      access.mode AccessMode -
      access.admin-key Secret -
      access.admin-key-file Path -
      access.hosts HostNames -
      access.metrics-need-key boolean true
      access.scoped-keys-reach-system boolean false
      http.produce-body-max ByteSize 5MB
      http.body-memory ByteSize -
      http.connections-max int 10000
      http.calls-max int 8000
      http.request-timeout Duration 30s
      http.write-timeout Duration 30s
      http.idle-timeout Duration 1h5m0s
      tls.certificate Path -
      tls.key Path -
      tls.client-authority Path -
      queue.queues-max int 10000
      queue.partitions-max int 20000
      queue.partitions-per-queue-max int 1024
      queue.leases-max int 1000000
      queue.window-memory ByteSize -
      queue.waiters-per-queue-max int 20000
      queue.loads-max int 16
      queue.partition.turn-items int 5000
      queue.partition.turn-size ByteSize 16MiB
      queue.partition.mailbox-items int 100000
      queue.partition.mailbox-size ByteSize 64MiB
      queue.partition.window-items int 20000
      queue.partition.window-size ByteSize 32MiB
      queue.partition.refill-items int 5000
      queue.partition.refill-size ByteSize 8MiB
      queue.partition.scheduled-items int 10000
      queue.partition.lease-size ByteSize 16MiB
      queue.partition.chunk-items int 5000
      queue.partition.dead-items int 1000
      storages.0.name String default
      storages.0.url DatabaseUrl embedded
      storages.0.user String -
      storages.0.password Secret -
      storages.0.password-file Path -
      storages.0.affinity double 1
      storages.0.schema String querator
      storages.0.lanes int 4
      storages.0.commit-timeout Duration 10s
      storages.0.prepared-statements boolean true
      storages.0.durable-without-fsync boolean false
      outboxes.0.name String default
      outboxes.0.url DatabaseUrl -
      outboxes.0.user String -
      outboxes.0.password Secret -
      outboxes.0.password-file Path -
      outboxes.0.table String querator_outbox
      outboxes.0.namespace String _system
      outboxes.0.queues String *
      outboxes.0.interval Duration 50ms
      push.allow String public
      push.deny String -
      push.proxy Secret -
      push.proxy-resolves boolean false
      push.no-proxy String -
      push.tls-authority Path -
      push.requests-max int 2000
      push.memory ByteSize -
      log.format LogFormat text
      log.level LogLevel info
      metrics.partitions-max int 1000
      metrics.queues-max int 1000
      traces.endpoint String -
      health.interval Duration 1s
      health.timeout Duration 2s
      dashboard.hide-payloads boolean false
      sqs.enabled boolean true
      sqs.url String -
      sqs.account String 000000000000
      cluster.seeds Seeds -
      cluster.listen HostPort -
      cluster.address HostPort -
      cluster.api-address HostPort -
      cluster.machine String -
      cluster.secret Secret -
      cluster.secret-file Path -
      cluster.accepted-secret Secret -
      cluster.accepted-secret-file Path -
      cluster.tls-certificate Path -
      cluster.tls-key Path -
      cluster.tls-authority Path -
      cluster.lease Duration 1.5s
      cluster.election-timeout Duration 500ms
      cluster.drain-delay Duration 0s
      cluster.balance-load boolean true
      """;

  @Test
  void keepsWhatUsersHave() {
    List<String> settings = new ArrayList<>();
    collect(Schema.NODE.root(), "", Rendering.entries(NodeSettings.DEFAULT), settings);

    assertThat(settings).containsAll(RECORDED.lines().toList());
  }

  private static void collect(
      Members members, String prefix, Map<String, String> defaults, List<String> settings) {
    for (Setting setting : members.settings()) {
      String key = prefix + setting.name();
      switch (setting) {
        case Value value ->
            settings.add(
                "%s %s %s"
                    .formatted(
                        key,
                        value.component().getType().getSimpleName(),
                        defaults.getOrDefault(key, "-")));
        case Group group -> collect(group.members(), key + ".", defaults, settings);
        case Many many -> collect(many.element(), key + ".0.", defaults, settings);
      }
    }
  }
}
