package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.node.contract.ApiClient;
import io.querator.storage.CutProxy;

/// A follow-up that its target has stored, while its sender still has the row and an open batch, as
/// after a crash. Only the batch and the target's receipt prevent a second delivery.
final class OpenTransfer extends QueueCalls {
  private static final String PAYLOAD = "label of the first parcel";

  OpenTransfer(ApiClient api) {
    super(api);
  }

  void createQueues() {
    create("parcels", 1, "");
    create("labels", 1, "");
  }

  /// Hides the target's commit from the node, which must be killed immediately afterwards.
  ///
  /// @param proxy between the node and `database`
  void fill(CutProxy proxy, TextDatabase database) {
    // Only a receipt has this word.
    proxy.arm(CutProxy.Fault.SWALLOW_ANSWER, "decision");
    send(PAYLOAD);
    await().until(() -> isInBothQueues(database));
  }

  /// Whether the answer to this call changes with [#fill].
  static boolean changes(Exchange exchange) {
    return exchange.request().path("queue_name").asText().equals("labels");
  }

  static boolean isInBothQueues(TextDatabase database) {
    return database.countLinesWith(PAYLOAD) == 2;
  }

  /// The second follow-up is sent only after the open batch has been settled.
  void finish() {
    send("label of the second parcel");

    awaitPayloads("labels", PAYLOAD, "label of the second parcel");
  }

  private void send(String label) {
    produce("parcels", "{'utf8':'parcel'}");
    assertThat(lease("parcels")).containsExactly("parcel");
    done("parcels", "parcel", "'then':[{'queue_name':'labels','utf8':'%s'}]".formatted(label));
  }
}
