package io.querator.connectors.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.client.Call;
import io.querator.client.message.QueueStatsRequest;
import io.querator.connectors.sqs.SqsWire.Failure;
import io.querator.connectors.sqs.SqsWire.Format;
import io.querator.node.contract.Answer;
import io.querator.node.contract.TestServer;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// SQS on nodes with settings of their own, and over a restart.
@Tag("long")
class SqsSettingsIT {
  private static TestServer inMemory(String... flags) {
    return TestServer.onStorages(
        Stream.concat(Stream.of("--storage=memory"), Stream.of(flags)).toList());
  }

  @Test
  void usesTheConfiguredUrlAndAccountAndLimitsTheQueues() {
    try (TestServer server =
            inMemory(
                "--sqs-url=https://queues.example.com/",
                "--sqs-account=123456789012",
                "--queue-queues-max=1");
        SqsWire sqs = new SqsWire(server::uri, Format.JSON)) {
      assertThat(sqs.ok("CreateQueue", "QueueName", "a").path("QueueUrl").asText())
          .isEqualTo("https://queues.example.com/123456789012/a");
      assertThat(new SqsTestQueue(sqs, "a").attribute("QueueArn"))
          .isEqualTo("arn:aws:sqs:us-east-1:123456789012:a");
      assertThat(sqs.refused("CreateQueue", "QueueName", "b"))
          .isEqualTo(new Failure(403, "OverLimit", "invalid queue; there are too many queues"));
    }
  }

  @Test
  void doesNotAnswerIfItIsTurnedOff() {
    try (TestServer server = inMemory("--sqs-enabled=false");
        SqsWire sqs = new SqsWire(server::uri, Format.JSON)) {
      assertThat(sqs.send("ListQueues").reply().getMessage()).isEqualTo("no such method; /");
    }
  }

  @Test
  void endsPollsWithoutMessagesAtAStopAndKeepsHandlesValid() {
    try (TestServer server = TestServer.start();
        SqsWire sqs = new SqsWire(server::uri, Format.JSON)) {
      SqsTestQueue queue = SqsTestQueue.create(sqs, "a", "VisibilityTimeout", "3600");
      queue.send("a");
      JsonNode message = queue.receiveOne();
      CompletableFuture<Answer> poll =
          sqs.later("ReceiveMessage", queue.withUrl("WaitTimeSeconds", 20));
      var stats = QueueStatsRequest.newBuilder().setQueueName("a");
      await()
          .atMost(BothProtocols.PATIENCE)
          .until(() ->
              server.api().ok(Call.QUEUE_STATS, stats).getLogicalQueues(0).getLeaseWaiting() == 1);

      server.restart();

      assertThat(sqs.result("ReceiveMessage", poll.join())).isEmpty();
      queue.awaitCounts(0, 1, 0);
      queue.delete(message);
      queue.awaitCounts(0, 0, 0);
    }
  }
}
