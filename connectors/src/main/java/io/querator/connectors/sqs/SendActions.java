package io.querator.connectors.sqs;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.client.Call;
import io.querator.client.Permission;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `SendMessage` and `SendMessageBatch`, each of which is one `queue.produce`.
final class SendActions {
  private static final int BATCH_BYTES_MAX = 1_048_576;
  private static final String TRACE_ID = "X-Amzn-Trace-Id";

  private SendActions() {}

  static ObjectNode send(Session session, Parameters parameters) {
    SqsQueue queue = session.queue(parameters, Permission.QUEUE_PRODUCE);
    OutgoingMessage message = new OutgoingMessage(parameters);
    if (queue.isFifo()) {
      message.checkFifoIds(queue);
    }
    QueueProduceItem item = message.toItem(queue, session.request().header(TRACE_ID));
    ObjectNode result = Json.object();
    message.describe(result, produce(session, queue, List.of(item)).getFirst(), queue);
    return result;
  }

  static ObjectNode sendBatch(Session session, Parameters parameters) {
    SqsQueue queue = session.queue(parameters, Permission.QUEUE_PRODUCE);
    Batch batch = Batch.read("SendMessageBatch", parameters);
    Map<Batch.Entry, OutgoingMessage> messages = batch.convert(OutgoingMessage::new);
    checkWholeBatch(queue, messages.values());

    String trace = session.request().header(TRACE_ID);
    Map<Batch.Entry, QueueProduceItem> items = new LinkedHashMap<>();
    messages.forEach((entry, message) -> {
      try {
        items.put(entry, message.toItem(queue, trace));
      } catch (SqsException e) {
        entry.fail(e);
      }
    });
    if (!items.isEmpty()) {
      List<String> ids = produce(session, queue, items.values());
      int index = 0;
      for (Batch.Entry entry : items.keySet()) {
        requireNonNull(messages.get(entry)).describe(entry.result(), ids.get(index++), queue);
      }
    }
    return batch.result();
  }

  private static void checkWholeBatch(SqsQueue queue, Collection<OutgoingMessage> messages) {
    long bytes = messages.stream().mapToLong(OutgoingMessage::bytes).sum();
    if (bytes > BATCH_BYTES_MAX) {
      throw SqsError.BATCH_REQUEST_TOO_LONG.because(
          "Batch requests cannot be longer than %d bytes. You have sent %d bytes."
              .formatted(BATCH_BYTES_MAX, bytes));
    }
    if (queue.isFifo()) {
      try {
        messages.forEach(message -> message.checkFifoIds(queue));
      } catch (SqsException e) {
        throw SqsException.invalid(e.text());
      }
    }
  }

  /// Returns the id of each item. Only a FIFO queue recognizes a repeated send, so only there is a
  /// call with an unknown outcome repeated.
  private static List<String> produce(
      Session session, SqsQueue queue, Collection<QueueProduceItem> items) {
    QueueProduceRequest request =
        QueueProduceRequest.newBuilder()
            .setQueueName(queue.name())
            .setRequestTimeout(Session.CALL_TIMEOUT)
            .addAllItems(items)
            .build();
    return session
        .retry(() -> session.attempt(Call.QUEUE_PRODUCE, request), queue.isFifo())
        .getIdsList();
  }
}
