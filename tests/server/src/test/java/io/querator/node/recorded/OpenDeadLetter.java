package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.node.contract.ApiClient;
import io.querator.storage.CutProxy;

/// A dead letter that was sent without a numbered batch. Its dead-letter queue has stored it, while
/// its sender still has the row, as after a crash. Only the keys that the dead-letter queue wrote
/// for this one item prevent a second delivery.
final class OpenDeadLetter extends QueueCalls {
  private static final String PAYLOAD = "the first bounced mail";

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

  /// The second dead letter is sent only after the first has been settled.
  void finish() {
    String second = "the second bounced mail";
    produceAndLease(second);
    reject("mails", second);

    await().until(() -> payloads("bounces", 0).contains(second));
    assertThat(payloads("bounces", 0)).containsExactly(PAYLOAD, second);
  }

  private void produceAndLease(String payload) {
    produce("mails", "{'utf8':'%s'}".formatted(payload));
    assertThat(lease("mails")).containsExactly(payload);
  }
}
