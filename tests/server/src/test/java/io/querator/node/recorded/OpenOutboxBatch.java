package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.node.contract.ApiClient;
import java.util.List;

/// An outbox batch that a partition has accepted, but whose rows are still in the outbox table, as
/// after a crash. Only the outbox's state and the partition's receipt prevent a second delivery.
final class OpenOutboxBatch extends QueueCalls {
  static final String QUEUE = "receipts";
  static final int ROWS = 2;

  private final TextDatabase database;

  OpenOutboxBatch(ApiClient api, TextDatabase database) {
    super(api);
    this.database = database;
  }

  /// The flags for an outbox in the storage's own database.
  static List<String> flags(TextDatabase database) {
    return database.flags().stream()
        .map(flag -> flag.replace("--storages-", "--outboxes-"))
        .toList();
  }

  /// Call [TextDatabase#blockOutbox] first.
  void fill() {
    create(QUEUE, 1, "");
    database.insertOutboxRows(1, ROWS);
    awaitPayloads(QUEUE, "row 1", "row 2");
  }

  void finish() {
    database.insertOutboxRows(ROWS + 1, ROWS + 1);

    await().until(() -> database.countOutboxRows() == 0);
    assertThat(payloads(QUEUE, 0)).containsExactly("row 1", "row 2", "row 3");
  }
}
