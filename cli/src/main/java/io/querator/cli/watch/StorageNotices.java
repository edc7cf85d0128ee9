package io.querator.cli.watch;

import io.querator.client.message.StorageNotice;
import java.util.List;
import java.util.stream.Collectors;

/// What is wrong between nodes and their storages or outboxes.
final class StorageNotices {
  private StorageNotices() {}

  /// Merges the nodes' reports into one notice per storage and kind, and one for all clock skew.
  static List<Notice> of(List<StorageNotice> all) {
    String offClocks =
        all.stream()
            .filter(one -> one.getNotice().equals("clock"))
            .map(StorageNotice::getNode)
            .distinct()
            .collect(Collectors.joining(", "));
    return all.stream().map(one -> of(one, offClocks)).distinct().toList();
  }

  private static Notice of(StorageNotice one, String offClocks) {
    String storage = "The storage " + one.getStorage();
    return switch (one.getNotice()) {
      case "away" ->
          new Notice(
              Severity.CRITICAL,
              storage + " does not answer",
              "Check that database and the network connection to it.");
      case "slow" ->
          new Notice(
              Severity.WARNING,
              storage + " is slow",
              "Check its disk, its load and the network connection to it.");
      case "history-lost" ->
          new Notice(
              Severity.CRITICAL,
              storage + " has lost commits",
              "The log lines storage_history_lost name the queues. Synchronous replication prevents this loss.");
      case "clock" ->
          new Notice(
              Severity.WARNING,
              "The clock of " + offClocks + " is off",
              "Check NTP on both machines. Correct the wrong clock before you restart a node.");
      case "outbox_away" ->
          new Notice(
              Severity.CRITICAL,
              "The outbox " + one.getStorage() + " cannot be read",
              "The command querator outbox ls shows the error.");
      case "outbox_stalled" ->
          new Notice(
              Severity.CRITICAL,
              "Rows have stalled in the outbox " + one.getStorage(),
              "Check whether their queues are missing, unavailable or full.");
      case "outbox_late" ->
          new Notice(
              Severity.WARNING,
              "Rows have waited for over a minute in the outbox " + one.getStorage(),
              "Check whether their queues are missing, paused or full.");
      case "outbox_refused" ->
          new Notice(
              Severity.WARNING,
              "The outbox " + one.getStorage() + " has refused rows",
              "Fix each row and set its error to NULL, or delete the row.");
      default ->
          new Notice(Severity.WARNING, storage + ": " + one.getNotice(), "See querator doctor.");
    };
  }
}
