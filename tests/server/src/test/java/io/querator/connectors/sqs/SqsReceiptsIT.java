package io.querator.connectors.sqs;

import static io.querator.connectors.sqs.SqsTestQueue.each;
import static io.querator.connectors.sqs.SqsTestQueue.handle;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.client.Call;
import io.querator.client.message.QueueCancelRequest;
import io.querator.connectors.sqs.SqsWire.Failure;
import io.querator.connectors.sqs.SqsWire.Format;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestServer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// What a receipt handle does in each state of its message. A receive with a visibility timeout of
/// zero gives a handle whose timeout has ended, so that no test depends on time.
@ExtendWith(SharedServer.class)
class SqsReceiptsIT extends BothProtocols {
  SqsReceiptsIT(Format format, TestServer server) {
    super(format, server);
  }

  private static Failure refusedChange(SqsTestQueue queue, String handle) {
    return queue.refused(
        "ChangeMessageVisibility", "ReceiptHandle", handle, "VisibilityTimeout", 5);
  }

  private static Failure gone(JsonNode message) {
    return Failure.invalid(
        "ReceiptHandle",
        handle(message),
        "Message does not exist or is not available for visibility timeout change.");
  }

  @Test
  void shortensAndExtendsTheVisibilityTimeout() {
    SqsTestQueue queue = nativeQueue(info -> info.setLeaseTimeout("1h").setRetryDelay("1h"), "");
    queue.send("a");
    JsonNode first = queue.receiveOne();

    queue.changeVisibility(first, 43_200);
    assertThat(queue.receive()).isEmpty();
    queue.changeVisibility(first, 1);

    JsonNode second = queue.receiveOne("WaitTimeSeconds", 20);
    assertThat(second.at("/Attributes/ApproximateReceiveCount").asInt()).isEqualTo(2);
    assertThat(handle(second)).isNotEqualTo(handle(first));
    assertThat(second.at("/Attributes/ApproximateFirstReceiveTimestamp"))
        .isEqualTo(first.at("/Attributes/ApproximateFirstReceiveTimestamp"));
    assertThat(second.at("/Attributes/SentTimestamp"))
        .isEqualTo(first.at("/Attributes/SentTimestamp"));
  }

  @Test
  void endsACancelledMessageWhenItIsDeletedOrReturned(TestServer node) {
    SqsTestQueue queue = queue();
    queue.send("a");
    JsonNode deleted = queue.receiveOne("VisibilityTimeout", 600);
    queue.send("b");
    JsonNode returned = queue.receiveOne("VisibilityTimeout", 600);
    node.api()
        .ok(
            Call.QUEUE_CANCEL,
            QueueCancelRequest.newBuilder()
                .setQueueName(queue.name())
                .addIds(ReceiptHandle.parse(handle(deleted)).id())
                .addIds(ReceiptHandle.parse(handle(returned)).id()));

    assertThat(refusedChange(queue, handle(deleted))).isEqualTo(gone(deleted));
    queue.delete(deleted);
    queue.changeVisibility(returned, 0);

    queue.awaitCounts(0, 0, 0);
  }

  @Test
  void findsAMessageThatIsVisibleAgain() {
    SqsTestQueue queue = queue();
    queue.send("a");
    JsonNode message = queue.receiveOne("VisibilityTimeout", 0);
    queue.awaitCounts(1, 0, 0);

    queue.changeVisibility(message, 600);
    assertThat(queue.receive("VisibilityTimeout", 0)).hasSize(1);
    queue.delete(message);

    assertThat(queue.receive()).isEmpty();
    queue.awaitCounts(0, 0, 0);
  }

  @Test
  void findsAMessageThatIsInFlightUnderALaterHandle() {
    SqsTestQueue queue = queue();
    queue.send("a");
    JsonNode early = queue.receiveOne("VisibilityTimeout", 0);
    queue.receiveOne();

    queue.changeVisibility(early, 0);
    JsonNode latest = queue.receiveOne();
    queue.delete(early);

    assertThat(latest.at("/Attributes/ApproximateReceiveCount").asInt()).isEqualTo(3);
    queue.awaitCounts(0, 0, 0);
    queue.delete(latest);
    assertThat(refusedChange(queue, handle(latest))).isEqualTo(gone(latest));
  }

  @Test
  void doesNotSaveAMessageThatIsAlreadyDead() {
    SqsTestQueue dead = queue();
    SqsTestQueue queue = queue("RedrivePolicy", dead.asTarget(2));
    queue.send("a", "MessageAttributes", SqsWire.map("n", attribute("String", "v")));
    JsonNode first = queue.receiveOne("VisibilityTimeout", 0);
    JsonNode last = queue.receiveOne("VisibilityTimeout", 0);
    dead.awaitCounts(1, 0, 0);

    queue.delete(last);

    assertThat(refusedChange(queue, handle(last))).isEqualTo(gone(last));
    JsonNode message = dead.receiveOne("MessageAttributeNames", List.of("All"));
    Map<String, String> expected = SqsTestQueue.texts(first.path("Attributes"));
    expected.put("ApproximateReceiveCount", "3");
    expected.put("DeadLetterQueueSourceArn", queue.arn());
    assertThat(SqsTestQueue.texts(message.path("Attributes"))).isEqualTo(expected);
    assertThat(message.path("MessageId")).isEqualTo(first.path("MessageId"));
    assertThat(message.at("/MessageAttributes/n/StringValue").asText()).isEqualTo("v");
  }

  @Test
  void refusesHandlesThatAreMalformedOrOfAnotherQueue() {
    SqsTestQueue queue = queue();
    SqsTestQueue other = queue();
    queue.send("a");
    other.send("b");
    String own = handle(queue.receiveOne());

    for (String bad :
        List.of(
            handle(other.receiveOne()),
            "garbage",
            own + "0",
            own.substring(1),
            "X" + own.substring(1),
            own.substring(0, own.length() - 1) + "-",
            own.substring(0, 2) + "z".repeat(27) + own.substring(29),
            own.substring(0, 2) + "ä" + own.substring(3))) {
      Failure invalid =
          new Failure(
              404,
              "ReceiptHandleIsInvalid",
              "The input receipt handle \"" + bad + "\" is not a valid receipt handle.");
      assertThat(queue.refused("DeleteMessage", "ReceiptHandle", bad)).isEqualTo(invalid);
      assertThat(refusedChange(queue, bad)).isEqualTo(invalid);
    }
    assertThat(queue.refused("DeleteMessage")).isEqualTo(Failure.missing("ReceiptHandle"));
    assertThat(queue.refused("ChangeMessageVisibility", "ReceiptHandle", own))
        .isEqualTo(Failure.missing("VisibilityTimeout"));
    for (int seconds : List.of(-1, 43_201)) {
      Failure failure =
          queue.refused(
              "ChangeMessageVisibility", "ReceiptHandle", own, "VisibilityTimeout", seconds);
      assertThat(failure.code()).isEqualTo(INVALID);
    }

    queue.awaitCounts(0, 1, 0);
    other.awaitCounts(0, 1, 0);
  }

  @Test
  void letsTheHandleOfAFifoQueueExpireWithItsVisibilityTimeout() {
    SqsTestQueue queue = fifo();
    queue.sendInGroup("g", "1", "a");
    JsonNode expired = queue.receiveOne("VisibilityTimeout", 0);
    JsonNode current = queue.receiveOne();

    Failure failure =
        Failure.invalid("ReceiptHandle", handle(expired), "The receipt handle has expired.");
    assertThat(queue.refused("DeleteMessage", "ReceiptHandle", handle(expired))).isEqualTo(failure);
    assertThat(refusedChange(queue, handle(expired))).isEqualTo(failure);

    queue.changeVisibility(current, 0);
    assertThat(each(queue.receive(), "Body")).containsExactly("a");
    queue.delete(current);
    queue.awaitCounts(0, 0, 0);
    queue.delete(current);
    assertThat(refusedChange(queue, handle(current))).isEqualTo(gone(current));
  }

  @Test
  void hasMovedADeadMessageWhenAReceiveFindsItsQueueEmpty() {
    SqsTestQueue dead = queue();
    SqsTestQueue queue = queue("RedrivePolicy", dead.asTarget(1));

    for (int i = 0; i < 6; i++) {
      queue.send("a");
      if (i % 2 == 0) {
        queue.changeVisibility(queue.receiveOne(), 0);
      } else {
        queue.receiveOne("VisibilityTimeout", 0);
      }

      assertThat(queue.receive()).isEmpty();
      assertThat(dead.attribute("ApproximateNumberOfMessages")).isEqualTo("1");
      assertThat(dead.receive()).hasSize(1);
    }
  }
}
