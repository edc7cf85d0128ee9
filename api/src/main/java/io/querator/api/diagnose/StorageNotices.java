package io.querator.api.diagnose;

import io.querator.api.Caller;
import io.querator.client.Limits;
import io.querator.client.Permission;
import io.querator.client.message.Outbox;
import io.querator.client.message.StorageNotice;
import io.querator.cluster.NodeId;
import io.querator.service.health.HealthPeers;
import io.querator.service.health.StorageTroubles;
import io.querator.service.storage.StorageTrouble;
import io.querator.storage.outbox.OutboxTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/// Creates the warnings about storages and outboxes in an overview.
record StorageNotices(NodeId here, StorageTroubles troubles, HealthPeers peers) {
  private static final double OUTBOX_LATE_SECONDS = 60;

  /// Returns the warnings of all nodes that have just reported their statistics. The list is empty
  /// for a caller who may not see the cluster's health.
  ///
  /// @param silent the nodes that have not reported
  List<StorageNotice> of(List<NodeId> silent, Caller caller, Supplier<List<Outbox>> outboxes) {
    if (!maySee(caller)) {
      return List.of();
    }
    List<StorageNotice> notices = new ArrayList<>();
    troubles.all().forEach(one -> notices.add(message(here, one)));
    for (NodeId node : peers.others()) {
      if (!silent.contains(node)) {
        peers.troubles(node).forEach(one -> notices.add(message(node, one)));
      }
    }
    for (Outbox outbox : outboxes.get()) {
      String node = outbox.getNode().isEmpty() ? here.value() : outbox.getNode();
      StorageNotice.Builder notice =
          StorageNotice.newBuilder().setNode(node).setStorage(outbox.getName());
      addOutbox(outbox, notice, notices);
    }
    notices.sort(Comparator.comparing(StorageNotice::getNode));
    return NoticeText.addTo(notices);
  }

  /// Whether a caller may see the cluster's health, which includes the errors of its databases.
  static boolean maySee(Caller caller) {
    return !caller.enforced()
        || caller.rights().may(Permission.SYSTEM_HEALTH, Limits.SYSTEM_NAMESPACE);
  }

  private static void addOutbox(
      Outbox outbox, StorageNotice.Builder notice, List<StorageNotice> notices) {
    if (!outbox.getError().isEmpty() && !outbox.getError().equals(OutboxTable.ON_HOLD)) {
      notices.add(notice.setNotice("outbox_away").setSeconds(outbox.getErrorSeconds()).build());
    }
    if (outbox.getError().isEmpty() && outbox.getStalledQueuesCount() > 0) {
      notices.add(
          notice.setNotice("outbox_stalled").setSeconds(outbox.getStalledSeconds()).build());
    }
    if (outbox.getOldestSeconds() >= OUTBOX_LATE_SECONDS) {
      notices.add(notice.setNotice("outbox_late").setSeconds(outbox.getOldestSeconds()).build());
    }
    if (outbox.getRefused() > 0) {
      notices.add(notice.setNotice("outbox_refused").clearSeconds().build());
    }
  }

  private static StorageNotice message(NodeId node, StorageTrouble trouble) {
    return StorageNotice.newBuilder()
        .setNotice(trouble.kind())
        .setNode(node.value())
        .setStorage(trouble.storage())
        .setSeconds(trouble.amount().toMillis() / 1e3)
        .build();
  }
}
