package io.querator.node.recorded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.node.contract.ApiClient;
import io.querator.storage.CutProxy;
import io.querator.storage.state.ImportRecord;
import io.querator.storage.state.KeyHash;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;

/// A dead letter that was sent without a numbered batch. Its dead-letter queue has stored it, while
/// its sender still has the row, as after a crash. While the dead letter exists, its import key
/// prevents a second delivery. Once it is completed, only the keys of the per-item protocol do.
final class OpenDeadLetter extends QueueCalls {
  private static final String PAYLOAD = "the first bounced mail";

  /// The dead letter's source id in the recording of PostgreSQL.
  private static final String SOURCE_ID = "3OfJ1L4R4yT5FMroxgHu4uMaeH4";

  OpenDeadLetter(ApiClient api) {
    super(api);
  }

  void createQueues() {
    create("bounces", 1, "");
    create("mails", 1, ",'dead_queue':'bounces'");
  }

  /// Hides the target's commit from the node, which must be killed immediately afterwards.
  ///
  /// @param proxy between the node and `database`
  void fill(CutProxy proxy, TextDatabase database) throws InterruptedException {
    produceAndLease(PAYLOAD);
    // Only the target's commit has the payload in SQL, or the id of a kept key in MongoDB.
    proxy.arm(
        CutProxy.Fault.SWALLOW_ALL_ANSWERS,
        database instanceof MongoText ? "k2147483647." : PAYLOAD);
    reject("mails", PAYLOAD);
    proxy.awaitSeen();
    await().until(() -> isInBothQueues(database));
  }

  /// Whether the answer to this call changes with [#fill].
  static boolean changes(Exchange exchange) {
    return exchange.request().path("queue_name").asText().equals("bounces");
  }

  static boolean isInBothQueues(TextDatabase database) {
    return database.countLinesWith(PAYLOAD) == 2;
  }

  /// Returns a recording of PostgreSQL without the two rows that completing the dead letter
  /// deletes. A test cannot complete it through a node, because the sender repeats it as the node
  /// starts.
  static List<String> withDeadLetterCompleted(Recording recording) {
    KeyHash hash = ImportRecord.hash(SOURCE_ID);
    String importKey = new UUID(hash.high(), hash.low()).toString();
    String payload = HexFormat.of().formatHex(PAYLOAD.getBytes(UTF_8));
    // The sender's row is due at infinity.
    List<String> rows =
        recording.rows().stream()
            .filter(row -> !row.contains(importKey))
            .filter(row -> !row.contains(payload) || row.contains("infinity"))
            .toList();
    assertThat(rows).hasSize(recording.rows().size() - 2);
    return rows;
  }

  void finish() {
    assertThat(deadLettersBeforeTheNext()).containsExactly(PAYLOAD);
  }

  /// Sends a second dead letter, which leaves only after the first has been settled.
  List<String> deadLettersBeforeTheNext() {
    String second = "the second bounced mail";
    produceAndLease(second);
    reject("mails", second);

    await().until(() -> payloads("bounces", 0).contains(second));
    List<String> all = payloads("bounces", 0);
    assertThat(all).endsWith(second);
    return all.subList(0, all.size() - 1);
  }

  private void produceAndLease(String payload) {
    produce("mails", "{'utf8':'%s'}".formatted(payload));
    assertThat(lease("mails")).containsExactly(payload);
  }
}
